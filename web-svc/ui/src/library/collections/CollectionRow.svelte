<script lang="ts">
  import { onMount } from 'svelte';
  import { listCollections, type Collection } from '../../api/library/collections';
  import CardRow from '../../video/cards/CardRow.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import CollectionCard from './CollectionCard.svelte';

  /** Enough for the longest row. */
  const SHOWN_MAX = 12;

  let collections: Collection[] = $state.raw([]);

  onMount(async () => {
    // The home page is useful without them.
    const page = await listCollections({ all: session.isAdmin, archived: false, completion: true, limit: SHOWN_MAX }).catch(() => null);
    collections = page?.items ?? [];
  });
</script>

{#if collections.length > 0}
  <CardRow title={m.collections_title()} count={collections.length}>
    {#each collections as collection (collection.id)}<CollectionCard {collection} level={3} />{/each}
  </CardRow>
{/if}
