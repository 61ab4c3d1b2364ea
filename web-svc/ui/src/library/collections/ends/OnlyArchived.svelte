<!-- Stands in for an empty list of collections. After the end of a year, all of a teacher's are archived. -->
<script lang="ts">
  import { Archive, CopyPlus } from 'lucide';
  import type { Snippet } from 'svelte';
  import { listOwnCollections, type Collection } from '../../../api/library/collections';
  import EmptyState from '../../../components/feedback/EmptyState.svelte';
  import Icon from '../../../components/Icon.svelte';
  import { collectionPath } from '../../../utilities/routing/route';
  import { m } from '../../../paraglide/messages';
  import UseAgain from '../loans/UseAgain.svelte';

  interface Props {
    /** True for administrators, who also find the collections of others. */
    all: boolean;
    /** Shows if none is archived. */
    empty: Snippet;
    onShowAll(): void;
  }
  const { all, empty, onShowAll }: Props = $props();

  const SHOWN_MAX = 10;

  const loading = $derived(listOwnCollections({ archived: true, all }).catch(() => []));
  let copied: Collection | null = $state.raw(null);
</script>

{#await loading then archived}
  {#if archived.length === 0}
    {@render empty()}
  {:else}
    <EmptyState title={m.desk_archived({ count: archived.length })} icon={Archive} level={2}>
      <p>{m.desk_archived_hint()}</p>
      <ul>
        {#each archived.slice(0, SHOWN_MAX) as collection (collection.id)}
          <li>
            <a id="archived-{collection.id}" href={collectionPath(collection.id)}>{collection.title}</a>
            <button class="button" type="button" aria-describedby="archived-{collection.id}" onclick={() => (copied = collection)}>
              <Icon icon={CopyPlus} />{m.loans_copy()}
            </button>
          </li>
        {/each}
      </ul>
      <button class="button quiet" type="button" onclick={onShowAll}>{m.desk_archived_all()}</button>
    </EmptyState>
  {/if}
{/await}

{#if copied}<UseAgain collection={copied} onClose={() => (copied = null)} />{/if}

<style>
  ul {
    display: grid;
    gap: var(--space-2);
    width: min(28rem, 100%);
    margin-block: var(--space-3);
  }

  li {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--space-3);
    text-align: start;
    overflow-wrap: anywhere;
  }

  li .button {
    flex: none;
    margin: 0;
  }
</style>
