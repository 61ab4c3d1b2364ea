<script lang="ts">
  import { Upload } from 'lucide';
  import Icon from '../../components/Icon.svelte';
  import { loadOrExplain } from '../../utilities/load-code';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { uploadPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import { takeDropped } from '../../video/file-sender/dropped-files';
  import { uploadStatus } from '../../video/file-sender/upload-status.svelte';

  /** Browsers repeat `dragover` more often than this. They do not report every end of a drag. */
  const OVER_MS = 700;
  let isOver = $state(false);
  let timer: ReturnType<typeof setTimeout> | undefined;

  /** Marks drags that begin on the page itself, because browsers offer its pictures as files. */
  const OWN_TYPE = 'text/x-tritontube';

  /** File fields accept dropped files themselves. */
  function isUpload({ target, dataTransfer }: DragEvent): boolean {
    const isField = target instanceof HTMLInputElement && target.type === 'file';
    const types = dataTransfer?.types ?? [];
    return !isField && types.includes('Files') && !types.includes(OWN_TYPE);
  }

  function hover(event: DragEvent): void {
    if (!isUpload(event)) return;
    // Otherwise, the browser leaves the page to show the file.
    event.preventDefault();
    clearTimeout(timer);
    timer = setTimeout(() => (isOver = false), OVER_MS);
    isOver = true;
  }

  async function drop(event: DragEvent): Promise<void> {
    clearTimeout(timer);
    isOver = false;
    if (!isUpload(event) || event.defaultPrevented) return;
    event.preventDefault();
    const readFiles = takeDropped(event.dataTransfer);
    const { route } = navigation;
    const collection = route.page === 'upload' || route.page === 'record' ? route.collection : uploadStatus.destination?.id;
    const code = await loadOrExplain(() => import('../upload-page/upload-queue.svelte'));
    if (!code) return;
    navigation.go(uploadPath(collection));
    await code.uploadQueue.add(readFiles(), collection);
  }
</script>

<svelte:window ondragstart={(event) => event.dataTransfer?.setData(OWN_TYPE, 'own')} ondragover={hover} ondrop={drop} />

{#if isOver}
  <div class="cover">
    <div>
      <Icon icon={Upload} size_px={48} />
      <strong>{m.shell_drop()}</strong>
      <span class="muted">{uploadStatus.destination ? m.shell_drop_into({ title: uploadStatus.destination.title }) : m.shell_drop_hint()}</span>
    </div>
  </div>
{/if}

<style>
  .cover {
    position: fixed;
    z-index: var(--layer-dialog);
    inset: 0;
    display: grid;
    padding: var(--space-4);
    background: color-mix(in srgb, var(--surface) 82%, transparent);
    backdrop-filter: blur(6px);
    pointer-events: none;
  }

  .cover > div {
    display: grid;
    place-content: center;
    justify-items: center;
    gap: var(--space-1);
    border: 2px dashed var(--accent);
    border-radius: var(--radius-l);
  }

  .cover :global(.icon) {
    margin-bottom: var(--space-3);
    color: var(--accent);
    stroke-width: 1.25;
  }

  strong {
    font-size: var(--text-2xl);
  }
</style>
