<script lang="ts">
  import type { Snippet } from 'svelte';
  import { attendanceOf, isPlayable, type Video } from '../../api/video';
  import { m } from '../../paraglide/messages';
  import LazyPlayer from '../../video/player/LazyPlayer.svelte';
  import { PlayerState } from '../../video/player/player-state.svelte';
  import { site } from '../../components/branding/site.svelte';
  import AttendanceNote from '../../library/statistics/attendance/AttendanceNote.svelte';

  interface Props {
    /** Null while the video loads. */
    video: Video | null;
    /** A sentence in place of the video. */
    message: string | null;
    /** The page of the video, which opens in a new tab. */
    page: string;
    start_s?: number;
    autoplay: boolean;
    onMissing(): Promise<boolean>;
    onEnded?(): void;
    /** A bar below the player. */
    children?: Snippet;
  }
  const { video, message, page, start_s, autoplay, onMissing, onEnded, children }: Props = $props();
</script>

<svelte:head><title>{video?.title || site.current.name}</title></svelte:head>

<main class="embed-frame">
  {#if message}
    <p>{message}</p>
  {:else if video && isPlayable(video) && video.playback}
    {#key video.id}
      {@const player = new PlayerState()}
      <LazyPlayer {video} playback={video.playback} {start_s} {autoplay} {player} embeddedFrom={page} {onMissing} {onEnded} />
      {#if attendanceOf(video)}<div data-theme="dark"><AttendanceNote {video} {player} /></div>{/if}
    {/key}
  {:else if video?.state === 'failed'}
    <p>{m.guest_embed_failed()}</p>
  {:else if video}
    <p>{m.guest_embed_soon()}</p>
  {/if}
  {@render children?.()}
</main>

<style>
  :global(html:has(.embed-frame)) {
    overflow: hidden;
    background: #000;
    scrollbar-gutter: auto;
  }

  main {
    position: fixed;
    inset: 0;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    background: #000;
    color: var(--media-text);
  }

  p {
    display: grid;
    place-items: center;
    height: 100%;
    padding: var(--space-4);
    text-align: center;
  }
</style>
