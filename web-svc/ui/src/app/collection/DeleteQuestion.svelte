<!-- Names everything that is lost with a collection, and deletes it. -->
<script lang="ts">
  import { deleteCollection, type Collection } from '../../api/library/collections';
  import Dialog from '../../components/Dialog.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatNumber } from '../../utilities/format';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import AttendanceLoss from '../../library/statistics/attendance/AttendanceLoss.svelte';
  import { pins } from '../../library/collections/pins.svelte';

  const { collection, onClose }: { collection: Collection; onClose(): void } = $props();

  const deleting = new Attempt();
  let open = $state(true);

  const { id, title, comment_count } = $derived(collection);

  $effect(() => {
    if (!open) onClose();
  });

  async function remove(): Promise<void> {
    await deleteCollection(collection);
    void pins.load();
    toaster.show(m.collections_deleted({ title }));
    navigation.replace('/collections');
  }
</script>

<Dialog title={m.collections_delete_title({ title })} bind:open>
  <p>{m.collections_delete_hint()}</p>
  {#if comment_count}
    <p><strong>{m.desk_delete_comments({ count: comment_count, number: formatNumber(comment_count) })}</strong></p>
  {:else if comment_count === undefined}
    <!-- An older web service does not count them. -->
    <p><strong>{m.desk_delete_all_comments()}</strong></p>
  {/if}
  {#if collection.takes_attendance}<AttendanceLoss cause="collection" collections={[{ id, title }]} />{/if}
  {#if deleting.error}<Notice error={deleting.error} />{/if}
  {#snippet footer()}
    <button class="button" type="button" data-focus onclick={() => (open = false)}>{m.home_keep()}</button>
    <button class="button danger" type="button" disabled={deleting.busy} onclick={() => void deleting.run(remove)}>
      {m.collections_delete()}
    </button>
  {/snippet}
</Dialog>
