<script lang="ts">
  import { Pause, Play } from 'lucide';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import ProgressBar from '../../../components/feedback/ProgressBar.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { formatAbout, formatBytes, formatBytesOf, formatList } from '../../../utilities/format';
  import { m } from '../../../paraglide/messages';
  import type { Health, Machine, StorageNode } from '../health.svelte';
  import { abort, controlMove, explainChange } from './machine-changes';

  interface Props {
    rebalance: Health['rebalance'];
    machines: Machine[];
  }
  const { rebalance, machines }: Props = $props();

  const attempt = new Attempt();
  const isPaused = $derived(rebalance.phase === 'paused');
  /** Such a move continues by itself. */
  const lacksRoom = $derived(isPaused && Boolean(rebalance.full_nodes?.length));
  /** After the last partition, the server commits the move, and refuses to undo it. */
  const isCopying = $derived(rebalance.partitions_done < rebalance.partitions_total);
  /** Undoing a repair would bring back a dead machine, and undoing an undo would start the move again. */
  const canUndo = $derived(
    !rebalance.aborting &&
      !rebalance.reason &&
      !machines.some(({ nodes }) => nodes.some(({ health, state }) => health === 'down' && state !== 'active')),
  );

  const title = $derived.by(() => {
    if (rebalance.aborting) return m.machines_move_undoing();
    const names = (matches: (node: StorageNode) => boolean) =>
      formatList(machines.filter(({ nodes }) => nodes.some(matches)).map(({ name }) => name));
    const joining = names((node) => node.state === 'active' && node.partitions === 0);
    const leaving = names((node) => node.state === 'draining' && node.partitions > 0);
    if (joining) return m.machines_move_to({ names: joining });
    return leaving ? m.machines_move_from({ names: leaving }) : m.machines_move();
  });

  const figures = $derived.by(() => {
    const { bytes_done, bytes_total, bytes_per_second, eta_seconds } = rebalance;
    const rate = bytes_per_second > 0 && `${formatBytes(bytes_per_second)}/s`;
    const left = typeof eta_seconds === 'number' && m.shell_left({ time: formatAbout(eta_seconds * 1000) });
    const paused = lacksRoom ? m.machines_move_paused_for_room() : m.machines_move_paused();
    return [formatBytesOf(bytes_done, bytes_total), ...(isPaused ? [paused] : [rate, left])].filter(Boolean).join(' · ');
  });

  function control(action: 'pause' | 'resume'): void {
    void attempt.run(() => controlMove(action));
  }
</script>

<section class="panel" aria-label={m.machines_move()}>
  <div class="text">
    <h2>{title}</h2>
    <p class="muted number">{figures}. {isPaused ? '' : m.machines_move_hint()}</p>
  </div>
  <div class="actions">
    {#if !lacksRoom}
      <button class="button" type="button" disabled={attempt.busy} onclick={() => control(isPaused ? 'resume' : 'pause')}>
        <Icon icon={isPaused ? Play : Pause} />{isPaused ? m.machines_resume() : m.machines_pause()}
      </button>
    {/if}
    {#if canUndo}
      <button
        class={['button', { quiet: !lacksRoom }]}
        type="button"
        disabled={attempt.busy || !isCopying}
        onclick={() => void attempt.run(() => abort(rebalance), explainChange)}
      >
        {m.shell_undo()}
      </button>
    {/if}
  </div>
  <div class="wide">
    <ProgressBar label={title} share={isCopying ? rebalance.partitions_done / rebalance.partitions_total : 1} />
    {#if rebalance.errors.length > 0}
      <details>
        <summary>{m.machines_move_errors()}</summary>
        <p class="muted" lang="en">{rebalance.errors.at(-1)}</p>
      </details>
    {/if}
    {#if attempt.error}<Notice error={attempt.error} />{/if}
  </div>
</section>

<style>
  section {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-3) var(--space-4);
  }

  .text {
    flex: 1 1 18rem;
    overflow-wrap: anywhere;
  }

  .actions {
    display: flex;
    gap: var(--space-2);
  }

  .wide {
    display: grid;
    flex: 1 0 100%;
    gap: var(--space-3);
    overflow-wrap: anywhere;
  }

  .wide :global(.progress) {
    height: 8px;
  }
</style>
