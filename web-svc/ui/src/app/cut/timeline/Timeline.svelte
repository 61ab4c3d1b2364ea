<!-- The timeline: times, pictures and sound of the visible part, with the cuts and the playhead on top. -->
<script lang="ts">
  import type { Waveform } from '../../../api/library/editing';
  import { m } from '../../../paraglide/messages';
  import type { Editing } from '../model/editing.svelte';
  import { clamp, type Part, type Side } from '../model/parts';
  import { drag } from './drag';
  import Handle from './Handle.svelte';
  import Overview from './Overview.svelte';
  import Tracks from './Tracks.svelte';

  interface Props {
    editing: Editing;
    storyboard: string | null;
    pieces: Waveform[];
  }
  const { editing, storyboard, pieces }: Props = $props();
  const { draft, frames, preview, view } = $derived(editing);

  /** Narrower parts get their handles only while the playhead is in them. */
  const HANDLES_MIN_PX = 56;
  /** A wheel that turns this far doubles the zoom. */
  const WHEEL_DOUBLING_PX = 150;

  let area: HTMLElement | undefined = $state();
  let width_px = $state(0);

  const isVisible = ({ start, end }: Part): boolean => end >= view.start && start <= view.end;
  const percent = (frame: number): number => clamp(view.share(frame), 0, 1) * 100;
  const place = ({ start, end }: Part): string => `left: ${percent(start)}%; right: ${100 - percent(end)}%`;
  /** The frame below a pointer. It stays in the view, which would otherwise jump during a drag. */
  const frameAt = (share: number): number => view.start + clamp(share, 0, 0.9999) * view.length;

  function hasHandle(part: Part, index: number, side: Side): boolean {
    if (!isVisible({ start: part[side], end: part[side] })) return false;
    const isOuter = index === (side === 'start' ? 0 : draft.keep.length - 1);
    const isCurrent = part.start <= preview.frame && preview.frame < part.end;
    return isOuter || isCurrent || ((part.end - part.start) / view.length) * width_px >= HANDLES_MIN_PX;
  }

  /** A drag moves the playhead. With a mouse on the waveform, it also selects. */
  function press(event: PointerEvent): void {
    const selects = event.pointerType === 'mouse' && event.target instanceof Element && event.target.closest('.sound') !== null;
    let first: number | undefined;
    if (!area) return;
    drag(event, area, (share, hasMoved) => {
      if (hasMoved) editing.show(frameAt(share));
      else preview.seek(frameAt(share));
      first ??= preview.frame;
      if (selects && hasMoved) editing.mark = first;
    });
  }

  function pressHandle(event: PointerEvent, index: number, side: Side): void {
    const edge = draft.keep[index]?.[side] ?? 0;
    let offset: number | undefined;
    if (!area) return;
    drag(event, area, (share) => {
      offset ??= view.share(edge) - share;
      editing.moveEdge(index, side, view.start + clamp(share + offset, 0, 1) * view.length, event);
    });
  }

  /** Touchpads report a pinch as a wheel with Ctrl. A plain wheel scrolls the page. */
  function turnWheel(event: WheelEvent & { currentTarget: HTMLElement }): void {
    const { deltaX, deltaY, ctrlKey, shiftKey, clientX, currentTarget } = event;
    if (!ctrlKey && !shiftKey && Math.abs(deltaX) <= Math.abs(deltaY)) return;
    event.preventDefault();
    if (ctrlKey) view.zoom(2 ** (-deltaY / WHEEL_DOUBLING_PX), frameAt((clientX - currentTarget.getBoundingClientRect().left) / width_px));
    else view.moveTo(view.start + ((deltaX || deltaY) / width_px) * view.length);
  }
</script>

<div>
  <div class="timeline" bind:this={area} bind:clientWidth={width_px} onwheel={turnWheel}>
    <div
      id="playhead"
      role="slider"
      tabindex="0"
      aria-label={m.cut_timeline()}
      aria-valuemin="0"
      aria-valuemax={frames.total - 1}
      aria-valuenow={preview.frame}
      aria-valuetext={frames.format(preview.frame)}
      onpointerdown={press}
    >
      <Tracks {frames} {view} {width_px} {storyboard} {pieces} />
      {#each editing.gaps.filter(isVisible) as gap, i (i)}<span class="gap" style={place(gap)}></span>{/each}
      {#if editing.selection}<span class="selection" style={place(editing.selection)}></span>{/if}
    </div>
    {#each draft.keep as part, index (index)}
      {#each ['start', 'end'] as const as side (side)}
        {#if hasHandle(part, index, side)}
          <Handle {editing} {index} {side} onPress={(event) => pressHandle(event, index, side)} />
        {/if}
      {/each}
    {/each}
    {#if isVisible({ start: preview.frame, end: preview.frame + 1 })}
      <span class="needle" style:left="{percent(preview.frame + 0.5)}%"></span>
    {/if}
  </div>
  <Overview {editing} />
  <div class="foot">
    <p class="muted">{m.cut_drag_hint()}</p>
    <label class="check-row"><input class="check" type="checkbox" bind:checked={preview.skips} />{m.cut_skip()}</label>
  </div>
</div>

<style>
  .timeline {
    --ruler: 1.5rem;

    position: relative;
    touch-action: pan-y;
    -webkit-user-select: none;
    user-select: none;
  }

  #playhead {
    border-radius: var(--radius-s);
    cursor: pointer;
  }

  span {
    position: absolute;
    top: var(--ruler);
    bottom: 0;
    min-width: 1px;
    pointer-events: none;
  }

  .gap {
    background:
      repeating-linear-gradient(135deg, color-mix(in srgb, var(--danger) 45%, transparent) 0 1px, transparent 1px 7px),
      color-mix(in srgb, var(--surface) 78%, transparent);
  }

  .selection {
    border: 2px solid var(--danger);
    background: color-mix(in srgb, var(--danger) 25%, transparent);
  }

  .needle {
    z-index: 1;
    top: 0.75rem;
    width: 2px;
    margin-left: -1px;
    background: var(--text);
    box-shadow: 0 0 0 1px var(--surface);
  }

  .foot {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: 0 var(--space-4);
    font-size: var(--text-s);
  }

  @media (hover: none) {
    .foot p {
      display: none;
    }
  }

  @media (forced-colors: active) {
    span {
      forced-color-adjust: none;
    }
  }
</style>
