<!-- Warns editors on their home page before the videos of a collection are deleted. -->
<script lang="ts">
  import { CalendarX } from 'lucide';
  import { onMount } from 'svelte';
  import { listOwnCollections, type Collection } from '../../../api/library/collections';
  import Icon from '../../../components/Icon.svelte';
  import { collectionPath } from '../../../utilities/routing/route';
  import { m } from '../../../paraglide/messages';
  import { describeDeletion, isDeletionNear } from './deletion';

  let collections: Collection[] = $state.raw([]);

  onMount(async () => {
    // The page of the collection warns, too.
    const own = await listOwnCollections({ mine: true }).catch(() => []);
    collections = own.filter((one) => isDeletionNear(one)).sort((a, b) => Date.parse(a.delete_on ?? '') - Date.parse(b.delete_on ?? ''));
  });
</script>

{#if collections.length > 0}
  <div class="notice warning">
    <Icon icon={CalendarX} />
    <div>
      <strong>{m.ends_deletion_near({ count: collections.length })}</strong>
      <ul>
        {#each collections as collection (collection.id)}
          <li><a href={collectionPath(collection.id)}>{collection.title}</a> · {describeDeletion(collection)}</li>
        {/each}
      </ul>
    </div>
  </div>
{/if}

<style>
  .notice {
    margin-bottom: var(--space-6);
    overflow-wrap: anywhere;
  }

  li {
    margin-top: var(--space-1);
  }

  a {
    text-decoration: underline;
  }
</style>
