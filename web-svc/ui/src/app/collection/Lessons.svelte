<!-- The videos of a collection, with the search and the order. -->
<script lang="ts">
  import { ArrowUpDown, Bookmark, Film, Upload } from 'lucide';
  import { untrack } from 'svelte';
  import type { Collection } from '../../api/library/collections';
  import LoadMore from '../../video/lists/LoadMore.svelte';
  import { videoEntries } from '../../library/actions/video-actions';
  import VideoCard from '../../video/cards/VideoCard.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import type { VideoList } from '../../video/lists/video-list.svelte';
  import { launch } from '../../utilities/routing/launch';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { collectionPath, savedPath, uploadPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import { uploadStatus } from '../../video/file-sender/upload-status.svelte';
  import FindField from '../../library/collections/FindField.svelte';
  import HiddenShortcuts from '../../library/collections/loans/HiddenShortcuts.svelte';
  import ShareLabel from '../../library/statistics/progress/ShareLabel.svelte';
  import Arrange from './Arrange.svelte';
  import CollectionResults from './CollectionResults.svelte';
  import { entryActions } from '../../library/collections/entry-actions';
  import type { OpenCollection } from '../../library/collections/open-collection.svelte';

  interface Props {
    collection: Collection;
    videos: VideoList;
    page: OpenCollection;
    q: string;
  }
  const { collection, videos, page, q }: Props = $props();

  /** Uploads that wait for their turn have no video yet, so the page looks for new ones this often. */
  const ARRIVALS_MS = 3_000;

  let isArranging = $state(false);
  const shares = $derived(new Map(page.shares.map((share) => [share.video.id, share])));

  let wasSending = false;
  $effect(() => {
    if (isArranging) return;
    const timer = setInterval(() => {
      if (uploadStatus.sending || wasSending) void page.load();
      wasSending = uploadStatus.sending;
    }, ARRIVALS_MS);
    wasSending ||= untrack(() => uploadStatus.sending);
    return () => clearInterval(timer);
  });

  function find(words: string): void {
    navigation.replace(collection.is_saved ? savedPath(words) : collectionPath(collection.id, words));
  }
</script>

<HiddenShortcuts {collection} {page} />

{#if videos.empty && collection.is_saved}
  <EmptyState title={m.collections_saved_empty()} icon={Bookmark} level={2}>
    <p>{m.collections_saved_empty_hint()}</p>
  </EmptyState>
{:else if videos.empty}
  <EmptyState title={m.collections_no_videos()} icon={Film} level={2}>
    {#if collection.can_manage}
      <p>{m.collections_no_videos_add()}</p>
      <a class="button primary" href={uploadPath(collection.id)}><Icon icon={Upload} />{m.collections_upload()}</a>
    {/if}
  </EmptyState>
{:else}
  <div class="chips tools">
    {#if !isArranging && !launch.token}<FindField label={m.collections_search()} {q} onFind={find} />{/if}
    {#if (collection.can_manage || collection.is_saved) && !q && videos.items.length > 1}
      <button class={['button', isArranging ? 'primary' : 'quiet']} type="button" onclick={() => (isArranging = !isArranging)}>
        {#if isArranging}{m.shell_done()}{:else}<Icon icon={ArrowUpDown} />{m.collections_arrange()}{/if}
      </button>
    {/if}
  </div>
  {#if q}
    <CollectionResults {collection} {q} {page} />
  {:else}
    {#if isArranging}
      <Arrange {collection} {videos} {page} />
    {:else}
      <ul class="grid" aria-busy={videos.loading}>
        {#each videos.items as video (video.id)}
          {const entries = $derived(videoEntries(video, page, entryActions(video, page)))}
          {const share = $derived(video.live ? undefined : shares.get(video.id))}
          <!-- For a learner, the bar shows the share that counts. The position would look finished after a jump to the end. -->
          {const position_ms = $derived(
            share ? (video.duration_ms ?? 0) * (share.finished ? 1 : share.watched.percent / 100) : video.position_ms,
          )}
          <VideoCard {video} {collection} {position_ms} level={2} {entries}>
            {#if share}<ShareLabel {share} />{/if}
          </VideoCard>
        {/each}
      </ul>
    {/if}
    <LoadMore list={videos} />
  {/if}
{/if}

<style>
  .tools {
    justify-content: space-between;
    margin-bottom: var(--space-5);
  }
</style>
