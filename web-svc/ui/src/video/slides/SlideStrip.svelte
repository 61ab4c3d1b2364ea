<script lang="ts">
  import type { Video } from '../../api/video';
  import { formatDuration } from '../../utilities/format';
  import { m } from '../../paraglide/messages';
  import type { PlayerState } from '../player/player-state.svelte';
  import { loadSlides, slideAt, slidesUrl, type Slide } from './slide-list';

  const { video, player }: { video: Video; player: PlayerState } = $props();

  const id = $props.id();
  const url = $derived(slidesUrl(video));
  /** A cut or another file changes the slides behind the same address. */
  const edition = $derived(`${video.slide_count} ${video.duration_ms}`);
  let slides: Slide[] = $state.raw([]);
  let isBroken = $state(false);
  let tries = $state(0);

  let list: HTMLElement | undefined = $state();
  let focused: number | null = $state(null);
  let isHovered = false;
  const current = $derived(slideAt(slides, player.time_s));
  /** The Tab key stops only once, however many slides there are. */
  const tabStop = $derived(Math.min(focused ?? Math.max(0, current), slides.length - 1));

  $effect(() => {
    void [edition, tries];
    const abort = new AbortController();
    isBroken = false;
    loadSlides(url, abort.signal).then(
      (loaded) => (slides = loaded),
      () => (isBroken ||= !abort.signal.aborted),
    );
    return () => abort.abort();
  });

  // The strip follows the video unless somebody is choosing a slide. Smooth scrolling would load every picture on the way.
  $effect(() => {
    const item = list?.querySelectorAll('li')[current];
    if (!list || !item || isHovered || list.querySelector(':focus-visible')) return;
    list.scrollTo({ left: item.offsetLeft - (list.clientWidth - item.offsetWidth) / 2 });
  });

  function moveFocus(event: KeyboardEvent, from: number): void {
    const targets: Record<string, number> = { ArrowLeft: from - 1, ArrowRight: from + 1, Home: 0, End: slides.length - 1 };
    const to = targets[event.key];
    if (to === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
    // The player would seek otherwise.
    event.preventDefault();
    list?.querySelectorAll('button')[to]?.focus();
  }
</script>

<section aria-labelledby={id}>
  <h2 {id}>{m.watch_slides()}</h2>
  {#if isBroken}
    <p class="muted" role="alert">
      {m.watch_slides_failed()}
      <button class="link-button" type="button" onclick={() => (tries += 1)}>{m.shell_try_again()}</button>
    </p>
  {:else}
    <ol bind:this={list} onpointerenter={() => (isHovered = true)} onpointerleave={() => (isHovered = false)}>
      {#each slides as { start_ms, end_ms, text, picture }, i (i)}
        {const time = $derived(formatDuration(Math.floor(start_ms / 1000) * 1000))}
        <li>
          <button
            class="thumb"
            type="button"
            tabindex={i === tabStop ? 0 : -1}
            aria-label={m.watch_slide_at({ number: i + 1, time })}
            aria-describedby="{id}-{i}"
            aria-current={i === current ? 'true' : undefined}
            onclick={() => player.playFrom(start_ms / 1000, end_ms / 1000)}
            onkeydown={(event) => moveFocus(event, i)}
            onfocus={() => (focused = i)}
            onblur={() => (focused = null)}
          >
            <img loading="lazy" decoding="async" fetchpriority="low" src={picture} alt="" />
            <span class="on-picture duration number">{time}</span>
          </button>
          <p class="visually-hidden" id="{id}-{i}">{text}</p>
        </li>
      {/each}
    </ol>
  {/if}
</section>

<style>
  section {
    margin-top: var(--space-4);
    contain: inline-size;
  }

  h2 {
    font-size: var(--text-l);
  }

  ol {
    position: relative;
    display: flex;
    gap: var(--space-2);
    /* Room for the pictures and a scrollbar, so that nothing moves when they arrive. */
    height: 7.25rem;
    margin-inline: calc(-1 * var(--space-1));
    padding: var(--space-2) var(--space-1) 0;
    overflow: auto hidden;
    scrollbar-width: thin;
  }

  li {
    position: relative;
    flex: none;
  }

  .thumb {
    width: 10rem;
    height: 5.625rem;
    padding: 0;
    border: 1px solid var(--line);
  }

  .thumb[aria-current] {
    border: 3px solid var(--accent);
  }

  .thumb > img {
    object-fit: contain;
  }

  .visually-hidden {
    white-space: pre;
  }
</style>
