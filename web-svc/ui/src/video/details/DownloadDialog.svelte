<!-- Lets a person choose the size of a download. -->
<script lang="ts">
  import { FileVideo, Film, Music, type IconNode } from 'lucide';
  import { tick } from 'svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { request } from '../../api/client';
  import { PATIENCE_MS } from '../../api/operations';
  import type { Video } from '../../api/video';
  import Dialog from '../../components/Dialog.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import { formatBytes } from '../../utilities/format';

  interface Props {
    address: string;
    /** The files of a video. Without them, the address is that of a ZIP file. */
    choices?: Video['download_choices'];
    /** Loads the address again, because it may have expired. */
    renew?: () => Promise<unknown>;
    onClose: () => void;
  }
  const { address, choices, renew, onClose }: Props = $props();

  interface Row {
    quality: string | null;
    icon: IconNode;
    name: string;
    hint: string;
  }

  const attempt = new Attempt();
  let open = $state(true);

  const rows: Row[] = $derived(
    choices?.map(({ quality, size_bytes }) => rowOf(quality, formatBytes(size_bytes))) ?? [
      { quality: null, icon: Film, name: m.watch_download_best(), hint: m.watch_download_best_hint() },
      ...['720p', '360p', 'audio'].map((quality) => rowOf(quality)),
    ],
  );

  $effect(() => {
    if (!open) onClose();
  });

  function rowOf(quality: string, size?: string): Row {
    const hint = (format: string): string => (size ? `${format} · ${size}` : format);
    if (quality === 'original') return { quality, icon: FileVideo, name: m.watch_download_source(), hint: size ?? '' };
    if (quality === 'audio') return { quality, icon: Music, name: m.watch_download_sound(), hint: hint('M4A') };
    return { quality, icon: Film, name: quality, hint: hint('MP4') };
  }

  async function save(quality: string | null): Promise<void> {
    await renew?.();
    await tick();
    const url = new URL(address, location.href);
    if (quality) url.searchParams.set('quality', quality);
    // The browser would not tell why a download fails, for example while the video is still being encoded.
    const trial = await request(url.href, { headers: { Range: 'bytes=0-0' }, cache: 'no-store' }, PATIENCE_MS);
    await trial.body?.cancel();
    Object.assign(document.createElement('a'), { href: url.href, download: '' }).click();
    open = false;
  }
</script>

<Dialog title={choices ? m.watch_download() : m.collections_download()} bind:open>
  <div class="choices" aria-busy={attempt.busy}>
    {#each rows as { quality, icon, name, hint } (quality)}
      <button class="choice" type="button" onclick={() => attempt.busy || void attempt.run(() => save(quality))}>
        <Icon {icon} />
        <span><strong>{name}</strong><span class="hint">{hint}</span></span>
      </button>
    {/each}
  </div>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
</Dialog>

<style>
  .choice {
    color: var(--text);
  }

  [aria-busy='true'] .choice {
    cursor: progress;
    opacity: 0.6;
  }
</style>
