<!-- The buttons that start, pause, stop and discard a recording. -->
<script lang="ts">
  import { Circle, Download, Monitor, Pause, Play, Radio, Square, Trash2, Video } from 'lucide';
  import EndQuestion from '../../library/live/broadcast/EndQuestion.svelte';
  import Dialog from '../../components/Dialog.svelte';
  import Icon from '../../components/Icon.svelte';
  import { launch } from '../../utilities/routing/launch';
  import { m } from '../../paraglide/messages';
  import { recorder } from './recorder.svelte';

  const { capture } = recorder;
  const { recording } = $derived(recorder);

  let isAsking = $state(false);
  let isEnding = $state(false);
  let mainButton: HTMLElement | undefined = $state();

  /** One button leads through all steps, so that it keeps the focus. */
  const main = $derived.by(() => {
    if (recording?.isRunning && recording.isBroadcast) return { icon: Square, label: m.live_end(), run: () => (isEnding = true) };
    if (recording?.isRunning) return { icon: Square, label: m.record_stop(), run: () => recording.stop() };
    if (recording?.stage === 'refused') return { icon: Download, label: m.record_save_file(), run: () => void recording.saveFile() };
    if (recording) return { icon: Square, label: recording.isBroadcast ? m.live_end() : m.record_stop(), run: null };
    if (recorder.isForLive && (capture.stream || capture.isOpening))
      return { icon: Radio, label: m.live_go(), run: recorder.isStarting || !capture.stream ? null : goLive };
    if (capture.stream)
      return { icon: Circle, label: m.record_start(), run: recorder.isStarting ? null : () => void recorder.start('recording') };
    const run = capture.isOpening ? null : () => void capture.open();
    return capture.source === 'camera'
      ? { icon: Video, label: m.record_open_camera(), run }
      : { icon: Monitor, label: m.record_open_screen(), run };
  });

  function goLive(): void {
    void recorder.start('broadcast');
    mainButton?.focus();
  }

  function shareOther(): void {
    capture.release('screen');
    void capture.open();
    mainButton?.focus();
  }

  function discard(): void {
    isAsking = false;
    if (recording?.stage === 'refused') recording.close();
    else recording?.discard();
  }
</script>

<div class="buttons">
  <button bind:this={mainButton} class="button primary" type="button" aria-disabled={!main.run} onclick={() => main.run?.()}>
    <Icon icon={main.icon} />{main.label}
  </button>
  {#if capture.stream && !recording && !recorder.isForLive && !launch.token}
    <button class="button" type="button" aria-disabled={recorder.isStarting} onclick={goLive}><Icon icon={Radio} />{m.live_go()}</button>
  {/if}
  {#if recording?.isRunning && !recording.isBroadcast}
    {const isPaused = $derived(recording.stage === 'paused')}
    <button class="button" type="button" onclick={() => (isPaused ? recording.resume() : recording.pause())}>
      <Icon icon={isPaused ? Play : Pause} />{isPaused ? m.record_resume() : m.record_pause()}
    </button>
  {:else if capture.stream && !recording && capture.source !== 'camera' && !recorder.isStarting}
    <button class="button" type="button" onclick={shareOther}>{m.record_other_screen()}</button>
  {/if}
  {#if recording && (recording.isBroadcast ? recording.stage === 'refused' : recording.stage !== 'discarding')}
    <button class="button quiet" type="button" onclick={() => (isAsking = true)}>
      {#if recording.stage === 'refused'}{m.shell_close()}{:else}<Icon icon={Trash2} />{m.record_discard()}{/if}
    </button>
  {/if}
</div>

{#if recording?.isBroadcast && recording.isRunning}<EndQuestion bind:open={isEnding} onEnd={() => recording.stop()} />{/if}
{#if recording}
  {const isRefused = $derived(recording.stage === 'refused')}
  <Dialog title={isRefused ? m.record_close_question() : m.record_discard_question()} bind:open={isAsking}>
    <p>{isRefused ? m.record_close_hint() : m.record_discard_hint()}</p>
    {#snippet footer()}
      <button class="button" type="button" data-focus onclick={() => (isAsking = false)}>{m.record_keep()}</button>
      <button class="button danger" type="button" onclick={discard}>{isRefused ? m.record_close() : m.record_discard_confirm()}</button>
    {/snippet}
  </Dialog>
{/if}

<style>
  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
  }

  .quiet {
    margin-left: auto;
  }

  [aria-disabled='true'] {
    opacity: 0.6;
    cursor: default;
  }
</style>
