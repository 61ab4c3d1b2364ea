<!-- The viewers, the bit rate, the live captions and the problems of a broadcast, for the people who manage it. -->
<script lang="ts">
  import { Eye, Gauge, TriangleAlert } from 'lucide';
  import type { Snippet } from 'svelte';
  import { getBroadcastStatus, switchLiveCaptions, type BroadcastStatus } from '../../../api/library/broadcasts';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { formatBitrate, formatNumber } from '../../../utilities/format';
  import { repeat } from '../../../utilities/repeat';
  import { m } from '../../../paraglide/messages';
  import LiveCaptionsSwitch from './LiveCaptionsSwitch.svelte';
  import { problemText } from '../../../video/status/reasons';

  interface Props {
    id: string;
    /** Buttons beside the figures. */
    children?: Snippet;
    /** Runs after the person has switched the live captions. */
    onCaptions?(areOn: boolean): void;
  }
  const { id, children, onCaptions }: Props = $props();

  const POLL_MS = 3_000;

  let status: BroadcastStatus | null = $state.raw(null);
  /** The prop belongs to a video that changes, which must not restart the requests. */
  const followed = $derived(id);
  const switching = new Attempt();
  /** The position of the switch while its request runs. */
  let wanted: boolean | null = $state(null);

  $effect(() => {
    const video = followed;
    return repeat(
      () => POLL_MS,
      async (signal) => {
        if (document.hidden) return;
        const before = status;
        const polled = await getBroadcastStatus(video, signal);
        // The switch may have brought a newer status meanwhile.
        if (status === before) status = polled;
      },
    );
  });

  async function switchCaptions(areOn: boolean): Promise<void> {
    wanted = areOn;
    if (switching.busy) return;
    await switching.run(async () => {
      // One request at a time, so that the last click wins.
      let sent: boolean | null = null;
      while (wanted !== null && wanted !== sent) {
        sent = wanted;
        status = await switchLiveCaptions(id, sent);
        onCaptions?.(sent);
      }
    });
    wanted = null;
  }
</script>

<div class="broadcast">
  <div class="figures number">
    {#if status}
      <span><Icon icon={Eye} small />{m.live_viewers({ count: status.viewers, number: formatNumber(status.viewers) })}</span>
      {#if status.bitrate_bps > 0}<span><Icon icon={Gauge} small />{formatBitrate(status.bitrate_bps)}</span>{/if}
    {/if}
    <div class="buttons">{@render children?.()}</div>
  </div>
  {#if status}<LiveCaptionsSwitch
      bind:checked={() => wanted ?? Boolean(status?.live_captions), (areOn) => void switchCaptions(areOn)}
    />{/if}
  {#if switching.error}<Notice error={switching.error} />{/if}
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
