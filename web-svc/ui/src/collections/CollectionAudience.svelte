<script lang="ts">
  import { AUDIENCES } from '../api/audiences';
  import type { Collection } from '../api/collections';
  import { linkRequests } from '../api/share-urls';
  import Icon from '../components/Icon.svelte';
  import { m } from '../paraglide/messages';
  import { whoCanWatchCollection } from '../sharing/who-can-watch';

  interface Props {
    /** A collection that the person manages. */
    collection: Collection;
    /** True while somebody may be changing its guest links. */
    isChanging?: boolean;
  }
  const { collection, isChanging = false }: Props = $props();

  const id = $derived(collection.id);
  /** The id of the collection, if it has a guest link that works. */
  let linked: string | null = $state(null);

  $effect(() => {
    // Without an answer, the line names the other people.
    if (!isChanging) findLinks(id).catch(() => undefined);
  });

  async function findLinks(asked: string): Promise<void> {
    const { items } = await linkRequests('collections', asked).list();
    const works = items.some(({ expires_at }) => !expires_at || Date.parse(expires_at) > Date.now());
    if (asked === id) linked = works ? asked : null;
  }
</script>

<p class="muted">
  <Icon icon={AUDIENCES[collection.visibility].icon} small />
  {m.collections_audience({ who: whoCanWatchCollection(collection, linked === id) })}
</p>

<style>
  p {
    display: flex;
    gap: 0.375rem;
  }

  p :global(.icon) {
    margin-top: 0.125rem;
  }
</style>
