<!-- Leads from one hand-in of an assignment to the next. -->
<script lang="ts">
  import { ChevronLeft, ChevronRight } from 'lucide';
  import { listHandIns } from '../../api/library/collections';
  import type { Video } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import { deskPath, watchPath } from '../../lib/routing/route';
  import { m } from '../../paraglide/messages';
  import { LatestAnswer } from './latest-answer.svelte';

  const { video }: { video: Video } = $props();

  const collection = $derived(video.collection ?? undefined);
  const link = $derived(video.hand_in?.link);
  // The page is complete without it, so an error shows nothing.
  const answer = new LatestAnswer<Video[]>(async () => (collection && link ? listHandIns(collection, link) : []));

  const all = $derived(answer.value ?? []);
  const index = $derived(all.findIndex(({ id }) => id === video.id));
  const previous = $derived(all[index - 1]);
  const next = $derived(all[index + 1]);
</script>

{#if collection && index >= 0}
  <nav aria-label={m.desk_hand_ins()}>
    <span class="number">{m.desk_step({ number: index + 1, total: all.length })}</span>
    {#if previous}
      <a class="button" href={watchPath(previous.id, undefined, undefined, collection)}><Icon icon={ChevronLeft} />{m.desk_previous()}</a>
    {/if}
    {#if next}
      <a class="button" href={watchPath(next.id, undefined, undefined, collection)}>{m.desk_next()}<Icon icon={ChevronRight} /></a>
    {/if}
    <a href={deskPath(collection, 'assignments')}>{m.desk_to_assignment()}</a>
  </nav>
{/if}

<style>
  nav {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2) var(--space-3);
    margin-top: var(--space-3);
  }
</style>
