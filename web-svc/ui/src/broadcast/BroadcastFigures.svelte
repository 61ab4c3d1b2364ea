<!-- The viewers, the bit rate and the problems of a broadcast, for the people who manage it. -->
<script lang="ts">
  import { Eye, Gauge, TriangleAlert } from 'lucide';
  import type { Snippet } from 'svelte';
  import { getBroadcastStatus, type BroadcastStatus } from '../api/broadcasts';
  import Icon from '../components/Icon.svelte';
  import { formatBitrate, formatNumber } from '../lib/format';
  import { repeat } from '../lib/repeat';
  import { m } from '../paraglide/messages';
  import { problemText } from './reasons';

  interface Props {
    id: string;
    /** Buttons beside the figures. */
    children?: Snippet;
  }
  const { id, children }: Props = $props();

  const POLL_MS = 3_000;

  let status: BroadcastStatus | null = $state.raw(null);
  /** The prop belongs to a video that changes, which must not restart the requests. */
  const followed = $derived(id);

  $effect(() => {
    const video = followed;
    return repeat(
      () => POLL_MS,
      async (signal) => {
        if (!document.hidden) status = await getBroadcastStatus(video, signal);
      },
    );
  });
</script>

<div class="broadcast">
  <div class="figures number">
    {#if status}
      <span><Icon icon={Eye} small />{m.live_viewers({ count: status.viewers, number: formatNumber(status.viewers) })}</span>
      {#if status.bitrate_bps > 0}<span><Icon icon={Gauge} small />{formatBitrate(status.bitrate_bps)}</span>{/if}
    {/if}
    <div class="buttons">{@render children?.()}</div>
  </div>
  {#each status?.problems ?? [] as problem (problem.kind)}
    <div class="notice warning" role="alert">
      <Icon icon={TriangleAlert} />
      <div>{problemText(problem)}</div>
    </div>
  {/each}
</div>

<style>
  .broadcast {
    display: grid;
    gap: var(--space-2);
  }

  .figures {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2) var(--space-4);
    min-height: 1.5rem;
    font-weight: 600;
  }

  span {
    display: flex;
    align-items: center;
    gap: 0.375rem;
  }

  .buttons {
    margin-left: auto;
  }
</style>
