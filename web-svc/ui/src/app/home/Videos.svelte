<script lang="ts">
  import { Tag } from 'lucide';
  import { untrack } from 'svelte';
  import { tagsOf, type Video } from '../../api/video';
  import ChoiceChip from '../../components/fields/ChoiceChip.svelte';
  import LoadMore from '../../video/lists/LoadMore.svelte';
  import SkeletonCards from '../../video/cards/SkeletonCards.svelte';
  import { videoEntries } from '../../library/actions/video-actions';
  import VideoCard from '../../video/cards/VideoCard.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import { navigation } from '../../lib/routing/navigation.svelte';
  import { videosPath, type VideoFilters } from '../../lib/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { pageTitle } from '../../components/branding/site.svelte';
  import { begunPositions } from '../../video/details/resume';
  import NoVideos from './NoVideos.svelte';
  import { VideoList } from '../../video/lists/video-list.svelte';
  import { groupByMonth } from './video-months';

  const { sort, mine, tag }: VideoFilters = $props();

  // The list depends on the person, so it waits for the session.
  const all = $derived(session.user !== null);
  const list = $derived(session.settled ? navigation.keep(`videos ${all} ${videosPath({ sort, mine, tag })}`, () => new VideoList({ all, sort, mine, tag })) : null);
  $effect(() => {
    const opened = list;
    return untrack(() => opened?.open());
  });

  let begun: Map<string, number> = $state.raw(new Map());
  $effect(() => {
    // The list is useful without them.
    if (session.settled) begunPositions(all).then((positions) => (begun = positions), () => undefined);
  });

  const months = $derived(sort?.startsWith('recorded') ? groupByMonth(list?.items ?? []) : null);
  /** The tags of the videos that have loaded, by their lower case. The chosen one comes last, so that its spelling wins. */
  const tags = $derived.by(() => {
    const names = [...(list?.items.flatMap(tagsOf) ?? []), ...(tag ? [tag] : [])];
    return Object.values(Object.fromEntries(names.map((name) => [name.toLowerCase(), name]))).sort((a, b) => a.localeCompare(b));
  });

  function choose(changes: VideoFilters): void {
    navigation.replace(videosPath({ sort, mine, tag, ...changes }));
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
        { value: 'oldest', label: m.home_sort_oldest() },
        { value: 'recorded', label: m.home_sort_recorded() },
        { value: 'recorded-oldest', label: m.home_sort_recorded_oldest() },
        { value: 'title', label: m.home_sort_title() },
      ]}
      onChoose={(chosen) => choose({ sort: chosen })}
    />
  {/if}
</div>

{#snippet cards(videos: Video[], level: 2 | 3)}
  {#each videos as video (video.id)}
    <VideoCard {video} position_ms={begun.get(video.id)} {level} entries={list ? videoEntries(video, list) : []} />
  {/each}
{/snippet}

{#if list?.empty && tag}
  <EmptyState title={m.home_no_tagged({ tag })} icon={Tag} level={2}><a class="button" href={videosPath()}>{m.home_all_videos()}</a></EmptyState>
{:else if list?.empty}
  <NoVideos />
{:else if months}
  {#each months as { month, videos } (month)}
    <section class="section">
      <div class="section-head"><h2>{month}</h2></div>
      <ul class="grid">{@render cards(videos, 3)}</ul>
    </section>
  {/each}
  {#if !list || list.loading}<ul class="grid" aria-busy="true"><SkeletonCards count={24} /></ul>{/if}
{:else}
  <ul class="grid" aria-busy={!list || list.loading}>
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
</style>
