<script lang="ts">
  import type { Snippet } from 'svelte';
  import { m } from '../paraglide/messages';

  interface Props {
    lines: number;
    children: Snippet;
  }
  const { lines, children }: Props = $props();
  let box: HTMLElement | undefined = $state();
  let overflows = $state(false);
  let expanded = $state(false);

  $effect(() => {
    if (!box) return;
    const measure = (): void => {
      if (box && !expanded) overflows = box.scrollHeight > box.clientHeight + 2;
    };
    const sizes = new ResizeObserver(measure);
    const texts = new MutationObserver(measure);
    sizes.observe(box);
    texts.observe(box, { characterData: true, childList: true, subtree: true });
    return () => {
      sizes.disconnect();
      texts.disconnect();
    };
  });
</script>

<div class={['box', { expanded }]} bind:this={box} style:--lines={lines}>
  {@render children()}
</div>
{#if overflows}
  <button class="link-button" type="button" aria-expanded={expanded} onclick={() => (expanded = !expanded)}>
    {expanded ? m.shell_show_less() : m.shell_show_all()}
  </button>
{/if}

<style>
  /* The padding leaves room for the focus rings of links. */
  .box {
    margin-inline: -0.5rem;
    padding-inline: 0.5rem;
    overflow-wrap: anywhere;
  }

  .box > :global(*) {
    unicode-bidi: plaintext;
  }

  .box:not(.expanded) {
    display: -webkit-box;
    overflow: hidden;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: var(--lines);
    line-clamp: var(--lines);
  }

  button {
    min-height: 2rem;
  }
</style>
