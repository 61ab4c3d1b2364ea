<!-- The collections whose videos are deleted soon. Then open assignments and collections that are due, the earliest first. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { listAll, listCollections, type Collection, type CollectionQuery, type ListedHandInLink } from '../../api/library/collections';
  import { byDate } from '../../library/assignments/assignment-texts';
  import AssignmentCard from '../../library/assignments/AssignmentCard.svelte';
  import CollectionCard from '../../library/collections/CollectionCard.svelte';
  import NearDeletions from '../../library/collections/ends/NearDeletions.svelte';
  import { followReports } from '../../library/statistics/progress/follow-reports';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import CardRow from '../../video/cards/CardRow.svelte';

  interface Due {
    time: string;
    collection: Collection;
    assignment?: ListedHandInLink;
  }

  const PAGE_SIZE = 100;
  /** A collection that is planned for a year must leave room for the others. */
  const ASSIGNMENTS_EACH_MAX = 10;

  let toWatch = $state.raw<Collection[] | null>(null);
  let toHandIn = $state.raw<Collection[] | null>(null);
  const all = $derived.by(() => {
    if (!toWatch || !toHandIn) return [];
    const found = [...toWatch.flatMap(dateOf), ...toHandIn.flatMap(assignmentsOf)];
    return found.sort((a, b) => Date.parse(a.time) - Date.parse(b.time));
  });

  onMount(() => {
    void list({ hand_ins: true }).then((found) => (toHandIn = found ?? []));
    return followReports(async (signal) => {
      if (toWatch?.every((collection) => !collection.completion)) return;
      const found = await list({ due: true, completion: true });
      if (!signal.aborted) toWatch = found ?? toWatch ?? [];
    });
  });

  /** The home page is useful without them. An older web service ignores the filter. */
  function list(filter: CollectionQuery): Promise<Collection[] | null> {
    return listAll((cursor) => listCollections({ ...filter, cursor, archived: false, limit: PAGE_SIZE })).catch(() => null);
  }

  function dateOf(collection: Collection): Due[] {
    const isDone = collection.completion?.finished_all && !collection.can_manage;
    return collection.due_at && !isDone ? [{ time: collection.due_at, collection }] : [];
  }

  function assignmentsOf(collection: Collection): Due[] {
    if (collection.can_manage) return [];
    const open = (collection.listed_hand_in_links ?? []).filter((assignment) => !assignment.has_own_hand_in);
    const next = open.sort(byDate).slice(0, ASSIGNMENTS_EACH_MAX);
    return next.map((assignment) => ({ time: assignment.expires_at, collection, assignment }));
  }
</script>

{#if session.mayUpload}<NearDeletions />{/if}
{#if all.length > 0}
  <CardRow title={m.collections_due_title()} count={all.length}>
    {#each all as { collection, assignment } (assignment?.path ?? collection.id)}
      {#if assignment}<AssignmentCard {assignment} {collection} />{:else}<CollectionCard {collection} level={3} />{/if}
    {/each}
  </CardRow>
{/if}
