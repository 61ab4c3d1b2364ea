<!-- The editor: the preview with the transcript beside it, the tools and the timeline. -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { getWaveform, type Uncut, type Waveform } from '../../api/library/editing';
  import type { Video } from '../../api/video';
  import { Attempt } from '../../api/attempt.svelte';
  import { singleKeys } from '../../utilities/keyboard/single-keys.svelte';
  import { m } from '../../paraglide/messages';
  import type { WatchedVideo } from '../../video/details/watched-video.svelte';
  import KeyList from './KeyList.svelte';
  import { commandFor } from './keys';
  import { Editing } from './model/editing.svelte';
  import Panel from './panel/Panel.svelte';
  import Saving from './Saving.svelte';
  import Screen from './Screen.svelte';
  import SilenceOffer from './SilenceOffer.svelte';
  import Timeline from './timeline/Timeline.svelte';
  import Tools from './Tools.svelte';

  interface Props {
    video: Video;
    watched: WatchedVideo;
    uncut: Uncut;
  }
  const { video, watched, uncut }: Props = $props();

  const editing = untrack(() => new Editing(uncut, video.cuts?.keep));
  const closing = new AbortController();
  const listening = new Attempt();
  let pieces: Waveform[] = $state.raw([]);

  onMount(() => {
    void listening.run(loadWaveform);
    return () => closing.abort();
  });

  $effect(() => {
    const { frame } = editing.preview;
    untrack(() => editing.view.reveal(frame));
  });

  async function loadWaveform(): Promise<void> {
    while (pieces.length < uncut.waveform_pieces) {
      const piece = await getWaveform(video.id, pieces.length, closing.signal);
      pieces = [...pieces, piece];
    }
  }

  function onKeyDown(event: KeyboardEvent): void {
    const command = commandFor(event);
    if (!command || !singleKeys.allow(event) || event.defaultPrevented || document.querySelector('dialog[open]')) return;
    const typed = 'input:not([type=checkbox]), select, textarea, [role=menu]';
    const own = event.key === ' ' ? `${typed}, input, button, summary` : typed;
    if (event.target instanceof Element && event.target.closest(own)) return;
    event.preventDefault();
    command(editing);
  }
</script>

<svelte:window onkeydown={onKeyDown} />

<div class="editor">
  <Saving {video} {watched} {editing} />
  <div class="desk">
    <div class="screen"><Screen {uncut} {editing} /></div>
    <div class="work">
      <Tools {editing} />
      <Timeline {editing} storyboard={uncut.storyboard} {pieces} />
      {#if listening.error}
        <p class="muted" role="status">
          {m.cut_no_waveform()}
          <button class="link-button" type="button" onclick={() => void listening.run(loadWaveform)}>{m.shell_try_again()}</button>
        </p>
      {:else if pieces.length === uncut.waveform_pieces}
        <SilenceOffer {editing} {pieces} />
      {/if}
    </div>
    <div class="side"><Panel {editing} captions={uncut.captions} spoken={video.transcription?.language} /></div>
  </div>
  <p class="muted">{m.cut_promise()} {m.cut_caches()}</p>
  <KeyList />
</div>

<style>
  .editor,
  .desk,
  .work {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-3);
  }

  .screen {
    height: min(56.25cqw, 32svh);
  }

  .side {
    height: 60svh;
  }

  @container sheet (min-width: 48rem) {
    .desk {
      grid-template-columns: minmax(0, 3fr) minmax(20rem, 2fr);
      gap: var(--space-3) var(--space-4);
    }

    /* The timeline stays in the window. */
    .screen,
    .side {
      grid-row: 1;
      height: clamp(14rem, 100dvh - 30rem, 36cqw);
    }

    .work {
      grid-area: 2 / 1 / auto / -1;
    }
  }
</style>
