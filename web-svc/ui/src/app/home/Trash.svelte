<script lang="ts">
  import { Trash2 } from 'lucide';
  import { untrack } from 'svelte';
  import { deleteVideo, restoreVideo } from '../../api/client';
  import { deleteVideoForGood } from '../../api/library/editing';
  import type { Video } from '../../api/video';
  import LoadMore from '../../video/lists/LoadMore.svelte';
  import SkeletonCards from '../../video/cards/SkeletonCards.svelte';
  import Thumbnail from '../../video/cards/Thumbnail.svelte';
  import { removeWithUndo } from '../../library/actions/video-actions';
  import Dialog from '../../components/Dialog.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import Gate from '../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import { VideoList } from '../../video/lists/video-list.svelte';

  const KEPT_DAYS = 30;
  const DAY_MS = 86_400_000;
  const list = $derived(session.mayUpload ? navigation.keep('trash', () => new VideoList({ deleted: true })) : null);
  const deleting = new Attempt();
  let doomed: Video | null = $state.raw(null);
  let asking = $state(false);

  $effect(() => {
    const opened = list;
    return untrack(() => opened?.open());
  });

  function titleOf(video: Video): string {
    return video.title || m.shell_untitled();
  }

  function daysLeft({ deleted_at }: Video): number {
    const gone_ms = Date.parse(deleted_at ?? '') + KEPT_DAYS * DAY_MS;
    return Math.max(0, Math.ceil((gone_ms - Date.now()) / DAY_MS));
  }

  function restore(video: Video): void {
    const { id } = video;
    const hide = () => list?.remove(id) ?? (() => undefined);
    void removeWithUndo(m.home_restored({ title: titleOf(video) }), hide, () => restoreVideo(id), () => deleteVideo(id));
  }

  function ask(video: Video): void {
    deleting.error = null;
    doomed = video;
    asking = true;
  }

  async function deleteForGood(): Promise<void> {
    const video = doomed;
    if (!video || !(await deleting.run(() => deleteVideoForGood(video)))) return;
    list?.remove(video.id);
    asking = false;
  }
</script>

<svelte:head><title>{pageTitle(m.shell_trash())}</title></svelte:head>

<Gate allowed={session.mayUpload}>
  <div class="section-head"><h1>{m.shell_trash()}</h1></div>
  {#if list?.empty}
    <EmptyState title={m.home_trash_empty()} icon={Trash2} level={2}><p>{m.home_trash_empty_hint()}</p></EmptyState>
  {:else}
    <p class="muted about">{m.home_trash_hint()}</p>
    <ul class="grid" aria-busy={list?.loading}>
      {#each list?.items ?? [] as video (video.id)}
        {const title = $derived(titleOf(video))}
        <li data-video={video.id}>
          <Thumbnail {video} />
          <h2 class="card-title" title={video.title}>{title}</h2>
          <p class="card-meta">{m.home_trash_left({ count: daysLeft(video) })}</p>
          {#if video.is_taken_down}<p class="muted">{m.moderation_taken_down()}</p>{/if}
          <div class="buttons">
            {#if !video.is_taken_down || session.isAdmin}
              <button class="button" type="button" aria-label={m.home_restore_named({ title })} onclick={() => restore(video)}>{m.home_restore()}</button>
            {/if}
            {#if video.can_own}
              <button
                class="icon-button"
                type="button"
                aria-label={m.home_delete_for_good_named({ title })}
                title={m.home_delete_for_good()}
                onclick={() => ask(video)}
              >
                <Icon icon={Trash2} />
              </button>
            {/if}
          </div>
        </li>
      {/each}
      {#if list?.loading}<SkeletonCards count={12} />{/if}
    </ul>
  {/if}
  {#if list}<LoadMore {list} />{/if}
</Gate>

<Dialog title={m.home_delete_for_good_title()} bind:open={asking}>
  <p>{doomed && m.home_delete_for_good_hint({ title: titleOf(doomed) })}</p>
  {#if deleting.error}<Notice error={deleting.error} />{/if}
  {#snippet footer()}
    <button class="button" type="button" data-focus onclick={() => (asking = false)}>{m.home_keep()}</button>
    <button class="button danger" type="button" disabled={deleting.busy} onclick={() => void deleteForGood()}>{m.home_delete_for_good()}</button>
  {/snippet}
</Dialog>

<style>
  .about {
    margin-bottom: var(--space-4);
  }

  li {
    min-width: 0;
  }

  .buttons {
    display: flex;
    gap: var(--space-1);
    margin-top: var(--space-2);
  }
</style>
