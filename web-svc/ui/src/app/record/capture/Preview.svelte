<!-- The picture that is being recorded, with the elapsed time and the microphone's level. -->
<script lang="ts">
  import { Mic, MicOff, Monitor, Video } from 'lucide';
  import Icon from '../../../components/Icon.svelte';
  import { m } from '../../../paraglide/messages';
  import type { Recording } from '../recording.svelte';
  import { NO_MICROPHONE, type Capture } from './capture.svelte';

  interface Props {
    capture: Capture;
    recording: Recording | null;
  }
  const { capture, recording }: Props = $props();

  const LEVEL_EVERY_MS = 80;
  /** The meter falls slowly, so that it does not flicker between syllables. */
  const LEVEL_DECAY = 0.85;

  let level = $state(0);

  $effect(() => {
    const { sound } = capture;
    if (!sound) return;
    const timer = setInterval(() => (level = Math.max(sound.level(), level * LEVEL_DECAY)), LEVEL_EVERY_MS);
    return () => clearInterval(timer);
  });
</script>

<div class="preview">
  {#if capture.stream}
    <!-- People expect a mirror. The recording is not mirrored, so that text stays readable. -->
    <video class={{ mirrored: capture.source === 'camera' }} srcobject={capture.stream} autoplay muted playsinline aria-hidden="true"
    ></video>
    <div class="tag sound">
      {#if capture.ids.microphone === NO_MICROPHONE}
        <Icon icon={MicOff} small />{m.record_no_microphone()}
      {:else}
        <Icon icon={Mic} small />
        <span class="level" role="meter" aria-label={m.record_level()} aria-valuenow={Math.round(level * 100)} style:--level={level}></span>
      {/if}
    </div>
  {:else if recording}
    {#if recording.stage !== 'refused'}<span class="spinner"></span>{/if}
  {:else}
    <Icon icon={capture.source === 'camera' ? Video : Monitor} size_px={44} />
    <p>{capture.isOpening ? m.record_answer_browser() : m.record_preview_hint()}</p>
  {/if}
  <div class={recording ? 'tag time' : 'visually-hidden'}>
    {#if recording?.stage === 'recording'}<span class="dot"></span>{/if}
    <span role="status">{recording?.stageName}</span>
    {#if recording}<span class="number" role="timer">{recording.time}</span>{/if}
  </div>
</div>

<style>
  .preview {
    position: relative;
    display: grid;
    align-content: center;
    justify-items: center;
    gap: var(--space-3);
    width: 100%;
    max-height: max(12rem, 100dvh - 19rem);
    padding: var(--space-6);
    overflow: hidden;
    border-radius: var(--radius-l);
    background: var(--fill);
    color: var(--text-muted);
    text-align: center;
    aspect-ratio: 16 / 9;
  }

  .preview > :global(.icon) {
    color: var(--accent);
    stroke-width: 1.25;
  }

  p {
    max-width: 26rem;
  }

  video {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    background: #000;
    object-fit: contain;
  }

  .mirrored {
    transform: scaleX(-1);
  }

  .tag {
    position: absolute;
    left: var(--space-3);
    display: flex;
    align-items: center;
    gap: var(--space-2);
    padding: 0.375rem 0.625rem;
    border-radius: var(--radius-m);
    background: var(--media-scrim);
    color: var(--media-text);
    font-weight: 600;
  }

  .time {
    top: var(--space-3);
  }

  .sound {
    bottom: var(--space-3);
  }

  .dot,
  .level {
    forced-color-adjust: none;
  }

  .dot {
    width: 0.625rem;
    height: 0.625rem;
    border-radius: 50%;
    background: #ff5a4f;
  }

  .level {
    width: 5rem;
    height: 6px;
    border-radius: 99px;
    background: linear-gradient(to right, var(--media-accent) calc(var(--level) * 100%), rgb(255 255 255 / 25%) 0);
  }
</style>
