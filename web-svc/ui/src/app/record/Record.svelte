<!-- The page for recording the screen, the camera or both. -->
<script lang="ts">
  import { VideoOff } from 'lucide';
  import { untrack } from 'svelte';
  import BroadcastFigures from '../../library/live/broadcast/BroadcastFigures.svelte';
  import LiveCaptionsSwitch from '../../library/live/broadcast/LiveCaptionsSwitch.svelte';
  import LiveQuestions from '../../library/live/broadcast/LiveQuestions.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import { uploadPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import Gate from '../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import StreamSummary from '../../library/live/streams/StreamSummary.svelte';
  import Destination from '../upload-page/collect/Destination.svelte';
  import { destinations, loadDestination } from '../upload-page/collect/destinations.svelte';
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
    /** The stream on which the person goes live. */
    stream?: string;
    /** True if the person has come to go live. */
    live?: boolean;
  }
  const { collection, stream, live = false }: Props = $props();

  const obstacle = findObstacle();
  /** The session loads again whenever the tab is shown, which must not clear the title. */
  const mayUpload = $derived(session.mayUpload);
  const home = $derived(recorder.collection ? destinations.get(recorder.collection) : undefined);
  const { recording, liveStream } = $derived(recorder);
  const heading = $derived(recorder.isForLive || recording?.isBroadcast ? m.live_go() : m.shell_record());
  const liveId = $derived(recording?.isBroadcast && recording.isRunning ? recording.upload.id : null);
  const offersQuestions = $derived(recorder.isForLive && !liveStream && !recording && session.hasAccount && !home?.allow_comments);
  const activity = $derived(recording?.isBroadcast ? m.live_badge() : m.record_recording());
  const title = $derived(recordingStatus.label ? `${recordingStatus.label} · ${activity}` : heading);
  let streamHasCaptions = $state(false);

  // The video opens after Stop, also if the server was updated meanwhile.
  void import('../watch/Watch.svelte').catch(() => undefined);

  $effect(() => {
    if (!mayUpload) return;
    const [into, on, isLive] = [collection, stream, live];
    untrack(() => {
      recorder.prepare(into, on, isLive);
      if (recorder.isForLive && !recorder.recording && !obstacle) recorder.capture.openCamera();
    });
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
      <a class="button primary" href={uploadPath(collection)}>{m.shell_upload_files()}</a>
    </EmptyState>
  {:else}
    <h1>{heading}</h1>
    {#if home}<Destination collection={home} hasUploads={false} />{/if}
    <div class="record-page">
      <div class="column">
        <Preview capture={recorder.capture} recording={recorder.recording} />
        <RecordButtons />
        {#if offersQuestions}
          <div>
            <label class="check-row">
              <input class="switch" type="checkbox" role="switch" bind:checked={recorder.takesQuestions} />{m.live_take_questions()}
            </label>
            <p class="muted hint">{m.live_take_questions_hint()}</p>
          </div>
        {/if}
        {#if liveId}
          <BroadcastFigures id={liveId} onCaptions={(areOn) => recorder.chooseLiveCaptions(areOn)} />
        {:else if recorder.isForLive && !recording}
          <LiveCaptionsSwitch
            bind:checked={
              () => recorder.liveCaptions ?? (Boolean(liveStream) && streamHasCaptions), (areOn) => recorder.chooseLiveCaptions(areOn)
            }
          />
        {/if}
        <RecordNotices />
      </div>
      <div class="column">
        {#if liveId && session.hasAccount && !recorder.isAllowingQuestions}
          {#key liveId}<LiveQuestions id={liveId} mayShareScreen={recorder.capture.source !== 'camera'} />{/key}
        {/if}
        <div class="column panel">
          <!-- The camera is on already, so the audience is the open question. -->
          {#if !recorder.isForLive}{@render devices()}{/if}
          {#if liveStream}<StreamSummary
              id={liveStream}
              onLoaded={({ live_captions }) => (streamHasCaptions = live_captions)}
            />{:else}<RecordDetails {home} offersCollection={!collection} />{/if}
          {#if recorder.isForLive}{@render devices()}{/if}
        </div>
      </div>
    </div>
  {/if}
</Gate>

{#snippet devices()}
  {#if !recording}<DeviceChoice capture={recorder.capture} disabled={recorder.isStarting} />{/if}
{/snippet}

<style>
  h1 {
    margin-bottom: var(--space-4);
  }

  .hint {
    font-size: var(--text-s);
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
