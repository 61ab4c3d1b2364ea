<script lang="ts">
  import { AUDIENCES } from '../../api/library/audiences';
  import type { Collection } from '../../api/library/collections';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import { whoCanWatch } from './who-can-watch';

  interface Props {
    /** A collection that the person manages. */
    collection: Collection;
  }
  const { collection }: Props = $props();
</script>

<p class="muted">
  <Icon icon={AUDIENCES[collection.visibility].icon} small />
  {m.collections_audience({ who: whoCanWatch(collection) })}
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
