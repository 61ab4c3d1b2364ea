<script lang="ts">
  import { CircleAlert, RotateCw } from 'lucide';
  import { explainFailure } from '../../api/problem';
  import { noticesOf, readyIn_ms, type Video } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatAbout } from '../../utilities/format';
  import { m } from '../../paraglide/messages';

  interface Props {
    video: Video;
    onRetry(): Promise<void>;
  }
  const { video, onRetry }: Props = $props();
  const retrying = new Attempt();
  const isLost = $derived(noticesOf(video).some(({ kind }) => kind === 'lost-original'));
  const reason = $derived(explainFailure(video));
  const left_ms = $derived(readyIn_ms(video));
  const text = $derived(video.live ? m.live_starting() : video.state === 'uploading' ? m.watch_arriving() : video.state === 'queued' ? m.watch_queued() : m.watch_soon());
</script>

<!-- As large as the player that replaces it. -->
<div class="pending">
  {#if video.state === 'failed' && isLost}
    <Icon icon={CircleAlert} size_px={36} />
    <h2>{m.watch_lost()}</h2>
  {:else if video.state === 'failed'}
    <Icon icon={CircleAlert} size_px={36} />
    <h2>{m.watch_failed()}</h2>
    {#if reason}<p class="reason">{reason}</p>{/if}
    {#if video.can_manage}
      <p class="muted">{video.cause === 'server' ? m.watch_failed_server_hint() : m.watch_failed_hint()}</p>
      <button class="button primary" type="button" disabled={retrying.busy} onclick={() => void retrying.run(onRetry)}>
        <Icon icon={RotateCw} />{retrying.busy ? m.watch_retrying() : m.shell_try_again()}
      </button>
    {/if}
    {#if retrying.error}<Notice error={retrying.error} />{/if}
  {:else}
    <span class="ring" style:--value={Math.max(0.08, video.progress)}></span>
    <h2 role="status">{text}</h2>
    {#if left_ms !== null}<p>{m.watch_ready_in({ time: formatAbout(left_ms) })}</p>{/if}
    <p class="muted">{m.watch_soon_hint()}</p>
  {/if}
</div>

<style>
  .pending {
    display: grid;
    align-content: center;
    justify-items: center;
    gap: var(--space-2);
    height: var(--player-height, auto);
    padding: var(--space-6) var(--space-10);
    border-radius: var(--player-radius, var(--radius-l));
    background: var(--fill);
    text-align: center;
    aspect-ratio: var(--player-shape, 16 / 9);
  }

  .pending > :global(.icon) {
    color: var(--danger);
  }

  .ring {
    width: 2.5rem;
    height: 2.5rem;
    margin-bottom: var(--space-2);
    color: var(--accent);
  }

  .reason {
    max-width: 36rem;
    overflow-wrap: anywhere;
  }

  .button {
    margin-top: var(--space-2);
  }
</style>
