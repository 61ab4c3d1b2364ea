<script lang="ts">
  import { Search, SearchX } from 'lucide';
  import { untrack } from 'svelte';
  import { isTooLong, type FoundVideo } from '../../api/library/watching';
  import { EntryList } from '../../video/lists/entry-list';
  import LoadMore from '../../video/lists/LoadMore.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { searchPath, type SearchFilters } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { pageTitle } from '../../components/branding/site.svelte';
  import { findSources, type Sources } from './found-sources';
  import FoundSources from './FoundSources.svelte';
  import { rememberSearch } from './recent-searches';
  import Result from './Result.svelte';
  import { loadResults } from './search-pages';
  import SearchFilterBar from './SearchFilterBar.svelte';
  import TooLong from './TooLong.svelte';

  interface Props extends SearchFilters {
    q: string;
  }
  const { q, place, length, age, from, to, collection }: Props = $props();

  const MATCHES_MAX = 100;
  const SOURCES_MAX = 4;
  const filters = $derived({ place, length, age, from, to, collection });
  const isFiltered = $derived(Boolean(place || length || age || collection));
  const isSignedIn = $derived(session.user !== null);
  const list = $derived(q && !isTooLong(q) && session.settled ? navigation.keep(`${searchPath(q, filters)} ${isSignedIn}`, createList) : null);
  // Without all pages, nobody knows the numbers.
  const isComplete = $derived(list !== null && !list.loading && !list.error && list.nextCursor === null);
  const sources = $derived(list && (list.items.length > 0 || !list.loading) ? keptSources().current : null);
  const firstPartial = $derived(list?.items.find((found) => found.is_partial));

  $effect(() => {
    const opened = list;
    return untrack(() => opened?.open());
  });
  $effect(() => {
    if (list) rememberSearch(q);
  });

  /** They arrive with the first page, so that nothing moves. The back button brings them back. */
  function keptSources(): { current: Sources | null } {
    return navigation.keep(`sources ${searchPath(q, filters)} ${isSignedIn}`, () => ({ current: null }));
  }

  function createList(): EntryList<FoundVideo> {
    const search = { q, filters };
    const [kept, wantsSources] = [keptSources(), !isFiltered];
    return new EntryList(async (cursor, signal) => {
      const [page, found] = await Promise.all([loadResults(search, cursor, signal), wantsSources && !cursor ? findSources(search.q, SOURCES_MAX, signal) : null]);
      if (found && found.channels.length + found.collections.length > 0) kept.current = found;
      return page;
    });
  }

  function describe(items: FoundVideo[]): string {
    const count = items.reduce((sum, found) => sum + found.matches, 0);
    if (count === 0) return m.search_in_details();
    return isComplete && items.every((found) => found.matches < MATCHES_MAX) ? m.search_moments({ count }) : m.search_many_moments();
  }
</script>

<svelte:head><title>{pageTitle(q || m.shell_search())}</title></svelte:head>

{#if !q}
  <EmptyState title={m.search_start()} icon={Search}><p>{m.search_start_hint()} {m.search_dates_hint()}</p></EmptyState>
{:else if isTooLong(q)}
  <TooLong />
{:else}
  {#if !list?.empty || sources}
    <h1>{isComplete && list && !sources ? m.search_found({ count: list.items.length, q }) : m.search_results({ q })}</h1>
    <!-- One line is reserved while it loads. -->
    <p class="muted">{list && list.items.length > 0 ? describe(list.items) : '\u00a0'}</p>
  {/if}
  <SearchFilterBar {q} {filters} />
  {#if sources}<FoundSources {...sources} />{/if}
  {#if list?.empty && !sources}
    <EmptyState title={m.search_nothing({ q })} icon={SearchX}>
      {#if isFiltered}
        <p>{m.search_nothing_filtered()}</p>
        <a class="button" href={searchPath(q)}>{m.search_remove_filters()}</a>
      {:else}
        <p>{m.search_nothing_hint()} {m.search_dates_hint()}</p>
        <a class="button" href="/videos">{m.search_all_videos()}</a>
      {/if}
    </EmptyState>
  {:else}
    <ol aria-busy={!list || list.loading} data-list={searchPath(q, filters)}>
      <!-- The back button can restore another search that found other sentences of the same video. -->
      {#if list}
        {#each list.items as found (`${found.video.id} ${q}`)}
          {#if found === firstPartial}<li class="partial muted">{m.search_partial()}</li>{/if}
          <Result {found} {q} {collection} cardList={list} />
        {/each}
      {/if}
      {#if !list || list.loading}
        {#each { length: 4 }, i (i)}
          <li class="waiting" aria-hidden="true"><div class="skeleton thumb"></div><div><div class="skeleton"></div><div class="skeleton"></div></div></li>
        {/each}
      {/if}
    </ol>
    {#if list}<LoadMore {list} />{/if}
  {/if}
{/if}

<style>
  h1 {
    overflow-wrap: anywhere;
  }

  .partial {
    grid-column: 1 / -1;
    padding: var(--space-6) 0 var(--space-3);
  }

  .waiting {
    display: grid;
    grid-template-columns: min(10.5rem, 36%) minmax(0, 1fr);
    gap: 0.875rem;
    padding: var(--space-4) 0;
    border-top: 1px solid var(--line);
  }

  .waiting div > .skeleton {
    width: 60%;
    height: 1rem;
    margin: 0.25rem 0 0.625rem;
  }

  @container sheet (min-width: 56rem) {
    .waiting {
      grid-template-columns: 16.5rem minmax(0, 1fr);
      gap: 1.25rem;
    }
  }

  @container sheet (min-width: 96rem) {
    ol {
      display: grid;
      grid-template-columns: 1fr 1fr;
      gap: 0 2.5rem;
    }
  }
</style>
