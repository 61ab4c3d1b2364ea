<!-- Says how many files have arrived, wait or failed. It reports success only if every file is there. -->
<script lang="ts">
  import { connection } from '../../../api/offline/connection.svelte';
  import { formatAbout, formatBytes, formatNumber } from '../../../utilities/format';
  import { launch } from '../../../utilities/routing/launch';
  import { m } from '../../../paraglide/messages';
  import { timeLeft } from '../../../video/file-sender/transfer';
  import type { Tally } from '../queue/tally';
  import { uploadQueue as queue } from '../upload-queue.svelte';

  const { tally }: { tally: Tally } = $props();

  const { arrived, waiting, failed, missing } = $derived(tally);
  const lacking = $derived(failed.length + missing.length);
  const present = $derived(arrived.filter((item) => item.wasThere).length);

  const heading = $derived.by(() => {
    if (queue.reading > 0) return m.upload_reading();
    if (waiting.length > 0) return (queue.isPaused ? m.upload_all_paused : m.upload_sending)({ count: waiting.length });
    if (queue.comparing > 0) return m.upload_comparing({ count: queue.comparing });
    const isReceived = missing.length === 0 && failed.every((item) => item.stage === 'received');
    if (lacking > 0) return (isReceived ? m.upload_some_failed : m.upload_lacking)({ count: lacking });
    return present === arrived.length ? m.upload_all_there() : m.upload_done({ count: arrived.length - present });
  });

  const summary = $derived.by(() => {
    if (!queue.isBusy) return queue.tally.arrived.length === queue.items.length && !launch.token ? m.upload_may_close() : '';
    if (connection.isLost || queue.begun.some((item) => item.isOffline)) return m.upload_offline();
    if (queue.begun.some((item) => item.setback)) return m.upload_held_up();
    if (queue.rest_bytes === 0) return queue.reading > 0 ? '' : m.upload_checking_all();
    const left_ms = timeLeft(queue.rest_bytes, queue.bytes_per_s);
    const parts = [m.upload_rest({ size: formatBytes(queue.rest_bytes) }), left_ms && formatAbout(left_ms), m.upload_keep_open()];
    return parts.filter(Boolean).join(' · ');
  });

  const counts = $derived(
    [
      { text: m.upload_count_arrived, count: arrived.length - present },
      { text: m.upload_count_present, count: present },
      { text: m.upload_count_waiting, count: waiting.length },
      { text: m.upload_count_failed, count: failed.length },
      { text: m.upload_count_missing, count: missing.length },
    ].filter(({ count }) => count > 0),
  );
</script>

<h1>{heading}</h1>
{#if arrived.length + waiting.length + lacking > 1}
  <p class="number">{counts.map(({ text, count }) => text({ number: formatNumber(count) })).join(' · ')}</p>
{/if}
<p class="muted number">{summary}</p>

<style>
  /* Keeps its room when there is nothing to say. */
  p {
    min-height: 1lh;
  }
</style>
