<script lang="ts">
  import { ArrowLeft, GraduationCap, Plus, Upload, Video } from 'lucide';
  import type { LaunchInfo } from '../../api/site/lti';
  import FindField from '../../library/collections/FindField.svelte';
  import Icon from '../../components/Icon.svelte';
  import Menu from '../../components/menu/Menu.svelte';
  import { formatPercent } from '../../utilities/format';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { collectionPath, recordPath, uploadPath, type Route } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import { recordingStatus } from '../record/recording-status.svelte';
  import { uploadStatus } from '../../video/file-sender/upload-status.svelte';
  import { announceDone } from '../../site/lti/handover';
  import { course, isRecorderWindow } from './open-course.svelte';

  const { info, page }: { info: LaunchInfo; page: Route['page'] } = $props();

  const home = $derived(collectionPath(info.collection));
  /** New videos of the picker stay out of the course until they are picked. */
  const destination = $derived(info.picker ? undefined : info.collection);
  const q = $derived(navigation.route.page === 'collection' ? (navigation.route.q ?? '') : '');

  /** Only the frame can answer the platform's editor. */
  function closeWindow(): void {
    announceDone();
    window.close();
  }

  function find(words: string): void {
    const path = collectionPath(info.collection, words);
    if (navigation.route.page === 'collection') navigation.replace(path);
    else if (words) navigation.go(path);
  }
</script>

<header>
  {#if info.picker && isRecorderWindow}
    <button class="button primary" type="button" disabled={recordingStatus.label !== null || uploadStatus.sending} onclick={closeWindow}>
      <Icon icon={ArrowLeft} />{m.lti_back_to_picker()}
    </button>
  {:else if info.picker && page !== 'collection'}
    <a class="button primary" href={home}><Icon icon={ArrowLeft} />{m.lti_back_to_picker()}</a>
  {:else}
    <a class="brand" href={home}><Icon icon={GraduationCap} /><span>{course.title}</span></a>
  {/if}
  <div class="tools">
    {#if !info.picker}<FindField label={m.lti_search()} {q} onFind={find} />{/if}
    {#if recordingStatus.label}
      <a class={['button number', { danger: recordingStatus.isLive }]} href={recordPath(destination)}>
        <Icon icon={Video} /><span class="visually-hidden">{m.shell_recording()}</span>{recordingStatus.label}
      </a>
    {/if}
    {#if uploadStatus.sending}
      <a class="button number" href={uploadPath(destination)}>
        <Icon icon={Upload} />{formatPercent(uploadStatus.progress)}<span class="visually-hidden">{m.shell_uploaded()}</span>
      </a>
    {/if}
    {#if info.teaches && !info.picker}
      <Menu
        class="button"
        label={m.lti_add_videos()}
        entries={[
          { label: m.shell_upload_files(), icon: Upload, href: uploadPath(destination) },
          { label: m.shell_record(), icon: Video, href: recordPath(destination) },
        ]}
      >
        <Icon icon={Plus} />{m.lti_add_videos()}
      </Menu>
    {/if}
  </div>
</header>

<style>
  header,
  .tools {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2);
  }

  header {
    min-height: var(--topbar);
    padding: var(--space-2) var(--space-4);
    border-bottom: 1px solid var(--line);
    background: var(--shell);
  }

  .brand {
    flex: 1 1 8rem;
  }

  .brand > :global(.icon) {
    color: var(--accent);
  }

  .brand > span {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .tools {
    flex: 1 1 auto;
    justify-content: end;
  }

  .tools > :global(.search) {
    flex-basis: 9rem;
    width: 9rem;
  }

  @media (min-width: 40rem) {
    header {
      position: var(--sticky);
      z-index: var(--layer-bar);
      top: 0;
      padding-inline: var(--space-6);
    }
  }
</style>
