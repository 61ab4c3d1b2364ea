<!-- Warns that a change takes entries from "Who has watched", and offers the lists. -->
<script lang="ts">
  import { m } from '../../../paraglide/messages';
  import CsvLink from '../CsvLink.svelte';

  interface Props {
    cause: 'person' | 'move' | 'collection';
    /** The affected collections whose lists the person may download. */
    collections: { id: string; title: string }[];
  }
  const { cause, collections }: Props = $props();

  const TEXTS = { person: m.statistics_loss_person, move: m.statistics_loss_move, collection: m.statistics_loss_collection };
</script>

<div class="notice warning">
  <div>
    <strong>{TEXTS[cause]()}</strong>
    {#if collections.length > 0}<p>{m.statistics_loss_hint()}</p>{/if}
    {#each collections as { id, title } (id)}
      <div class="list">{title}<CsvLink path="/api/v1/collections/{encodeURIComponent(id)}/attendance.csv" name={title} /></div>
    {/each}
  </div>
</div>

<style>
  .list {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--space-2);
    overflow-wrap: anywhere;
  }
</style>
