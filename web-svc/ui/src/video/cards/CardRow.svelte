<script lang="ts">
  import { ChevronLeft, ChevronRight } from 'lucide';
  import type { Snippet } from 'svelte';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    title: string;
    /** The number of cards, which decides how far it scrolls. */
    count: number;
    /** Cards. They scroll sideways if there are more than fit. */
    children: Snippet;
  }
  const { title, count, children }: Props = $props();

  /** Positions may be fractions of a pixel. */
  const TOLERANCE_PX = 4;
  let row: HTMLElement | undefined = $state();
  let width_px = $state(0);
  let scrolled_px = $state(0);
  let hidden_px = $state(0);

  $effect(() => {
    void count;
    hidden_px = row ? row.scrollWidth - width_px : 0;
  });

  function scroll(pages: number): void {
    row?.scrollBy({ left: pages * width_px });
  }
</script>

<section class="section">
  <div class="section-head">
    <h2>{title}</h2>
    {#if hidden_px > TOLERANCE_PX}
      <div class="buttons">
        <button class="icon-button" type="button" aria-label={m.home_scroll_back()} disabled={scrolled_px < TOLERANCE_PX} onclick={() => scroll(-1)}>
          <Icon icon={ChevronLeft} />
        </button>
        <button
          class="icon-button"
          type="button"
          aria-label={m.home_scroll_on()}
          disabled={scrolled_px > hidden_px - TOLERANCE_PX}
          onclick={() => scroll(1)}
        >
          <Icon icon={ChevronRight} />
        </button>
      </div>
    {/if}
  </div>
  <ul class="row" bind:this={row} bind:clientWidth={width_px} onscroll={() => (scrolled_px = row?.scrollLeft ?? 0)}>{@render children()}</ul>
</section>

<style>
  .buttons {
    display: flex;
    margin-right: -0.5rem;
    color: var(--text-muted);
  }

  /* Phones scroll with a finger. */
  @media (max-width: 39.99rem) {
    .buttons {
      display: none;
    }
  }

  @media (prefers-reduced-motion: no-preference) {
    .row {
      scroll-behavior: smooth;
    }
  }
</style>
