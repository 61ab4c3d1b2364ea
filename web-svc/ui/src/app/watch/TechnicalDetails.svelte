<script lang="ts">
  import type { Video } from '../../api/video';
  import Dialog from '../../components/Dialog.svelte';
  import { formatBitrate, formatBytes, formatDate, formatPercent } from '../../utilities/format';
  import { m } from '../../paraglide/messages';

  interface Props {
    video: Video;
    open: boolean;
  }
  let { video, open = $bindable() }: Props = $props();

  const renditions = $derived([...video.renditions].sort((a, b) => b.height - a.height || b.bitrate_bps - a.bitrate_bps));
  const state = $derived(
    {
      uploading: m.watch_state_uploading,
      queued: m.watch_state_queued,
      processing: () => m.watch_state_processing({ share: formatPercent(video.progress) }),
      ready: m.watch_state_ready,
      failed: m.watch_state_failed,
    }[video.state](),
  );
</script>

<Dialog title={m.watch_technical()} bind:open>
  <dl>
    {#if video.width && video.height}<dt>{m.watch_tech_picture()}</dt><dd>{video.width} × {video.height}</dd>{/if}
    {#if video.original_bytes > 0}<dt>{m.watch_tech_file()}</dt><dd>{formatBytes(video.original_bytes)}</dd>{/if}
    <dt>{m.watch_tech_uploaded()}</dt><dd>{formatDate(video.created_at)}</dd>
    <dt>{m.watch_tech_state()}</dt><dd>{state}</dd>
    <dt>{m.watch_tech_id()}</dt><dd><code>{video.id}</code></dd>
  </dl>
  {#if renditions.length > 0}
    <table class="table">
      <caption class="visually-hidden">{m.watch_tech_qualities()}</caption>
      <thead>
        <tr><th>{m.watch_tech_name()}</th><th>{m.watch_tech_size()}</th><th>{m.watch_tech_codec()}</th><th>{m.watch_tech_rate()}</th></tr>
      </thead>
      <tbody>
        {#each renditions as rendition (rendition.name)}
          <tr>
            <th scope="row">{rendition.name}</th>
            <td>{#if rendition.width && rendition.height}{rendition.width} × {rendition.height}{/if}</td>
            <td class="codec">{rendition.codecs}</td>
            <td>{formatBitrate(rendition.bitrate_bps)}</td>
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
</Dialog>

<style>
  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--space-1) var(--space-4);
  }

  dt {
    color: var(--text-muted);
  }

  dd,
  .codec {
    overflow-wrap: anywhere;
  }

  table {
    font-variant-numeric: tabular-nums;
  }

  tbody > tr > * {
    height: 2.5rem;
    padding-left: 0;
    border-top: 1px solid var(--line);
  }

  thead th {
    padding-left: 0;
  }
</style>
