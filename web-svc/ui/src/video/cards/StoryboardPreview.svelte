<script lang="ts">
  import { loadStoryboard, spreadFrames, type Frame, type Storyboard } from './storyboard';
  import StoryboardFrame from './StoryboardFrame.svelte';

  interface Props {
    /** The address of the WebVTT file. */
    storyboard: string;
  }
  const { storyboard }: Props = $props();

  const HOVER_MS = 400;
  const FRAME_MS = 700;
  const FRAMES_MAX = 10;

  let loaded: Storyboard | null = $state.raw(null);
  let frames: Frame[] = $state.raw([]);
  let index = $state(0);
  const frame = $derived(frames[index % frames.length]);

  const savesData = 'connection' in navigator && (navigator.connection as { saveData?: boolean }).saveData;
  const isWanted = matchMedia('(hover: hover) and (prefers-reduced-motion: no-preference)').matches && !savesData;

  $effect(() => {
    if (!isWanted) return;
    const abort = new AbortController();
    let steps: ReturnType<typeof setInterval> | undefined;
    const start = setTimeout(async () => {
      const found = await loadStoryboard(storyboard, abort.signal).catch(() => null);
      if (!found || abort.signal.aborted) return;
      frames = spreadFrames(found.frames, FRAMES_MAX);
      loaded = found;
      steps = setInterval(() => (index += 1), FRAME_MS);
    }, HOVER_MS);
    return () => {
      abort.abort();
      clearTimeout(start);
      clearInterval(steps);
    };
  });
</script>

{#if frame && loaded}<StoryboardFrame storyboard={loaded} {frame} />{/if}
