<!-- Names the sender of a hand-in, and leads to the previous and the next one of its assignment. -->
<script lang="ts">
  import { ChevronLeft, ChevronRight } from 'lucide';
  import { listHandIns } from '../../api/library/collections';
  import type { Video } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import { deskPath, watchPath } from '../../utilities/routing/route';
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
  const sender = $derived.by(() => {
    const name = video.hand_in?.from;
    if (!name) return m.collections_handed_in();
    return video.hand_in?.was_signed_in ? m.collections_handed_in_by({ name }) : m.collections_handed_in_typed({ name });
  });
</script>

<div>
  <h2>{sender}</h2>
  {#if video.hand_in?.assignment}<p class="muted">{video.hand_in.assignment}</p>{/if}
  {#if collection && index >= 0}
    <nav aria-label={m.desk_hand_ins()}>
      <p>
        <span class="number">{m.desk_step({ number: index + 1, total: all.length })}</span>
        <a href={deskPath(collection, 'assignments')}>{m.desk_to_assignment()}</a>
      </p>
      {#if previous}
        <a class="button" href={watchPath(previous.id, undefined, undefined, collection)}><Icon icon={ChevronLeft} />{m.desk_previous()}</a>
      {/if}
      {#if next}
        <a class="button" href={watchPath(next.id, undefined, undefined, collection)}>{m.desk_next()}<Icon icon={ChevronRight} /></a>
      {/if}
    </nav>
  {/if}
</div>

<style>
  div {
    padding: var(--space-3) var(--space-4) 0;
    overflow-wrap: anywhere;
  }

  h2 {
    font-size: var(--text-l);
  }

  nav p {
    display: flex;
    flex-basis: 100%;
    justify-content: space-between;
    gap: var(--space-3);
  }

  .button {
    flex: 1;
  }

  nav {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2) var(--space-3);
    margin-top: var(--space-1);
  }
</style>
