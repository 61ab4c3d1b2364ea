<script lang="ts">
  import { Download } from 'lucide';
  import type { Video } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import { launch } from '../../utilities/routing/launch';
  import DownloadDialog from './DownloadDialog.svelte';

  interface Props {
    /** A video, or a collection for its ZIP file. */
    source: Partial<Pick<Video, 'download' | 'download_choices' | 'files'>>;
    renew?: () => Promise<unknown>;
  }
  const { source, renew }: Props = $props();

  let isOpen = $state(false);

  // The grant in a manager's `download` leads to the original, so it should not end up in a browser's list of downloads.
  const address = $derived(source.download && source.files && !launch.token ? source.files.original : source.download);
</script>

{#if address}
  <button class="button" type="button" onclick={() => (isOpen = true)}>
    <Icon icon={Download} />{source.download_choices ? m.watch_download() : m.guest_download_all()}
  </button>
  {#if isOpen}<DownloadDialog {address} choices={source.download_choices} {renew} onClose={() => (isOpen = false)} />{/if}
{/if}
