<!-- The line below the small player. It leads back to the video's page, or closes the player. -->
<script lang="ts">
  import { X } from 'lucide';
  import type { Snippet } from 'svelte';
  import type { Video } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import AttendanceNote from '../../library/statistics/attendance/AttendanceNote.svelte';
  import { m } from '../../paraglide/messages';
  import { watchPath } from '../../utilities/routing/route';
  import type { PlayerState } from '../../video/player/player-state.svelte';
  import { openVideo } from './open-video.svelte';

  interface Props {
    video: Video;
    player: PlayerState;
    collection: string | undefined;
    gradeNote: Snippet;
  }
  const { video, player, collection, gradeNote }: Props = $props();

  /** It finds the next video. Without it, this one still plays. */
  const upNext = import('./panel/UpNext.svelte').catch(() => null);

  function close(): void {
    if (document.pictureInPictureElement) void document.exitPictureInPicture().catch(() => undefined);
    openVideo.close();
  }
</script>

<div class="bar" data-list={openVideo.page?.list}>
  <a
    href={watchPath(video.id, undefined, openVideo.page?.route.q, collection)}
    aria-label={m.watch_small_open({ title: video.title || m.shell_untitled() })}
  >
    {video.title || m.shell_untitled()}
  </a>
  <button class="icon-button" type="button" aria-label={m.watch_small_close()} onclick={close}><Icon icon={X} /></button>
</div>
<!-- Watching counts only while these notes are shown. -->
<div class="notes">
  <AttendanceNote {video} {player} />
  {@render gradeNote()}
</div>
{#await upNext then loaded}
  {#if loaded}<loaded.default {video} {player} {collection} isShown={false} />{/if}
{/await}

<style>
  .bar {
    display: flex;
    align-items: center;
    padding-left: var(--space-3);
  }

  .notes {
    --radius-m: 0;

    font-size: var(--text-s);
  }

  a {
    flex: 1;
    padding-block: var(--space-2);
    overflow: hidden;
    color: inherit;
    font-weight: 600;
    text-decoration: none;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  a:hover {
    text-decoration: underline;
  }
</style>
