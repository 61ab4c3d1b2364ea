<!-- The page for recording the screen, the camera or both. -->
<script lang="ts">
  import { VideoOff } from 'lucide';
  import { untrack } from 'svelte';
  import EmptyState from '../components/EmptyState.svelte';
  import { session } from '../lib/session.svelte';
  import { m } from '../paraglide/messages';
  import Gate from '../shell/Gate.svelte';
  import { pageTitle } from '../site/site.svelte';
  import Destination from '../upload/collect/Destination.svelte';
  import { destinations, loadDestination } from '../upload/collect/destinations.svelte';
  import DeviceChoice from './capture/DeviceChoice.svelte';
  import { findObstacle } from './capture/devices';
  import Preview from './capture/Preview.svelte';
  import RecordButtons from './RecordButtons.svelte';
  import RecordDetails from './RecordDetails.svelte';
  import { recorder } from './recorder.svelte';
  import { recordingStatus } from './recording-status.svelte';
  import RecordNotices from './RecordNotices.svelte';

  interface Props {
    /** The collection into which a new recording goes. */
    collection?: string;
  }
  const { collection }: Props = $props();

  const obstacle = findObstacle();
  /** The session loads again whenever the tab is shown, which must not clear the title. */
  const mayUpload = $derived(session.mayUpload);
  const home = $derived(recorder.collection ? destinations.get(recorder.collection) : undefined);
  const title = $derived(recordingStatus.label ? `${recordingStatus.label} · ${m.record_recording()}` : m.shell_record());

  // The video opens after Stop, also if the server was updated meanwhile.
  void import('../watch/Watch.svelte').catch(() => undefined);

  $effect(() => {
    if (!mayUpload) return;
    const into = collection;
    untrack(() => recorder.prepare(into));
    // If the collection is gone, the server says so at the start.
    if (into) void loadDestination(into).catch(() => undefined);
  });

  $effect(() => () => recorder.leave());
</script>

<svelte:head><title>{pageTitle(title)}</title></svelte:head>

<!-- A recording needs its buttons even after the session has ended. -->
<Gate allowed={mayUpload || recorder.recording !== null}>
  {#if obstacle}
    <EmptyState title={obstacle.what} icon={VideoOff}>
      <p>{obstacle.todo}</p>
      <a class="button primary" href="/upload">{m.shell_upload_files()}</a>
    </EmptyState>
  {:else}
    <h1>{m.shell_record()}</h1>
    {#if home}<Destination collection={home} hasUploads={false} />{/if}
    <div class="record-page">
      <div class="column">
        <Preview capture={recorder.capture} recording={recorder.recording} />
        <RecordButtons />
        <RecordNotices />
      </div>
      <div class="column panel">
        {#if !recorder.recording}<DeviceChoice capture={recorder.capture} disabled={recorder.isStarting} />{/if}
        <RecordDetails {home} />
      </div>
    </div>
  {/if}
</Gate>

<style>
  h1 {
    margin-bottom: var(--space-4);
  }

  .record-page,
  .column {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
    align-items: start;
    gap: var(--space-4);
  }

  @container sheet (min-width: 52rem) {
    .record-page {
      grid-template-columns: minmax(0, 1fr) 24rem;
      gap: var(--space-6);
    }
  }
</style>
