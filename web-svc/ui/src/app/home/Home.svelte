<script lang="ts">
  import { History } from 'lucide';
  import { untrack } from 'svelte';
  import type { SeenVideo } from '../../api/library/watching';
  import SkeletonCards from '../../video/cards/SkeletonCards.svelte';
  import { videoEntries, type CardList } from '../../library/actions/video-actions';
  import VideoCard from '../../video/cards/VideoCard.svelte';
  import type { MenuEntry } from '../../components/menu/Menu.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { session } from '../../api/session.svelte';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import { m } from '../../paraglide/messages';
  import { site } from '../../components/branding/site.svelte';
  import CardRow from '../../video/cards/CardRow.svelte';
  import { expectsBegun, HomeLists, NEW_VIDEOS } from './home-lists.svelte';
  import NoVideos from './NoVideos.svelte';

  // The lists depend on the person, so they wait for the session.
  const isSignedIn = $derived(session.user !== null);
  const lists = $derived(session.settled ? navigation.keep(`home ${isSignedIn}`, () => new HomeLists(isSignedIn)) : null);
  $effect(() => {
    const opened = lists;
    return untrack(() => opened?.open());
  });

  const live = $derived(lists?.live ?? []);
  const newest = $derived(lists?.newest.items.filter((video) => !live.some(({ id }) => id === video.id)) ?? []);

  /** A video can be in both lists. */
  const cardList: CardList = {
    remove(id) {
      const before = lists?.begun ?? [];
      const show = lists?.newest.remove(id);
      if (lists) lists.begun = before.filter(({ video }) => video.id !== id);
      return () => {
        if (lists) lists.begun = before;
        show?.();
      };
    },
    replace(video) {
      lists?.newest.replace(video);
      if (lists) lists.begun = lists.begun.map((seen) => (seen.video.id === video.id ? { ...seen, video } : seen));
    },
  };

  /** The home page is useful without these rows. */
  const loadDue = () => import('./DueCollections.svelte').catch(() => null);
  const loadCollections = () => import('../../library/collections/CollectionRow.svelte').catch(() => null);

  function begunEntries(seen: SeenVideo): MenuEntry[] {
    return videoEntries(seen.video, cardList, [{ label: m.home_forget(), icon: History, onSelect: () => lists?.forget(seen) }]);
  }
</script>

<svelte:head><title>{site.current.name}</title></svelte:head>

<h1 class="visually-hidden">{m.shell_home()}</h1>

{#if live.length > 0}
  <CardRow title={m.live_now()} count={live.length}>
    {#each live as video, i (video.id)}<VideoCard {video} urgent={i === 0} />{/each}
  </CardRow>
{/if}

{#if session.hasAccount}
  {#await loadDue() then row}
    {#if row}<row.default />{/if}
  {/await}
{/if}

{#if lists?.ready && lists.Steps}<lists.Steps />{/if}
{#if lists?.ready && lists.frontDoor}<lists.frontDoor.Rows {...lists.frontDoor.lists} />{/if}

{#if !lists?.ready}
  <div aria-busy="true">
    {#if expectsBegun()}<CardRow title={m.home_continue()} count={8}><SkeletonCards count={8} /></CardRow>{/if}
    <section class="section">
      <div class="section-head"><h2>{m.home_new()}</h2></div>
      <ul class="grid"><SkeletonCards count={NEW_VIDEOS} /></ul>
    </section>
  </div>
{:else if lists.newest.error}
  <Notice error={lists.newest.error}>
    <TryAgain onLoad={() => void lists.newest.load()} />
  </Notice>
{:else if lists.newest.empty && live.length === 0}
  <NoVideos />
{:else}
  {#if lists.begun.length > 0}
    <CardRow title={m.home_continue()} count={lists.begun.length}>
      {#each lists.begun as seen (seen.video.id)}
        <VideoCard video={seen.video} position_ms={seen.position_ms} entries={begunEntries(seen)} />
      {/each}
    </CardRow>
  {/if}
  <section class="section" hidden={newest.length === 0}>
    <div class="section-head">
      <h2>{m.home_new()}</h2>
      {#if lists.newest.nextCursor}<a class="button quiet" href="/videos">{m.home_see_all()}</a>{/if}
    </div>
    <ul class={['grid', { 'whole-lines': lists.newest.nextCursor }]}>
      {#each newest as video, i (video.id)}
        <VideoCard {video} urgent={i === 0 && lists.begun.length === 0} entries={videoEntries(video, cardList)} />
      {/each}
    </ul>
    {#if lists.newest.nextCursor}<a class="button all" href="/videos">{m.home_all_videos()}</a>{/if}
  </section>
  {#await loadCollections() then row}
    {#if row}<row.default />{/if}
  {/await}
{/if}

<style>
  .all {
    display: flex;
    width: fit-content;
    margin: var(--space-8) auto 0;
  }
</style>
