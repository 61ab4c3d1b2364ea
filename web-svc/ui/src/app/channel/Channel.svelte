<script lang="ts">
  import { Film, UserX } from 'lucide';
  import { onMount, untrack } from 'svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { getChannel, type Channel } from '../../api/library/channels';
  import { listCollections, type Collection } from '../../api/library/collections';
  import { statusOf } from '../../api/problem';
  import { session } from '../../api/session.svelte';
  import { pageTitle, site } from '../../components/branding/site.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import ChoiceChip from '../../components/fields/ChoiceChip.svelte';
  import { videoEntries } from '../../library/actions/video-actions';
  import ChannelReview from '../../library/channels/ChannelReview.svelte';
  import Upcoming from '../../library/channels/Upcoming.svelte';
  import CollectionCard from '../../library/collections/CollectionCard.svelte';
  import { m } from '../../paraglide/messages';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { channelPath, type VideoSort } from '../../utilities/routing/route';
  import CardRow from '../../video/cards/CardRow.svelte';
  import SkeletonCards from '../../video/cards/SkeletonCards.svelte';
  import VideoCard from '../../video/cards/VideoCard.svelte';
  import { channelQuery } from '../../video/lists/list-queries';
  import LoadMore from '../../video/lists/LoadMore.svelte';
  import { VideoList } from '../../video/lists/video-list.svelte';
  import ChannelHead from './ChannelHead.svelte';

  interface Props {
    handle: string;
    sort?: VideoSort;
  }
  const { handle, sort }: Props = $props();

  const COLLECTIONS_MAX = 100;

  const loading = new Attempt();
  /** Null if there is no such channel. */
  let channel: Channel | null | undefined = $state.raw();
  let collections: Collection[] = $state.raw([]);

  const path = $derived(channelPath(handle, sort));
  const list = $derived(navigation.keep(`channel ${path}`, () => new VideoList(channelQuery({ handle, sort }))));
  const orders: { value?: VideoSort; label: string }[] = $derived([
    { label: m.home_sort_newest() },
    ...(site.current.show_views ? [{ value: 'views' as const, label: m.channels_most_watched() }] : []),
    { value: 'oldest', label: m.home_sort_oldest() },
  ]);

  $effect(() => {
    const opened = list;
    return untrack(() => opened.open());
  });

  onMount(() => loading.load(load));

  /** Both appear together, so that nothing moves. */
  async function load(): Promise<void> {
    try {
      const query = { channel: handle, archived: false, limit: COLLECTIONS_MAX };
      const [found, page] = await Promise.all([getChannel(handle), listCollections(query)]);
      collections = page.items.filter((collection) => collection.video_count > 0);
      show(found);
    } catch (error) {
      if (statusOf(error) !== 404) throw error;
      channel = null;
    }
  }

  function show(current: Channel): void {
    channel = { ...channel, ...current };
    if (current.handle !== handle) navigation.replace(channelPath(current.handle, sort));
  }
</script>

<svelte:head><title>{pageTitle(channel?.name ?? (channel === null ? m.channels_gone() : `@${handle}`))}</title></svelte:head>

{#if loading.error}
  <Notice error={loading.error}><TryAgain onLoad={() => void loading.run(load)} /></Notice>
{:else if channel === null}
  <EmptyState title={m.channels_gone()} icon={UserX}><a class="button primary" href="/">{m.shell_go_home()}</a></EmptyState>
{:else if channel}
  <ChannelHead {channel} onChange={show} />
  <ChannelReview {channel} onAnswer={() => location.reload()} />
  <Upcoming streams={channel.upcoming ?? []} />
  {#if collections.length > 0}
    <CardRow title={m.collections_title()} count={collections.length}>
      {#each collections as collection (collection.id)}<CollectionCard collection={{ ...collection, channel: null }} level={3} />{/each}
    </CardRow>
  {/if}
  {#if list.empty}
    <EmptyState title={m.channels_no_videos()} icon={Film} level={2}>
      {#if channel.owner_id && channel.owner_id === session.user?.id}
        <p>{m.channels_no_videos_hint()}</p>
        <a class="button primary" href="/upload">{m.shell_upload()}</a>
      {/if}
    </EmptyState>
  {:else}
    <section class="section">
      <div class="section-head">
        <h2>{m.shell_videos()}</h2>
        <ChoiceChip
          label={m.home_sort()}
          value={sort}
          choices={orders}
          onChoose={(chosen) => navigation.replace(channelPath(handle, chosen))}
        />
      </div>
      <ul class="grid" data-list={path} aria-busy={list.loading}>
        {#each list.items as video (video.id)}<VideoCard {video} isInChannel entries={videoEntries(video, list)} />{/each}
        {#if list.loading}<SkeletonCards count={8} />{/if}
      </ul>
      <LoadMore {list} />
    </section>
  {/if}
{/if}
