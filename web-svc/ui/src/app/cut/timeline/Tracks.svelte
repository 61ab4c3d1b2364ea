<!-- The ruler, the strip of pictures and the waveform of the visible part. -->
<script lang="ts">
  import type { Waveform } from '../../../api/library/editing';
  import { followStoryboard, type Storyboard } from '../../../video/cards/storyboard';
  import StoryboardFrame from '../../../video/cards/StoryboardFrame.svelte';
  import { formatDuration } from '../../../utilities/format';
  import type { Frames } from '../model/frames';
  import { highestPeak } from '../model/peaks';
  import type { View } from '../model/view.svelte';

  interface Props {
    frames: Frames;
    view: View;
    width_px: number;
    storyboard: string | null;
    pieces: Waveform[];
  }
  const { frames, view, width_px, storyboard: address, pieces }: Props = $props();

  const TICK_STEPS_S = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 21_600, 86_400];
  const TICK_MIN_PX = 72;
  const STRIP_PX = 48;
  const BAR_PX = 3;
  /** Quiet recordings fill the height, too, but mere noise does not. */
  const FULL_PEAK_MIN = 80;

  let storyboard: Storyboard | null = $state.raw(null);
  $effect(() => (address ? followStoryboard(address, (loaded) => (storyboard = loaded)) : undefined));

  const start_s = $derived(view.start / frames.per_s);
  const px_per_s = $derived((Math.max(1, width_px) * frames.per_s) / view.length);

  /** Divides the video into steps, and returns those that are visible. */
  function steps(step_s: number): { time_s: number; left_px: number }[] {
    const first = Math.floor(start_s / step_s);
    const times_s = Array.from({ length: Math.ceil(width_px / px_per_s / step_s) + 1 }, (_, i) => (first + i) * step_s);
    return times_s.map((time_s) => ({ time_s, left_px: (time_s - start_s) * px_per_s }));
  }

  const ticks = $derived(steps(TICK_STEPS_S.find((step_s) => step_s * px_per_s >= TICK_MIN_PX) ?? 86_400));

  const tiles = $derived.by(() => {
    const pictures = storyboard?.frames ?? [];
    const [first] = pictures;
    if (!first) return [];
    const tile_px = Math.max(16, (STRIP_PX * first.width) / first.height);
    const tile_s = tile_px / px_per_s;
    const pictureAt = (time_s: number) => pictures.filter((picture) => picture.start_s <= time_s).at(-1) ?? first;
    return steps(tile_s).map(({ time_s, left_px }) => ({ left_px, tile_px, frame: pictureAt(time_s + tile_s / 2) }));
  });

  const fullPeak = $derived(Math.max(FULL_PEAK_MIN, highestPeak(pieces, 0, Infinity)));
  const bars = $derived.by(() => {
    const bar_s = BAR_PX / px_per_s;
    const lines = steps(bar_s).map(({ time_s, left_px }) => {
      const height = Math.max(2, (92 * highestPeak(pieces, time_s * 1000, (time_s + bar_s) * 1000)) / fullPeak);
      return `M${(left_px + BAR_PX / 2).toFixed(1)} ${(50 - height / 2).toFixed(1)}v${height.toFixed(1)}`;
    });
    return lines.join('');
  });
</script>

<div class="ruler number" aria-hidden="true">
  {#each ticks.filter(({ left_px }) => left_px >= 0 && left_px < width_px - TICK_MIN_PX / 2) as { time_s, left_px }, i (i)}
    <span style:left="{left_px}px">{formatDuration(time_s * 1000)}</span>
  {/each}
</div>
{#if address}
  <div class="strip" style:height="{STRIP_PX}px">
    {#each tiles as { left_px, tile_px, frame }, i (i)}
      <div style:left="{left_px}px" style:width="{tile_px}px">
        {#if storyboard}<StoryboardFrame {storyboard} {frame} />{/if}
      </div>
    {/each}
  </div>
{/if}
<svg class="sound" viewBox="0 0 {Math.max(1, width_px)} 100" preserveAspectRatio="none" aria-hidden="true"><path d={bars} /></svg>

<style>
  .ruler,
  .strip {
    position: relative;
    overflow: hidden;
  }

  .ruler {
    height: var(--ruler);
    color: var(--text-muted);
    font-size: var(--text-xs);
  }

  span {
    position: absolute;
    bottom: 0;
    padding-left: var(--space-1);
    border-left: 1px solid var(--line-strong);
  }

  .strip {
    --radius-m: 0;

    background: var(--fill-strong);
  }

  .strip > div {
    position: absolute;
    height: 100%;
  }

  .sound {
    display: block;
    width: 100%;
    height: 4rem;
    background: var(--fill);
    color: var(--accent);
    stroke: currentcolor;
    stroke-width: 2;
    cursor: text;
  }
</style>
