<script lang="ts">
  import { ArrowUpDown, Bookmark, Film, Inbox, Layers, Lock, RotateCw } from 'lucide';
  import { untrack } from 'svelte';
  import { revealsLocation } from '../../api/video';
  import LoadMore from '../../cards/LoadMore.svelte';
  import SkeletonCards from '../../cards/SkeletonCards.svelte';
  import { videoEntries } from '../../cards/video-actions';
  import VideoCard from '../../cards/VideoCard.svelte';
  import EmptyState from '../../components/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/Notice.svelte';
  import { Attempt } from '../../lib/attempt.svelte';
  import { launch } from '../../lib/launch';
  import { navigation } from '../../lib/navigation.svelte';
  import { collectionPath, loginPath, savedPath } from '../../lib/route';
  import { session } from '../../lib/session.svelte';
  import { m } from '../../paraglide/messages';
  import { whoCanWatch } from '../../sharing/who-can-watch';
  import { pageTitle } from '../../site/site.svelte';
  import { uploadStatus } from '../../upload/upload-status.svelte';
  import FindField from '../FindField.svelte';
  import HiddenShortcuts from '../loans/HiddenShortcuts.svelte';
  import LoanStart from '../loans/LoanStart.svelte';
  import Arrange from './Arrange.svelte';
  import Assignments from './Assignments.svelte';
  import CollectionHead from './CollectionHead.svelte';
  import CollectionResults from './CollectionResults.svelte';
  import { entryActions, releaseAll } from './entry-actions';
  import { OpenCollection } from './open-collection.svelte';

  interface Props {
    /** Null stands for the person's saved videos. */
    id: string | null;
    q?: string;
    /** Opens the share dialog. */
    share?: boolean;
  }
  const { id, q = '', share = false }: Props = $props();

  /** Uploads that wait for their turn have no video yet, so the page looks for new ones this often. */
  const ARRIVALS_MS = 3_000;

  // App.svelte creates the page anew for each collection.
  const key = untrack(() => id);
  const page = $derived(navigation.keep(`collection ${key}`, () => new OpenCollection(key)));
  const { collection, videos } = $derived(page);
  const title = $derived(key ? (collection?.title ?? m.collections_one()) : m.collections_saved());
  const located = $derived(videos?.items.filter((video) => video.audience?.withheld === 'hand-in' && revealsLocation(video)) ?? []);
  const releasing = new Attempt();
  let isArranging = $state(false);

  $effect(() => {
    const opened = page;
    return untrack(() => opened.open());
  });

  $effect(() => {
    if (!collection?.can_manage) return;
    uploadStatus.destination = { id: collection.id, title: collection.title };
    return () => (uploadStatus.destination = undefined);
  });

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
    navigation.replace(key ? collectionPath(key, words) : savedPath(words));
  }
</script>

<svelte:head><title>{pageTitle(title)}</title></svelte:head>

{#if page.gone && session.signedOut}
  <!-- The server does not tell strangers whether a collection exists. -->
  <EmptyState title={m.collections_gone_signed_out()} icon={Lock}>
    <a class="button primary" href={loginPath(navigation.path)}>{m.shell_sign_in()}</a>
  </EmptyState>
{:else if page.gone}
  <EmptyState title={m.collections_gone()} icon={Layers}>
    <p>{m.collections_gone_hint()}</p>
    <a class="button primary" href="/collections">{m.collections_all()}</a>
  </EmptyState>
{:else if page.error && !collection}
  <Notice error={page.error}>
    <button class="button" type="button" onclick={() => void page.load()}>
      <Icon icon={RotateCw} />{m.shell_try_again()}
    </button>
  </Notice>
{:else if !collection || !videos}
  <div class="skeleton thumb waiting"></div>
  <ul class="grid" aria-busy="true"><SkeletonCards count={8} /></ul>
{:else}
  <CollectionHead {collection} {title} {page} {share} />
  {#if page.error}<Notice error={page.error} />{/if}
  <Assignments {collection} />
  <HiddenShortcuts {collection} {page} />
  {#if page.scheduling}
    <LoanStart id={collection.id} video={page.scheduling} onSave={() => page.load()} onClose={() => (page.scheduling = null)} />
  {/if}
  {#if collection.unreleased_count > 0}
    <div class="notice">
      <Icon icon={Inbox} />
      <div>
        <strong>{m.collections_waiting({ count: collection.unreleased_count })}</strong>
        <p>{m.collections_waiting_hint({ who: whoCanWatch(collection) })}</p>
        {#if located.length > 0}<p>{m.sharing_locations({ count: located.length })}</p>{/if}
      </div>
      <button
        class="button"
        type="button"
        disabled={releasing.busy}
        onclick={() => void releasing.run(() => releaseAll(collection.id, page))}
      >
        {m.collections_release_all()}
      </button>
    </div>
    {#if releasing.error}<Notice error={releasing.error} />{/if}
  {/if}
  {#if videos.empty && collection.is_saved}
    <EmptyState title={m.collections_saved_empty()} icon={Bookmark} level={2}>
      <p>{m.collections_saved_empty_hint()}</p>
    </EmptyState>
  {:else if videos.empty}
    <EmptyState title={m.collections_no_videos()} icon={Film} level={2}>
      {#if collection.can_manage}<p>{m.collections_no_videos_add()}</p>{/if}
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
            {@const entries = videoEntries(video, page, entryActions(video, page))}
            <VideoCard {video} {collection} position_ms={video.position_ms} level={2} {entries} />
          {/each}
        </ul>
      {/if}
      <LoadMore list={videos} />
    {/if}
  {/if}
{/if}

<style>
  .waiting {
    max-width: 17rem;
    margin-bottom: var(--space-8);
  }

  .notice,
  .tools {
    margin-bottom: var(--space-5);
  }

  .tools {
    justify-content: space-between;
  }
</style>
