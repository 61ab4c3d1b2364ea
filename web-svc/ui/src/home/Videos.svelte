<script lang="ts">
  import { untrack } from 'svelte';
  import ChoiceChip from '../cards/ChoiceChip.svelte';
  import LoadMore from '../cards/LoadMore.svelte';
  import SkeletonCards from '../cards/SkeletonCards.svelte';
  import { videoEntries } from '../cards/video-actions';
  import VideoCard from '../cards/VideoCard.svelte';
  import { navigation } from '../lib/navigation.svelte';
  import { videosPath, type VideoFilters } from '../lib/route';
  import { session } from '../lib/session.svelte';
  import { m } from '../paraglide/messages';
  import { pageTitle } from '../site/site.svelte';
  import { begunPositions } from '../watch/resume';
  import NoVideos from './NoVideos.svelte';
  import { VideoList } from './video-list.svelte';

  const { sort, mine }: VideoFilters = $props();

  // The list depends on the person, so it waits for the session.
  const all = $derived(session.user !== null);
  const list = $derived(session.settled ? navigation.keep(`videos ${all} ${videosPath({ sort, mine })}`, () => new VideoList({ all, sort, mine })) : null);
  $effect(() => {
    const opened = list;
    return untrack(() => opened?.open());
  });

  let begun: Map<string, number> = $state.raw(new Map());
  $effect(() => {
    // The list is useful without them.
    if (session.settled) begunPositions(all).then((positions) => (begun = positions), () => undefined);
  });
</script>

<svelte:head><title>{pageTitle(m.shell_videos())}</title></svelte:head>

<div class="section-head">
  <h1>{m.shell_videos()}</h1>
  {#if session.hasAccount && session.mayUpload}
    <button class="chip" type="button" aria-pressed={mine ?? false} onclick={() => navigation.replace(videosPath({ sort, mine: !mine }))}>{m.home_mine()}</button>
  {/if}
  {#if !list?.empty}
    <ChoiceChip
      label={m.home_sort()}
      value={sort}
      choices={[
        { label: m.home_sort_newest() },
        { value: 'oldest', label: m.home_sort_oldest() },
        { value: 'title', label: m.home_sort_title() },
      ]}
      onChoose={(chosen) => navigation.replace(videosPath({ sort: chosen, mine }))}
    />
  {/if}
</div>

{#if list?.empty}
  <NoVideos />
{:else}
  <ul class="grid" aria-busy={!list || list.loading}>
    {#each list?.items ?? [] as video (video.id)}
      <VideoCard {video} position_ms={begun.get(video.id)} level={2} entries={list ? videoEntries(video, list) : []} />
    {/each}
    {#if !list || list.loading}<SkeletonCards count={24} />{/if}
  </ul>
{/if}
{#if list}<LoadMore {list} />{/if}

<style>
  h1 {
    flex: 1;
  }
</style>
