<!-- The choice of the source, the camera and the microphone. -->
<script lang="ts">
  import { m } from '../../../paraglide/messages';
  import { NO_MICROPHONE, SOURCES, type Capture } from './capture.svelte';
  import { canShareScreen } from './devices';

  interface Props {
    capture: Capture;
    disabled: boolean;
  }
  const { capture, disabled }: Props = $props();

  const NAMES = { screen: m.record_screen, camera: m.record_camera, both: m.record_both };

  $effect(() => {
    const list = (): void => void capture.listDevices();
    list();
    navigator.mediaDevices.addEventListener('devicechange', list);
    return () => navigator.mediaDevices.removeEventListener('devicechange', list);
  });
</script>

{#if canShareScreen()}
  <div class="segments" role="group" aria-label={m.record_source()}>
    {#each SOURCES as source (source)}
      <button type="button" {disabled} aria-pressed={capture.source === source} onclick={() => capture.chooseSource(source)}>
        {NAMES[source]()}
      </button>
    {/each}
  </div>
{:else}
  <p class="muted">{m.record_no_screen()}</p>
{/if}
{#if capture.source !== 'screen'}{@render choice('camera', m.record_camera(), 'videoinput')}{/if}
{@render choice('microphone', m.record_microphone(), 'audioinput')}

{#snippet choice(device: 'camera' | 'microphone', label: string, kind: MediaDeviceKind)}
  {const known = $derived(capture.known.filter((found) => found.kind === kind))}
  {const id = $derived(capture.ids[device])}
  {const value = $derived(id === NO_MICROPHONE || known.some(({ deviceId }) => deviceId === id) ? id : '')}
  <label class="field">
    {label}
    <select class="input" {disabled} {value} onchange={(event) => capture.chooseDevice(device, event.currentTarget.value)}>
      {#if value === '' || known.length === 0}<option value="">{m.record_default_device()}</option>{/if}
      {#each known as found (found.deviceId)}<option value={found.deviceId}>{found.label}</option>{/each}
      {#if device === 'microphone'}<option value={NO_MICROPHONE}>{m.record_no_microphone()}</option>{/if}
    </select>
  </label>
{/snippet}
