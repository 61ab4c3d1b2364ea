<script lang="ts">
  import { isPlayable, type Video } from '../../api/video';
  import DownloadButton from '../../video/details/DownloadButton.svelte';
  import { m } from '../../paraglide/messages';
  import LazyPlayer from '../../video/player/LazyPlayer.svelte';
  import { PlayerState } from '../../video/player/player-state.svelte';
  import SlideStrip from '../../video/slides/SlideStrip.svelte';
  import Description from '../../video/details/Description.svelte';
  import Pending from '../../video/status/Pending.svelte';
  import type { Playlist } from './playlist.svelte';

  interface Props {
    video: Video;
    playlist: Playlist;
  }
  const { video, playlist }: Props = $props();

  const player = new PlayerState();

  $effect(() => {
    player.next = playlist.hasNext ? { title: '', isAutomatic: false, open: () => void playlist.playNext() } : null;
  });
</script>

<div class="picture">
  {#if isPlayable(video) && video.playback}
    <LazyPlayer
      {video}
      playback={video.playback}
      autoplay={playlist.hasMoved}
      {player}
      onMissing={() => playlist.renew()}
      onEnded={() => void playlist.playNext()}
    />
  {:else}
    <Pending {video} onRetry={() => playlist.load()} />
  {/if}
</div>
<div class="about">
  <div>
    {#if playlist.lost !== null}<p role="alert">{m.ends_lost_named({ title: playlist.lost })}</p>{/if}
    <h2>{video.title || m.shell_untitled()}</h2>
    <p class="muted">
      {m.guest_position({ position: playlist.index + 1, count: playlist.content?.collection.video_count ?? 0 })}
    </p>
  </div>
  <DownloadButton source={video} renew={() => playlist.renew()} />
</div>
{#if video.slide_count}<SlideStrip {video} {player} />{/if}
{#if video.description}<Description {video} onTime={(time_s) => player.playFrom(time_s)} />{/if}

<style>
  .about {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    margin-top: var(--space-3);
  }

  .about > div {
    flex: 1;
    min-width: 0;
  }

  /* The picture reaches the edges of the screen. */
  @media (max-width: 39.99rem) {
    .picture {
      --player-radius: 0;

      margin-inline: calc(-1 * var(--space-4));
    }
  }
</style>
