<script lang="ts">
  import type { Frame, Storyboard } from './storyboard';

  interface Props {
    storyboard: Storyboard;
    frame: Frame;
  }
  const { storyboard, frame }: Props = $props();

  /** The position of a part of the image in per cent, as `background-position` counts. */
  function offset(start: number, part: number, whole: number): string {
    return `${whole > part ? (start / (whole - part)) * 100 : 0}%`;
  }
</script>

<span
  style:background-image={`url("${frame.image}")`}
  style:background-size={`${(storyboard.width / frame.width) * 100}% ${(storyboard.height / frame.height) * 100}%`}
  style:background-position={`${offset(frame.x, frame.width, storyboard.width)} ${offset(frame.y, frame.height, storyboard.height)}`}
  style:aspect-ratio={frame.width / frame.height}
></span>

<style>
  span {
    position: absolute;
    inset: 0;
    max-width: 100%;
    margin: auto;
    border-radius: var(--radius-m);
    animation: fade var(--normal);
  }
</style>
