<!-- The whole video as a bar, on which people move the visible part. With keys, that part follows the playhead instead. -->
<script lang="ts">
  import type { Editing } from '../model/editing.svelte';
  import { drag } from './drag';

  const { editing }: { editing: Editing } = $props();
  const { draft, frames, preview, view } = $derived(editing);

  const kept = $derived(draft.keep.map(({ start, end }) => `M${start} 0H${end}V1H${start}z`).join(''));
  const percent = (frame: number): string => `${(frame / frames.total) * 100}%`;

  function press(event: PointerEvent & { currentTarget: HTMLElement }): void {
    drag(event, event.currentTarget, (share) => view.moveTo(share * frames.total - view.length / 2));
  }
</script>

<div class={{ whole: !view.canZoomOut }} aria-hidden="true" onpointerdown={press}>
  <svg viewBox="0 0 {frames.total} 1" preserveAspectRatio="none"><path d={kept} /></svg>
  <span class="window" style:left={percent(view.start + view.length / 2)} style:width={percent(view.length)}></span>
  <span class="needle" style:left={percent(preview.frame)}></span>
</div>

<style>
  div {
    position: relative;
    display: grid;
    align-items: center;
    height: calc(var(--control) - 0.5rem);
    cursor: grab;
    forced-color-adjust: none;
    touch-action: pan-y;
    user-select: none;
  }

  .whole {
    visibility: hidden;
  }

  svg {
    width: 100%;
    height: 0.375rem;
    background: var(--fill-strong);
    fill: var(--line-strong);
  }

  span {
    position: absolute;
    height: 1rem;
    transform: translateX(-50%);
  }

  .window {
    min-width: 0.75rem;
    border: 2px solid var(--accent);
    border-radius: var(--radius-s);
  }

  .needle {
    width: 2px;
    background: var(--text);
  }
</style>
