<!-- The picture of the preview. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Uncut } from '../../api/library/editing';
  import { m } from '../../paraglide/messages';
  import { Loader } from '../../video/player/loader.svelte';
  import PlayerError from '../../video/player/PlayerError.svelte';
  import type { Editing } from './model/editing.svelte';

  const { uncut, editing }: { uncut: Uncut; editing: Editing } = $props();

  const loader = new Loader({
    start_s: untrack(() => editing.frames.middle_s(editing.preview.frame)),
    autoplay: false,
    prepared: null,
    source: () => ({ dash: uncut.dash, hls: uncut.hls, duration_s: uncut.duration_ms / 1000, complete: true }),
    // The addresses stay, but the manifest may name other segments by now.
    onMissing: () => Promise.resolve(true),
  });
</script>

<div class="screen" data-theme="dark">
  <video
    playsinline
    aria-label={m.cut_preview()}
    class={{ removed: editing.gap }}
    onclick={() => editing.preview.toggle()}
    oncanplay={() => (loader.failure = null)}
    {@attach (media) => loader.attach(media)}
    {@attach (media) => editing.preview.attach(media)}
  ></video>
  {#if editing.gap}<span class="badge danger">{m.cut_removed()}</span>{/if}
  {#if loader.failure}<PlayerError failure={loader.failure} onRetry={() => loader.retry()} />{/if}
</div>

<style>
  .screen {
    position: relative;
    height: 100%;
    overflow: hidden;
    border-radius: var(--radius-l);
    background: #000;
    color: var(--media-text);
  }

  video {
    display: block;
    width: 100%;
    height: 100%;
  }

  .removed {
    opacity: 0.6;
  }

  .badge {
    position: absolute;
    top: var(--space-3);
    left: var(--space-3);
  }
</style>
