<script lang="ts">
  import { TriangleAlert } from 'lucide';
  import { api, bodyOf } from '../../../api/operations';
  import { explain, type Explanation } from '../../../api/problem';
  import Dialog from '../../../components/Dialog.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import CopyField from '../../../components/fields/CopyField.svelte';
  import Icon from '../../../components/Icon.svelte';
  import { formatMoment } from '../../../utilities/format';
  import { repeat } from '../../../utilities/repeat';
  import { m } from '../../../paraglide/messages';
  import { barOf, type ChosenVideo, describeStep, describeTotal, formatElapsed, stepName, type Timeline } from './timeline-rows';

  interface Props {
    video: ChosenVideo;
    onClose: () => void;
  }
  const { video, onClose }: Props = $props();

  const INTERVAL_MS = 3_000;

  let open = $state(true);
  let timeline = $state.raw<Timeline | null>(null);
  let error = $state.raw<Explanation | null>(null);

  $effect(() => {
    if (!open) onClose();
  });
  $effect(() => repeat(() => INTERVAL_MS, load));

  async function load(signal: AbortSignal): Promise<void> {
    if (document.hidden && timeline) return;
    try {
      timeline = await bodyOf(api.GET('/api/v1/admin/videos/{id}/timeline', { params: { path: { id: video.id } }, signal }));
      error = null;
    } catch (failure) {
      error = explain(failure);
    }
  }
</script>

<Dialog title={m.machines_timeline_of(video)} bind:open>
  {#if error}<Notice {error} />{/if}
  {#if timeline}
    {#if typeof timeline.total_ms === 'number'}
      <div>
        <h3>{describeTotal(timeline.state, timeline.total_ms)}</h3>
        {#if typeof timeline.waited_ms === 'number'}<p class="muted">
            {m.machines_timeline_idle({ time: formatElapsed(timeline.waited_ms) })}
          </p>{/if}
      </div>
    {/if}
    {#each timeline.failures as { kind, machine, attempts, at, error: cause }, i (i)}
      <div class="notice warning">
        <Icon icon={TriangleAlert} />
        <div>
          <strong>{stepName(kind)} · {m.machines_timeline_attempts({ count: attempts })}</strong>
          <p>{[machine, formatMoment(at)].filter(Boolean).join(' · ')}</p>
          <samp lang="en">{cause}</samp>
        </div>
      </div>
    {:else}
      {#if timeline.reason}<p lang="en">{timeline.reason}</p>{/if}
    {/each}
    <ol>
      {#each timeline.steps as step, i (i)}
        {const bar = $derived(barOf(step, timeline))}
        <li>
          <span>
            <strong>{stepName(step.kind)}</strong>
            {[step.machine, step.jobs > 1 && m.machines_timeline_parts({ count: step.jobs })].filter(Boolean).join(' · ')}
          </span>
          <span class="muted number">{describeStep(step)}</span>
          {#if bar}
            <div class="track">
              <div class="waited" style:margin-left="{bar.due * 100}%" style:width="{(bar.start - bar.due) * 100}%"></div>
              {#if step.state !== 'waiting'}<div class={['ran', step.state]} style:width="{(bar.end - bar.start) * 100}%"></div>{/if}
            </div>
          {/if}
        </li>
      {:else}
        <li class="muted">{m.machines_timeline_empty()}</li>
      {/each}
    </ol>
    {#if timeline.trace_id}<CopyField label={m.machines_timeline_trace()} value={timeline.trace_id} />{/if}
  {:else if !error}
    <div class="skeleton" role="status" aria-label={m.machines_loading()}></div>
  {/if}
</Dialog>

<style>
  li {
    display: flex;
    flex-wrap: wrap;
    justify-content: space-between;
    gap: var(--space-1) var(--space-3);
    padding: var(--space-2) 0;
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }

  li strong {
    margin-right: var(--space-1);
  }

  samp {
    font-family: var(--font-mono);
    font-size: var(--text-xs);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }

  .track {
    display: flex;
    width: 100%;
    height: 0.625rem;
    overflow: hidden;
    border-radius: 2px;
    background: var(--fill);
  }

  .waited {
    align-self: center;
    border-top: 2px dotted var(--text-muted);
  }

  .ran {
    min-width: 2px;
    background: var(--accent);
    forced-color-adjust: none;
  }

  .ran.failed {
    background: var(--danger);
  }

  .skeleton {
    height: 12rem;
  }
</style>
