<script lang="ts">
  import { Copy, Gauge } from 'lucide';
  import { deleteVideo, restoreVideo } from '../../api/client';
  import { explain } from '../../api/problem';
  import { session } from '../../api/session.svelte';
  import Icon from '../../components/Icon.svelte';
  import { watchPath } from '../../utilities/routing/route';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import type { UploadItem } from './upload-item.svelte';
  import { uploadQueue as queue } from './upload-queue.svelte';

  const { item }: { item: UploadItem } = $props();

  async function deleteCopy(copy: UploadItem, id: string): Promise<void> {
    try {
      await deleteVideo(id);
      queue.clear([copy]);
      toaster.show(m.collect_copy_deleted(), () => restoreVideo(id));
    } catch (error) {
      toaster.show(explain(error).what);
    }
  }
</script>

{#if item.wasThere}
  <p class="note">
    <Icon icon={Copy} small />
    <span>{m.upload_was_there({ name: item.name })}</span>
    {#if item.file}<button class="link-button" type="button" onclick={() => queue.sendAnyway(item)}>{m.upload_anyway()}</button>{/if}
  </p>
{/if}
{#if item.duplicateOf && item.id}
  {const id = $derived(item.id)}
  <p class="note">
    <Icon icon={Copy} small />
    <span>{m.collect_duplicate()}</span>
    <a href={watchPath(item.duplicateOf)}>{m.collect_duplicate_show()}</a>
    <button class="link-button" type="button" onclick={() => void deleteCopy(item, id)}>{m.collect_duplicate_delete()}</button>
  </p>
{/if}
{#if item.hasMetProxyLimit && session.isAdmin}
  <p class="note">
    <Icon icon={Gauge} small />
    <span>{m.upload_proxy_slows()}</span>
  </p>
{/if}

<style>
  .note {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 0.375rem;
    color: var(--warning);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }

  /* A long text stays beside its icon. */
  span {
    max-width: calc(100% - 1.5rem);
  }

  /* Above the title, which makes the whole row clickable. */
  a,
  button {
    position: relative;
    min-height: 1.5rem;
    margin-right: var(--space-2);
    font: inherit;
    line-height: 1.5rem;
  }
</style>
