<script lang="ts">
  import { Calendar, Grid3x3, Tag } from 'lucide';
  import { untrack } from 'svelte';
  import { tagsOf, type Video } from '../../api/video';
  import ChoiceChip from '../../components/fields/ChoiceChip.svelte';
  import LoadMore from '../../video/lists/LoadMore.svelte';
  import SkeletonCards from '../../video/cards/SkeletonCards.svelte';
  import { videoEntries } from '../../library/actions/video-actions';
  import VideoCard from '../../video/cards/VideoCard.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { videosPath, type VideoFilters } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { pageTitle, site } from '../../components/branding/site.svelte';
  import { begunPositions } from '../../video/details/resume';
  import NoVideos from './NoVideos.svelte';
  import { VideoList } from '../../video/lists/video-list.svelte';
  import Icon from '../../components/Icon.svelte';
  import { readChoice, saveChoice } from '../../utilities/storage';
  import { videosQuery } from '../../video/lists/list-queries';
  import { FilterValues } from './video-filters.svelte';
  import { groupByMonth, groupByYear } from './video-months';
  import Years from './Years.svelte';

  const { sort, mine, tag, year }: VideoFilters = $props();

  const GRID = 'video-grid';
  const DENSE_PAGE_VIDEOS = 60;

  const filters = $derived({ sort, mine, tag, year });
  const path = $derived(videosPath(filters));
  const isByRecording = $derived(sort?.startsWith('recorded') ?? false);
  let chosenGrid = $state(readChoice(GRID));
  const dense = $derived(chosenGrid ? chosenGrid === 'dense' : isByRecording);

  // The list depends on the person, so it waits for the session.
  const all = $derived(session.user !== null);
  const list = $derived(session.settled ? navigation.keep(`videos ${all} ${path}`, () => untrack(createList)) : null);
  $effect(() => {
    const opened = list;
    return untrack(() => opened?.open());
  });

  let begun: Map<string, number> = $state.raw(new Map());
  $effect(() => {
    // The list is useful without them.
    if (session.settled) begunPositions(all).then((positions) => (begun = positions), () => undefined);
  });

  const offered = $derived(navigation.keep(`video filters ${all}`, () => new FilterValues()));
  $effect(() => (session.settled ? offered.load({ all, mine, tag }) : undefined));

  // Over many years, most months would not fill one line of small pictures.
  const groupByPeriod = $derived(dense && !year ? groupByYear : groupByMonth);
  const periods = $derived(isByRecording ? groupByPeriod(list?.items ?? []) : null);
  /** The most used tags and those of the loaded videos, by their lower case. The chosen one comes last, so that its spelling wins. */
  const tags = $derived.by(() => {
    const names = [...offered.tags, ...(list?.items.flatMap(tagsOf) ?? []), ...(tag ? [tag] : [])];
    return Object.values(Object.fromEntries(names.map((name) => [name.toLowerCase(), name]))).sort((a, b) => a.localeCompare(b));
  });

  function createList(): VideoList {
    return new VideoList(videosQuery(filters), dense ? DENSE_PAGE_VIDEOS : undefined);
  }

  function choose(changes: VideoFilters): void {
    navigation.replace(videosPath({ ...filters, ...changes }));
  }

  function chooseYear(chosen: string | undefined): void {
    choose({ year: chosen, sort: chosen ? (sort ?? 'recorded-oldest') : sort });
  }

  function toggleGrid(): void {
    chosenGrid = dense ? 'cards' : 'dense';
    saveChoice(GRID, chosenGrid);
  }
</script>

<svelte:head><title>{pageTitle(m.shell_videos())}</title></svelte:head>

<div class="section-head">
  <h1>{m.shell_videos()}</h1>
  {#if session.hasAccount && session.mayUpload}
    <button class="chip" type="button" aria-pressed={mine ?? false} onclick={() => choose({ mine: !mine })}>{m.home_mine()}</button>
  {/if}
  {#if tags.length > 0}
    <ChoiceChip label={m.home_tag()} value={tag} choices={[{ label: m.home_any_tag() }, ...tags.map((name) => ({ value: name, label: name }))]} onChoose={(chosen) => choose({ tag: chosen })} />
  {/if}
  {#if !list?.empty}
    <ChoiceChip
      label={m.home_sort()}
      value={sort}
      choices={[
        { label: m.home_sort_newest() },
        ...(site.current.show_views ? [{ value: 'views' as const, label: m.channels_most_watched() }] : []),
        { value: 'oldest', label: m.home_sort_oldest() },
        { value: 'recorded', label: m.home_sort_recorded() },
        { value: 'recorded-oldest', label: m.home_sort_recorded_oldest() },
        { value: 'title', label: m.home_sort_title() },
      ]}
      onChoose={(chosen) => choose({ sort: chosen })}
    />
  {/if}
</div>
{#if !list?.empty || year}
  <div class="views">
    <Years years={offered.years} chosen={year} onChoose={chooseYear} />
    <button class="chip" type="button" aria-pressed={dense} aria-label={m.home_dense()} title={m.home_dense()} onclick={toggleGrid}><Icon icon={Grid3x3} /></button>
  </div>
{/if}

{#snippet cards(videos: Video[], level: 2 | 3)}
  {#each videos as video (video.id)}
    <VideoCard {video} position_ms={begun.get(video.id)} {level} entries={list && !dense ? videoEntries(video, list) : []} />
  {/each}
{/snippet}

{#if list?.empty && year}
  <EmptyState title={m.home_none_in_year({ year })} icon={Calendar} level={2}><a class="button" href={videosPath()}>{m.home_all_videos()}</a></EmptyState>
{:else if list?.empty && tag}
  <EmptyState title={m.home_no_tagged({ tag })} icon={Tag} level={2}><a class="button" href={videosPath()}>{m.home_all_videos()}</a></EmptyState>
{:else if list?.empty}
  <NoVideos />
{:else if periods}
  {#each periods as { name, videos } (name)}
    <section class="section">
      <div class="section-head"><h2>{name}</h2></div>
      <ul class={['grid', { dense }]} data-list={path}>{@render cards(videos, 3)}</ul>
    </section>
  {/each}
  {#if !list || list.loading}<ul class={['grid', { dense }]} aria-busy="true"><SkeletonCards count={24} /></ul>{/if}
{:else}
  <ul class={['grid', { dense }]} data-list={path} aria-busy={!list || list.loading}>
    {@render cards(list?.items ?? [], 2)}
    {#if !list || list.loading}<SkeletonCards count={24} />{/if}
  </ul>
{/if}
{#if list}<LoadMore {list} />{/if}

<style>
  .section-head {
    flex-wrap: wrap;
  }

  .section-head > h1 {
    flex: 1 0 auto;
  }

  .views {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    margin: calc(-1 * var(--space-3)) 0 var(--space-3);
  }

  .section:has(.dense) {
    margin-bottom: var(--space-2);
  }

  .section:has(.dense) .section-head {
    margin-bottom: 0;
  }

  .dense {
    grid-template-columns: repeat(auto-fill, minmax(min(9rem, 30%), 1fr));
    gap: var(--space-2) var(--space-1);
  }

  .dense :global(.card-title) {
    display: block;
    margin-top: var(--space-1);
    padding: 0;
    font-size: var(--text-xs);
    font-weight: 500;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .dense :global(:is(.card > p, .state, .soon > *, .skeleton.meta)),
  .dense :global(.card::before),
  .dense :global(.card-link::after) {
    display: none;
  }
</style>
