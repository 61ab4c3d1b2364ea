<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { explain } from '../../api/problem';
  import { thumbnailUrl, type Playback, type Video } from '../../api/video';
  import Notice from '../../components/feedback/Notice.svelte';
  import type { PreparedPlayer } from './engine';
  import { PlayerState } from './player-state.svelte';
  import { takeFirstPlayer } from './start/first-player';
  import { enginesClosed } from './start/media-element';

  interface Props {
    video: Video;
    playback: Playback;
    /** Without it, a video starts at its beginning, and a broadcast at its edge. */
    start_s?: number;
    /** Plays at once: without sound where browsers allow nothing else. */
    autoplay?: boolean;
    /** On other websites: the player fills the frame and links to the video's own page. */
    embeddedFrom?: string | null;
    /** For pages that follow or move the player. */
    player?: PlayerState;
    /** The beginning, if the page loaded it in advance. */
    prepared?: Promise<PreparedPlayer | null> | null;
    /** Null where the page has no theatre mode. */
    inTheatre?: boolean | null;
    onTheatre?(): void;
    /** Shows the list of chapters. */
    onChapters?: (() => void) | null;
    /** Asks for the video again, after a pause or after its media addresses have expired. Returns false if there are none. */
    onMissing(): Promise<boolean>;
    /** Runs when the video has played to its end. */
    onEnded?(): void;
  }
  const {
    video,
    playback,
    start_s,
    autoplay = false,
    embeddedFrom = null,
    player = new PlayerState(),
    prepared = null,
    inTheatre = null,
    onTheatre = () => undefined,
    onChapters = null,
    onMissing,
    onEnded,
  }: Props = $props();

  // Most of the page's weight is the player, so it loads while people see the poster.
  const playerModule = import('./Player.svelte').then(async (code) => {
    await enginesClosed();
    return code;
  });
  const first = untrack(() => takeFirstPlayer(playback, start_s));
  let stage: HTMLElement | undefined = $state();

  const WIDE = 16 / 9;
  const ratio = $derived(video.width && video.height ? video.width / video.height : WIDE);
  // The player shows the same picture, so the browser loads only one.
  const posterUrl = () => (autoplay ? thumbnailUrl(playback) : playback.poster);
  // Addresses change when they expire. The old picture stays.
  const poster = untrack(posterUrl);
  const picture = $derived(poster ?? posterUrl());

  onMount(() => {
    if (stage) first?.moveInto(stage);
    // Without controls, nobody could stop it.
    playerModule.catch(() => first?.close());
    return () => first?.close();
  });

  onMount(() => {
    const own_ms = autoplay ? performance.now() : null;
    const autoplay_ms = first && !first.options.waitsForPage ? first.autoplay_ms : own_ms;
    const observed = { player, firstMedia: first?.media, code: playerModule, live: Boolean(video.live), autoplay_ms };
    const reporting = import('./network/experience').then(
      (loaded) => stage && loaded.reportExperience(stage, observed),
      () => null,
    );
    return () => void reporting.then((stop) => stop?.());
  });

  $effect(() => {
    if (player.ended) untrack(() => onEnded?.());
  });
</script>

<div class={['stage', embeddedFrom ? 'embedded' : 'fills-window']} data-theme="dark" bind:this={stage}>
  {#if picture}
    <!-- Its colours continue beside a video that does not fill the player. -->
    {#if Math.abs(ratio - WIDE) > 0.05}<img class="surround" src={picture} alt="" />{/if}
    {#if !player.hasPicture}<img class="poster" src={picture} alt="" />{/if}
  {/if}
  {#await playerModule then { default: Player }}
    {#if stage}
      <Player {video} {playback} {stage} {start_s} {autoplay} {embeddedFrom} {player} {prepared} {first} {inTheatre} {onTheatre} {onChapters} {onMissing} />
    {/if}
  {:catch error}
    <div class="failed"><Notice error={explain(error)} /></div>
  {/await}
</div>

<style>
  img {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    object-fit: contain;
  }

  .surround {
    filter: blur(40px) saturate(1.2) brightness(0.62);
    object-fit: fill;
    transform: scale(1.15);
  }

  .failed {
    display: grid;
    place-content: center;
    height: 100%;
    padding: var(--space-4);
  }
</style>
