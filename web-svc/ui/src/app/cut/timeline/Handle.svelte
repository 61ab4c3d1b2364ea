<!-- The handle at one edge of a kept part. It lies inside the part, so that the handles of a short cut do not overlap. -->
<script lang="ts">
  import { m } from '../../../paraglide/messages';
  import type { Editing } from '../model/editing.svelte';
  import { edgeLimits, type Side } from '../model/parts';

  interface Props {
    editing: Editing;
    index: number;
    side: Side;
    onPress: (event: PointerEvent) => void;
  }
  const { editing, index, side, onPress }: Props = $props();
  const { draft, frames, view } = $derived(editing);

  const edge = $derived(draft.keep[index]?.[side] ?? 0);
  const [low, high] = $derived(edgeLimits(draft.keep, index, side, frames.total));
  /** A key that is held down makes one step for undo. */
  let gesture = {};

  function onKeyDown(event: KeyboardEvent): void {
    const step = event.shiftKey ? Math.round(frames.per_s) : 1;
    const [earlier, later] = [edge - step, edge + step];
    const target = { ArrowLeft: earlier, ArrowDown: earlier, ArrowRight: later, ArrowUp: later, Home: low, End: high }[event.key];
    if (target === undefined || event.altKey || event.metaKey) return;
    event.preventDefault();
    if (!event.repeat) gesture = {};
    editing.moveEdge(index, side, target, gesture);
    // The handle would lose the focus if it left the view.
    if (edge < view.start || edge > view.end) view.moveTo(edge - view.length / 2);
  }
</script>

<div
  class={side}
  style:left="{view.share(edge) * 100}%"
  role="slider"
  tabindex="0"
  aria-label={(side === 'start' ? m.cut_handle_start : m.cut_handle_end)({ number: index + 1 })}
  aria-valuemin={low}
  aria-valuemax={high}
  aria-valuenow={edge}
  aria-valuetext={frames.format(edge)}
  onpointerdown={onPress}
  onkeydown={onKeyDown}
></div>

<style>
  /* The target is twice as wide as the visible grip. */
  div {
    position: absolute;
    top: var(--ruler);
    bottom: 0;
    width: 1.5rem;
    cursor: ew-resize;
    forced-color-adjust: none;
    touch-action: none;
  }

  div::before {
    position: absolute;
    /* In a short part, the target of the other handle must not cover this grip. */
    z-index: 1;
    width: 0.75rem;
    height: 100%;
    background: linear-gradient(var(--on-accent), var(--on-accent)) center / 2px 1.25rem no-repeat var(--accent);
    content: '';
  }

  .start::before {
    border-radius: var(--radius-s) 0 0 var(--radius-s);
  }

  .end {
    margin-left: -1.5rem;
  }

  .end::before {
    right: 0;
    border-radius: 0 var(--radius-s) var(--radius-s) 0;
  }

  div:hover::before {
    background-color: var(--accent-strong);
  }

  @media (pointer: coarse) {
    div::after {
      position: absolute;
      inset: 0 0 0 -0.75rem;
      content: '';
    }

    .end::after {
      inset: 0 -0.75rem 0 0;
    }
  }
</style>
