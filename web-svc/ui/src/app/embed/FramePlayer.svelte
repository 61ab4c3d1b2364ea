<!-- One video of a frame, which follows the address and the embedding page. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { attendanceOf, type Playback, type Video } from '../../api/video';
  import AttendanceNote from '../../library/statistics/attendance/AttendanceNote.svelte';
  import { linkedStart_s } from '../../video/details/resume-point';
  import LazyPlayer from '../../video/player/LazyPlayer.svelte';
  import { PlayerState } from '../../video/player/player-state.svelte';
  import { playExcerpt } from './excerpt';
  import type { FrameOptions } from './frame-options';
  import { ERRORS, type Receiver } from './playerjs/receiver';
  import { RemotePlayer } from './playerjs/remote-player';

  // Frame.svelte describes the others.
  interface Props {
    video: Video;
    playback: Playback;
    page: string;
    start_s?: number;
    autoplay: boolean;
    options: FrameOptions;
    /** Null while the embedding page must not know of this video. */
    receiver: Receiver | null;
    onMissing(): Promise<boolean>;
    onEnded?(loop: boolean): void;
  }
  const { video, playback, page, start_s: linked_s, autoplay, options, receiver, onMissing, onEnded }: Props = $props();

  const start_s = $derived(linked_s && linkedStart_s(video, linked_s));
  const player = new PlayerState();
  const wasLive = untrack(() => Boolean(video.live));
  /** A video that is still loading would forget a jump or a pause. */
  let isLoaded = $state(false);
  const { media } = $derived(player);
  const remote = $derived(
    media && receiver && isLoaded ? new RemotePlayer({ media, player, receiver, options, video: () => video }) : null,
  );

  $effect(() => (media ? untrack(() => followLoading(media)) : undefined));
  $effect(() => (media ? untrack(() => keepSound(media, options)) : undefined));
  $effect(() => {
    if (!media) return;
    const repeats = (): boolean => options.loop && !onEnded && !wasLive;
    return playExcerpt(media, { start_s, end_s: wasLive ? undefined : options.end_s, repeats, onEnded: finish });
  });
  $effect(() => (remote ? untrack(() => remote.connect()) : undefined));
  // A wait for a description or for the encoder can end without an event of the element.
  $effect(() => remote?.reportState());
  $effect(() => {
    const failure = media && player.loader?.failure;
    if (failure) receiver?.emit('error', ERRORS[failure.kind]);
  });

  function followLoading(element: HTMLMediaElement): () => void {
    isLoaded = element.readyState > 0;
    const stop = new AbortController();
    element.addEventListener('loadedmetadata', () => (isLoaded = true), stop);
    element.addEventListener('emptied', () => (isLoaded = false), stop);
    return () => stop.abort();
  }

  /** The next video of a collection gets the sound of this one, unless only the browser has muted it. */
  function keepSound(element: HTMLMediaElement, kept: FrameOptions): () => void {
    const { loader } = player;
    // The sender of a broadcast stays muted, because their microphone would pick up the sound.
    if (kept.muted || (kept.muted === false && !wasLive)) element.muted = kept.muted;
    if (kept.muted && loader) loader.silenced = false;
    // Media Chrome first restores the volume that the viewer has chosen last.
    element.addEventListener('loadedmetadata', () => (element.volume = kept.volume ?? element.volume), { once: true });
    return () => {
      kept.muted = loader?.silenced ? undefined : element.muted;
      if (player.hasData) kept.volume = element.volume;
    };
  }

  function finish(): void {
    remote?.reportEnd();
    onEnded?.(options.loop);
  }
</script>

<LazyPlayer {video} {playback} {start_s} {autoplay} {player} embeddedFrom={page} {onMissing} />
{#if attendanceOf(video)}<div data-theme="dark"><AttendanceNote {video} {player} /></div>{/if}
