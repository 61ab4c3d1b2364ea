<!-- The video beside the lines. The page's player would count a view, and its keys do not work in a dialog. -->
<script lang="ts">
  import type { Playback, Video } from '../../../api/video';
  import { m } from '../../../paraglide/messages';
  import { Loader } from '../../../video/player/loader.svelte';
  import type { PlayerState } from '../../../video/player/player-state.svelte';
  import PlayerError from '../../../video/player/PlayerError.svelte';
  import { escape, type TimedText } from '../caption-texts';

  interface Props {
    video: Video;
    playback: Playback;
    player: PlayerState;
    start_s: number | undefined;
    /** The text of this moment, as the person has typed it. */
    text: string;
    /** Asks for new media addresses. Returns false if there are none. */
    onMissing(): Promise<boolean>;
  }
  const { video, playback, player, start_s, text, onMissing }: Props = $props();

  /** Browsers report the time only four times a second, which would play the first word of the next line. */
  const CHECK_MS = 30;

  /** The line at whose end the video pauses. */
  let played: TimedText | null = $state.raw(null);
  let track: TextTrack | undefined;

  // svelte-ignore state_referenced_locally
  const loader = new Loader({
    start_s: start_s ?? 0,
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

  $effect(() => {
    if (!played) return;
    const timer = setInterval(pauseAtEnd, CHECK_MS);
    return () => clearInterval(timer);
  });

  $effect(() => {
    if (!player.media || !player.hasData || !text) return;
    const cue = new VTTCue(0, Number.MAX_SAFE_INTEGER, escape(text));
    track ??= player.media.addTextTrack('subtitles', m.cut_preview());
    track.mode = 'showing';
    track.addCue(cue);
    return () => track?.removeCue(cue);
  });

  export function playLine(line: TimedText): void {
    const { media } = player;
    if (!media) return;
    media.currentTime = line.start_ms / 1000;
    played = line;
    void media.play().catch(() => undefined);
  }

  function pauseAtEnd(): void {
    const { media } = player;
    if (media && played && media.currentTime * 1000 >= played.end_ms - 2 * CHECK_MS) media.pause();
    if (media?.paused) played = null;
  }

  /** After a jump of the person's own, the video plays on. */
  function onSeeking({ currentTarget }: { currentTarget: HTMLVideoElement }): void {
    if (played && Math.abs(currentTarget.currentTime * 1000 - played.start_ms) > 500) played = null;
  }
</script>

<video
  controls
  playsinline
  aria-label={m.cut_preview()}
  onseeking={onSeeking}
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
    outline-offset: -2px;
  }

  video::cue {
    font-size: 0.875rem;
  }
</style>
