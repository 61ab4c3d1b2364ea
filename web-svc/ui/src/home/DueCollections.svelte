<!-- The collections whose videos are deleted soon, and those that are due, the earliest first. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { listCollections, type Collection } from '../api/collections';
  import CollectionCard from '../collections/CollectionCard.svelte';
  import NearDeletions from '../collections/ends/NearDeletions.svelte';
  import { session } from '../lib/session.svelte';
  import { m } from '../paraglide/messages';
  import CardRow from './CardRow.svelte';

  const PAGE_SIZE = 100;

  let collections: Collection[] = $state.raw([]);

  const dueMs = ({ due_at }: Collection): number => Date.parse(due_at ?? '');

  onMount(async () => {
    // The home page is useful without them.
    const page = await listCollections({ due: true, archived: false, limit: PAGE_SIZE }).catch(() => null);
    // An older web service ignores the filter.
    collections = (page?.items ?? []).filter(({ due_at }) => due_at).sort((a, b) => dueMs(a) - dueMs(b));
  });
</script>

{#if session.mayUpload}<NearDeletions />{/if}
{#if collections.length > 0}
  <CardRow title={m.collections_due_title()} count={collections.length}>
    {#each collections as collection (collection.id)}<CollectionCard {collection} level={3} />{/each}
  </CardRow>
{/if}
