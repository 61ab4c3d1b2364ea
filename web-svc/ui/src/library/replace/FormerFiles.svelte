<!-- The files that a video had before. Each can be brought back, or deleted permanently. -->
<script lang="ts">
  import { RotateCcw, Trash2 } from 'lucide';
  import { deleteFormerFile, restoreFormerFile, type FormerFile } from '../../api/library/editing';
  import type { Video } from '../../api/video';
  import Dialog from '../../components/Dialog.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatBytes, formatDate } from '../../utilities/format';
  import { tell } from '../../utilities/tell';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    id: string;
    former: FormerFile[];
    /** True while another file is on its way. */
    isBusy: boolean;
    mayDelete: boolean;
    onChange: (video: Video) => void;
  }
  const { id, former, isBusy, mayDelete, onChange }: Props = $props();

  const KEPT_MS = 30 * 24 * 3600 * 1000;

  const changing = new Attempt();
  let doomed: FormerFile | null = $state.raw(null);

  const keptUntil = ({ replaced_at }: FormerFile): string => formatDate(new Date(Date.parse(replaced_at) + KEPT_MS).toISOString());

  async function bringBack(file: FormerFile): Promise<void> {
    await changing.run(async () => {
      const video = await restoreFormerFile(id, file.id);
      onChange(video);
      toaster.show((video.playable ? m.replace_restored : m.replace_restoring)({ name: file.file_name }));
    });
  }

  function deleteDoomed(): void {
    const file = doomed;
    doomed = null;
    if (!file) return;
    void changing.run(async () => {
      onChange(await deleteFormerFile(id, file.id));
      tell(m.replace_told_deleted({ name: file.file_name }));
    });
  }
</script>

{#if former.length > 0}
  <h3>{m.replace_former()}</h3>
  {#if changing.error}<Notice error={changing.error} />{/if}
  <ul>
    {#each former as file (file.id)}
      {const name = $derived(file.file_name)}
      <li>
        <span>
          <strong>{name}</strong>
          <span class="muted">{formatBytes(file.len_bytes)} · {m.replace_kept_until({ date: keptUntil(file) })}</span>
        </span>
        <button
          class="button quiet"
          type="button"
          aria-label="{m.cut_bring_back()}: {name}"
          disabled={isBusy || changing.busy}
          onclick={() => void bringBack(file)}
        >
          <Icon icon={RotateCcw} />{m.cut_bring_back()}
        </button>
        {#if mayDelete}<button
            class="icon-button"
            type="button"
            aria-label={m.replace_delete({ name })}
            disabled={changing.busy}
            onclick={() => (doomed = file)}
          >
            <Icon icon={Trash2} />
          </button>{/if}
      </li>
    {/each}
  </ul>
{/if}

<Dialog title={m.replace_delete_question()} bind:open={() => doomed !== null, () => (doomed = null)}>
  <p>{m.replace_delete_hint({ name: doomed?.file_name ?? '' })}</p>
  {#snippet footer()}
    <button class="button" type="button" data-focus onclick={() => (doomed = null)}>{m.replace_delete_keep()}</button>
    <button class="button danger" type="button" onclick={deleteDoomed}>{m.replace_delete_confirm()}</button>
  {/snippet}
</Dialog>

<style>
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-1);
    padding-block: var(--space-2);
    border-top: 1px solid var(--line);
  }

  li > span {
    display: grid;
    flex: 1 1 14rem;
    min-width: 0;
  }

  li .muted {
    font-size: var(--text-s);
  }

  strong {
    font-weight: 600;
  }
</style>
