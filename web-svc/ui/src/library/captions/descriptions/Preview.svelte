<!-- The video that somebody describes. The page's player would count a view, and its keys do not work in a dialog. -->
<script lang="ts">
  import type { Playback, Video } from '../../../api/video';
  import { m } from '../../../paraglide/messages';
  import { Loader } from '../../../video/player/loader.svelte';
  import type { PlayerState } from '../../../video/player/player-state.svelte';
  import PlayerError from '../../../video/player/PlayerError.svelte';

  interface Props {
    video: Video;
    playback: Playback;
    player: PlayerState;
    /** Asks for new media addresses. Returns false if there are none. */
    onMissing(): Promise<boolean>;
  }
  const { video, playback, player, onMissing }: Props = $props();

  const loader = new Loader({
    start_s: 0,
    autoplay: false,
    prepared: null,
    source: () => ({
      dash: playback.dash,
      hls: playback.hls,
      duration_s: (video.duration_ms ?? 0) / 1000,
      complete: video.state === 'ready',
    }),
    onMissing: () => onMissing(),
  });
</script>

<video
  controls
  playsinline
  aria-label={m.cut_preview()}
  oncanplay={() => (loader.failure = null)}
  {@attach (media) => loader.attach(media)}
  {@attach (media) => player.attach(media)}
></video>
{#if loader.failure}<PlayerError failure={loader.failure} onRetry={() => loader.retry()} />{/if}

<style>
  video {
    display: block;
    width: 100%;
    height: 100%;
  }
</style>
