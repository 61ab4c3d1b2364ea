<script lang="ts">
  import { History } from 'lucide';
  import { untrack } from 'svelte';
  import type { Video } from '../../api/video';
  import { deletePosition, listHistory, savePosition, type SeenVideo } from '../../api/library/watching';
  import { EntryList } from '../../video/lists/entry-list';
  import LoadMore from '../../video/lists/LoadMore.svelte';
  import SkeletonCards from '../../video/cards/SkeletonCards.svelte';
  import { removeWithUndo, videoEntries } from '../../library/actions/video-actions';
  import VideoCard from '../../video/cards/VideoCard.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import type { MenuEntry } from '../../components/menu/Menu.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import Gate from '../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import { takeLastWatched } from '../../video/details/resume';
  import { groupByDay, nameDay } from './history-days';

  const PAGE_VIDEOS = 48;

  const list = $derived(session.user ? navigation.keep('history', createList) : null);
  const days = $derived(groupByDay(list?.items ?? []));
  $effect(() => {
    const opened = list;
    return untrack(() => {
      // Its place in the list may change only at the next visit.
      const watched = takeLastWatched();
      if (watched) opened?.change(watched.video.id, (seen) => ({ ...seen, position_ms: watched.position_ms }));
      return opened?.open();
    });
  });

  function createList(): EntryList<SeenVideo> {
    return new EntryList((cursor, signal) => listHistory({ cursor, limit: PAGE_VIDEOS }, signal));
  }

  function entries({ video, position_ms }: SeenVideo): MenuEntry[] {
    const { id } = video;
    const hide = () => list?.remove(id) ?? (() => {});
    const replace = (changed: Video) => list?.replace(changed);
    const forget = () => void removeWithUndo(m.home_forgotten(), hide, () => deletePosition(id), () => savePosition(id, position_ms));
    return videoEntries(video, { remove: hide, replace }, [{ label: m.home_forget(), icon: History, onSelect: forget }]);
  }
</script>

<svelte:head><title>{pageTitle(m.shell_history())}</title></svelte:head>

<Gate allowed={session.user !== null}>
  <div class="section-head"><h1>{m.shell_history()}</h1></div>
  {#if list?.empty}
    <EmptyState title={m.home_no_history()} icon={History} level={2}><p>{m.home_no_history_hint()}</p></EmptyState>
  {/if}
  <!-- Most days have few videos, so several days share a line. -->
  <div class="grid days">
    {#each days as { start, seen } (start.getTime())}
      <section style:--count={seen.length}>
        <h2>{nameDay(start)}</h2>
        <ul>
          {#each seen as entry (entry.video.id)}<VideoCard video={entry.video} position_ms={entry.position_ms} entries={entries(entry)} />{/each}
        </ul>
      </section>
    {/each}
  </div>
  {#if list?.loading}<ul class="grid" aria-busy="true"><SkeletonCards count={12} /></ul>{/if}
  {#if list}<LoadMore {list} />{/if}
</Gate>

<style>
  section {
    grid-column: span min(var(--count), var(--columns));
    display: grid;
    grid-template-columns: subgrid;
    align-content: start;
  }

  h2 {
    grid-column: 1 / -1;
    margin: var(--space-2) 0;
    overflow: hidden;
    font-size: var(--text-l);
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  section > ul {
    grid-column: 1 / -1;
    display: grid;
    grid-template-columns: subgrid;
    row-gap: calc(var(--gap) * 1.5);
  }

  .days + ul {
    margin-top: var(--space-6);
  }
</style>
