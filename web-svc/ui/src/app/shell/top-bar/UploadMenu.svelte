<!-- The Upload button of the top bar with its menu, and the sign of a running recording. -->
<script lang="ts">
  import { ChevronDown, Radio, Upload, Video } from 'lucide';
  import Icon from '../../../components/Icon.svelte';
  import Menu from '../../../components/menu/Menu.svelte';
  import { formatPercent } from '../../../utilities/format';
  import { navigation } from '../../../utilities/routing/navigation.svelte';
  import { session } from '../../../api/session.svelte';
  import { m } from '../../../paraglide/messages';
  import { recordingStatus } from '../../record/recording-status.svelte';
  import { uploadStatus } from '../../../video/file-sender/upload-status.svelte';
</script>

{#if recordingStatus.label}
  <a class={['button number', { danger: recordingStatus.isLive }]} href="/record">
    <Icon icon={Video} /><span class="visually-hidden">{m.shell_recording()}</span>
    {recordingStatus.label}
  </a>
{/if}
{#if session.mayUpload}
  <div class="upload">
    <a class="button primary" href="/upload" aria-current={navigation.route.page === 'upload' ? 'page' : undefined}>
      <Icon icon={Upload} />
      {#if uploadStatus.sending}
        <span class="number">{formatPercent(uploadStatus.progress)}</span>
        <span class="visually-hidden">{m.shell_uploaded()}</span>
      {:else}
        {m.shell_upload()}
      {/if}
    </a>
    <Menu
      class="button primary"
      label={m.shell_add_video()}
      entries={[
        { label: m.shell_upload_files(), icon: Upload, href: '/upload' },
        { label: m.shell_record(), icon: Video, href: '/record' },
        { label: m.live_go(), icon: Radio, href: '/record?live=1' },
      ]}
    >
      <Icon icon={ChevronDown} />
    </Menu>
  </div>
{/if}

<style>
  .upload {
    gap: 1px;
  }

  .upload > a {
    border-radius: var(--radius-m) 0 0 var(--radius-m);
  }

  .upload > :global(button) {
    padding: 0 0.5rem;
    border-radius: 0 var(--radius-m) var(--radius-m) 0;
  }
</style>
