<!-- Says that a collection is archived, or that its videos will be deleted. -->
<script lang="ts">
  import { Archive, CalendarX } from 'lucide';
  import type { Collection } from '../../../api/library/collections';
  import Icon from '../../../components/Icon.svelte';
  import { m } from '../../../paraglide/messages';
  import { describeDeletion, isDeletionNear } from './deletion';

  interface Props {
    collection: Collection;
    onBringBack(): void;
    onChangeDeletion(): void;
  }
  const { collection, onBringBack, onChangeDeletion }: Props = $props();
  const { archived, can_manage, can_own, delete_on, deletion_waits } = $derived(collection);
</script>

{#if can_manage && delete_on}
  <div class={['notice', { warning: isDeletionNear(collection) }]}>
    <Icon icon={CalendarX} />
    <div>
      <strong>{describeDeletion(collection)}</strong>
      <p>{deletion_waits ? m.ends_deletion_waits_hint() : m.ends_deletion_short()} {can_own ? '' : m.ends_deletion_owner()}</p>
    </div>
    {#if can_own}
      <button class="button" type="button" onclick={onChangeDeletion}>
        {deletion_waits ? m.ends_deletion_decide() : m.sharing_change()}
      </button>
    {/if}
  </div>
{/if}
{#if archived}
  <div class="notice">
    <Icon icon={Archive} />
    <div>
      <strong>{m.ends_archived_title()}</strong>
      <p>{can_manage ? m.ends_archived_hint() : m.ends_archived_viewer()}</p>
    </div>
    {#if can_manage}<button class="button" type="button" onclick={onBringBack}>{m.ends_bring_back()}</button>{/if}
  </div>
{/if}

<style>
  .notice {
    margin-bottom: var(--space-5);
  }
</style>
