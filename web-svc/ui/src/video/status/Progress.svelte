<script lang="ts">
  import { readyIn_ms, type Video } from '../../api/video';
  import { formatAbout } from '../../utilities/format';
  import { m } from '../../paraglide/messages';

  interface Props {
    video: Video;
  }
  const { video }: Props = $props();

  /** Less progress says too little about the rest. */
  const MEASURED_MIN = 0.02;
  const MEASURED_MIN_MS = 5_000;

  // svelte-ignore state_referenced_locally
  const first = { progress: video.progress, time_ms: Date.now() };
  const measured_ms = $derived.by(() => {
    const [done, spent_ms] = [video.progress - first.progress, Date.now() - first.time_ms];
    return done < MEASURED_MIN || spent_ms < MEASURED_MIN_MS ? null : ((1 - video.progress) / done) * spent_ms;
  });
  const left_ms = $derived(readyIn_ms(video) ?? measured_ms);
</script>

{#if video.live}
  <span class="badge live">{m.live_badge()}</span>
{:else if video.state === 'processing' && video.playable}
  <!-- While a video is processed, it plays already, but not to its end. -->
  <span class="badge good" role="status">
    <span class="ring" style:--value={video.progress}></span>
    {left_ms === null ? m.watch_more_soon() : m.watch_more_in({ time: formatAbout(left_ms) })}
  </span>
{/if}
