<!-- Names the editors of a collection whose role does not let them edit. -->
<script lang="ts">
  import type { Collection } from '../../../api/library/collections';
  import { formatList } from '../../../utilities/format';
  import { m } from '../../../paraglide/messages';

  const { collection }: { collection: Collection } = $props();

  const lacking = $derived(collection.editors_without_role);
  const names = $derived([...(lacking?.groups ?? []), ...(lacking?.users ?? [])]);
</script>

{#if names.length > 0}
  <div class="notice warning" role="status"><div>{m.sharing_editors_without_role({ names: formatList(names) })}</div></div>
{/if}

<style>
  .notice {
    margin-top: var(--space-2);
  }
</style>
