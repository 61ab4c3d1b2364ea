<!-- The next steps for all files that did not arrive. Their rows come first in the list. -->
<script lang="ts">
  import { CircleAlert } from 'lucide';
  import Icon from '../../../components/Icon.svelte';
  import { saveText } from '../../../utilities/save-text';
  import { m } from '../../../paraglide/messages';
  import type { Tally } from '../queue/tally';
  import { uploadQueue as queue } from '../upload-queue.svelte';

  interface Props {
    tally: Tally;
    onBrowse: () => void;
    onBrowseFolder: () => void;
  }
  const { tally, onBrowse, onBrowseFolder }: Props = $props();

  const NAMES_MAX = 3;

  const lacking = $derived([...tally.failed, ...tally.missing]);
  const names = $derived(lacking.slice(0, NAMES_MAX).map(({ name }) => name));

  async function retry(): Promise<void> {
    const { failed } = tally;
    queue.continue(failed.filter((item) => item.stage === 'stopped' && !item.isRefused));
    for (const item of failed) if (item.video?.state === 'failed') await item.retryProcessing();
  }

  function saveNames(): void {
    saveText('missing-files.txt', lacking.map(({ name }) => `${name}\n`).join(''), 'text/plain');
  }
</script>

{#if lacking.length > 0}
  <div class="notice danger">
    <Icon icon={CircleAlert} />
    <div>
      <strong role="status">{m.upload_keep_originals()}</strong>
      <p>{m.upload_lacking_names({ names: names.join(', ') })}{lacking.length > NAMES_MAX ? ', …' : ''}</p>
      {#if tally.missing.length > 0}<p>{m.upload_missing_hint()}</p>{/if}
      <div class="buttons">
        {#if tally.failed.some((item) => !item.isRefused)}
          <button class="button primary" type="button" onclick={() => void retry()}>{m.upload_retry_all()}</button>
        {:else}
          <button class="button primary" type="button" onclick={onBrowse}>{m.upload_choose_missing()}</button>
        {/if}
        {#if tally.missing.length > 1}
          <button class="button" type="button" onclick={onBrowseFolder}>{m.upload_choose_missing_folder()}</button>
        {/if}
        {#if lacking.length > 1}
          <button class="button" type="button" onclick={saveNames}>{m.upload_save_names()}</button>
          <button class="button" type="button" onclick={() => queue.cancel(lacking)}>{m.upload_remove_all()}</button>
        {/if}
      </div>
    </div>
  </div>
{/if}

<style>
  .notice {
    margin-bottom: var(--space-3);
    overflow-wrap: anywhere;
  }

  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
    margin-top: var(--space-3);
  }
</style>
