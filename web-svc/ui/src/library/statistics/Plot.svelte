<!-- The frame of a chart. The pointer and the arrow keys choose one of its values, which a line above it describes. -->
<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    label: string;
    /** The place of each value, from 0 at the left to 1 at the right. */
    places: number[];
    index: number;
    /** Describes the chosen value. */
    text: string;
    /** The lines across the chart, with their height from 0 to 1. */
    levels: { height: number; text: string }[];
    /** The texts below the left and the right end. */
    ends: [string, string];
    /** Shapes in a square from 0 to 100. */
    children: Snippet;
  }
  let { label, places, index = $bindable(), text, levels, ends, children }: Props = $props();

  const STEPS: Record<string, number> = {
    ArrowLeft: -1,
    ArrowDown: -1,
    ArrowRight: 1,
    ArrowUp: 1,
    PageDown: -10,
    PageUp: 10,
    Home: -Infinity,
    End: Infinity,
  };

  function onKeyDown(event: KeyboardEvent): void {
    const step = STEPS[event.key];
    if (step === undefined || event.altKey || event.metaKey) return;
    event.preventDefault();
    index = Math.min(places.length - 1, Math.max(0, index + step));
  }

  function onPointer({ clientX, currentTarget }: PointerEvent & { currentTarget: HTMLElement }): void {
    const { left, width } = currentTarget.getBoundingClientRect();
    const distances = places.map((place) => Math.abs(place - (clientX - left) / width));
    index = distances.indexOf(Math.min(...distances));
  }
</script>

<p class="reading number" aria-hidden="true">{text}</p>
<div class="frame">
  {#each levels as level (level.height)}
    <span class="level number" style:bottom="{level.height * 100}%" aria-hidden="true"><span>{level.text}</span></span>
  {/each}
  <div
    class="plot"
    role="slider"
    tabindex="0"
    aria-label={label}
    aria-valuemin="0"
    aria-valuemax={places.length - 1}
    aria-valuenow={index}
    aria-valuetext={text}
    onkeydown={onKeyDown}
    onpointerdown={onPointer}
    onpointermove={onPointer}
  >
    <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">{@render children()}</svg>
  </div>
</div>
<p class="ends number" aria-hidden="true"><span>{ends[0]}</span><span>{ends[1]}</span></p>

<style>
  .reading {
    overflow: hidden;
    margin-bottom: var(--space-4);
    font-weight: 600;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .frame {
    position: relative;
    margin-left: var(--plot-axis);
    border-bottom: 1px solid var(--line-strong);
  }

  .plot {
    position: relative;
    touch-action: pan-y;
  }

  svg {
    display: block;
    width: 100%;
    height: 11rem;
    overflow: visible;
  }

  .level {
    position: absolute;
    width: 100%;
    border-top: 1px solid var(--line);
  }

  .level span {
    position: absolute;
    right: calc(100% + var(--space-2));
    white-space: nowrap;
    transform: translateY(-50%);
  }

  .level,
  .ends {
    color: var(--text-muted);
    font-size: var(--text-xs);
  }

  .ends {
    display: flex;
    justify-content: space-between;
    margin: var(--space-1) 0 0 var(--plot-axis);
  }
</style>
