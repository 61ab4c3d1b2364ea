<!-- The collections whose videos are deleted soon. Then open assignments and collections that are due, the earliest first. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { listCollections, type Collection, type CollectionQuery, type ListedHandInLink } from '../../api/library/collections';
  import { byDate } from '../../library/assignments/assignment-texts';
  import AssignmentCard from '../../library/assignments/AssignmentCard.svelte';
  import CollectionCard from '../../library/collections/CollectionCard.svelte';
  import NearDeletions from '../../library/collections/ends/NearDeletions.svelte';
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

  let all: Due[] = $state.raw([]);

  onMount(async () => {
    const [toWatch, toHandIn] = await Promise.all([list({ due: true }), list({ hand_ins: true })]);
    const found = [...toWatch.flatMap(dateOf), ...toHandIn.flatMap(assignmentsOf)];
    all = found.sort((a, b) => Date.parse(a.time) - Date.parse(b.time));
  });

  /** The home page is useful without them. An older web service ignores the filter. */
  async function list(filter: CollectionQuery): Promise<Collection[]> {
    const page = await listCollections({ ...filter, archived: false, limit: PAGE_SIZE }).catch(() => null);
    return page?.items ?? [];
  }

  function dateOf(collection: Collection): Due[] {
    return collection.due_at ? [{ time: collection.due_at, collection }] : [];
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
