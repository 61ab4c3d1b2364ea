<script lang="ts">
  import { TriangleAlert } from 'lucide';
  import Icon from '../../../components/Icon.svelte';
  import { formatBytes, formatList, regionalLocale } from '../../../utilities/format';
  import { parseUrl } from '../../../utilities/routing/route';
  import { m } from '../../../paraglide/messages';
  import { addressOf, type Health } from '../health.svelte';
  import VideoNames from '../VideoNames.svelte';
  import type { Plan } from './machine-changes';
  import { planRows, type PlanRow } from './plan-rows';

  interface Props {
    plan: Plan;
    current: Health;
    /** A node that is not a part of the cluster yet. */
    newUrl?: string;
  }
  const { plan, current, newUrl = '' }: Props = $props();

  const PARTITIONS = 1024;

  const rows = $derived(planRows(plan, current.machines, addressOf(newUrl)));
  const most = $derived(Math.max(1, ...rows.flatMap(({ before, after }) => [before, after])));
  const crowded = $derived(rows.filter(({ fits }) => !fits).map(({ name }) => name));
  const same = $derived(
    current.machines.find(({ nodes }) => nodes.some(({ url }) => new URL(url).hostname === parseUrl(newUrl)?.hostname)),
  );
  const { replicas_before: before, replicas_after: after } = $derived(plan);

  /** Partitions have about the same size. */
  const size = (partitions: number): string => formatBytes((current.space.used_bytes * partitions) / PARTITIONS);

  /** The share is above 100 % if the videos do not fit. */
  function fullness({ fullShare, nodeCount }: PlanRow): string {
    if (fullShare === null) return '';
    const share = fullShare.toLocaleString(regionalLocale(), { style: 'percent' });
    return nodeCount > 1 ? m.machines_plan_fullest({ share }) : m.machines_plan_full({ share });
  }
</script>

{#snippet warning(title: string, text: string)}
  <div class="notice warning">
    <Icon icon={TriangleAlert} />
    <div>
      <strong>{title}</strong>
      <p>{text}</p>
    </div>
  </div>
{/snippet}

<div>
  <div class="head">
    <h3>{m.machines_plan()}</h3>
    <span class="key now" aria-hidden="true">{m.machines_plan_now()}</span>
    <span class="key" aria-hidden="true">{m.machines_plan_then()}</span>
  </div>
  <ul>
    {#each rows as row, i (i)}
      <li>
        <strong>{row.name}</strong>
        <span class="bars">
          <span class="progress now" style:--value={row.before / most}></span>
          <span class={['progress', { warning: !row.fits }]} style:--value={row.after / most}></span>
        </span>
        <span class="number muted">
          {size(row.before)} → <b>{size(row.after)}</b>
          <small class={{ crowded: !row.fits }}>{fullness(row)}</small>
        </span>
      </li>
    {/each}
  </ul>
</div>
{#if plan.partitions_lost > 0}{@render warning(m.machines_plan_loss(), m.machines_plan_loss_hint())}{/if}
<VideoNames videos={plan.videos_lost} />
{#if crowded.length > 0}
  {@render warning(m.machines_plan_no_room(), m.machines_plan_no_room_hint({ names: formatList(crowded) }))}
{:else if plan.warnings?.length}
  {@render warning(m.machines_plan_waits(), plan.warnings.join(' '))}
{/if}
<!-- With enough machines, a further disk gets no second copy of a video. -->
{#if same && current.machines.length < after}{@render warning(m.machines_plan_same({ name: same.name }), m.machines_plan_same_hint())}{/if}
{#if plan.changes.length > 1 && current.rebalance.staged.length > 0}{@render warning(
    m.machines_plan_others(),
    plan.changes.join('; '),
  )}{/if}
<dl>
  <div>
    <dt>{m.machines_plan_moves()}</dt>
    <dd>{formatBytes(plan.bytes_to_move)}</dd>
  </div>
  <div>
    <dt>{m.machines_plan_copies()}</dt>
    <dd>{before === after ? m.machines_plan_still({ count: after }) : m.machines_plan_instead({ before, after })}</dd>
  </div>
</dl>
<p class="muted">
  {#if plan.usable_bytes_after}{m.machines_plan_usable({ usable: formatBytes(plan.usable_bytes_after) })}{/if}
  {m.machines_plan_hint()}
</p>

<style>
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-1) var(--space-3);
    margin-bottom: var(--space-3);
  }

  h3 {
    flex: 1 0 auto;
  }

  .key {
    display: flex;
    align-items: center;
    gap: 0.375rem;
    color: var(--text-muted);
    font-size: var(--text-s);
  }

  .key::before {
    width: 0.75rem;
    height: 6px;
    border-radius: 3px;
    background: var(--accent);
    content: '';
  }

  .now::before {
    background: var(--line-strong);
  }

  ul {
    display: grid;
    gap: 0.875rem;
  }

  li {
    display: grid;
    grid-template-columns: 6rem 1fr 10.5rem;
    align-items: center;
    gap: var(--space-1) var(--space-3);
  }

  li strong,
  .notice {
    overflow-wrap: anywhere;
  }

  .number {
    text-align: right;
  }

  small {
    display: block;
    font-size: var(--text-s);
  }

  .crowded {
    color: var(--warning);
  }

  b {
    color: var(--text);
    font-weight: 600;
  }

  .bars {
    display: grid;
    gap: 3px;
  }

  .progress {
    height: 6px;
  }

  dl {
    display: grid;
    grid-template-columns: 1fr 1fr;
    gap: var(--space-3);
  }

  dl div {
    padding: var(--space-3);
    border-radius: var(--radius-m);
    background: var(--fill);
  }

  dt {
    color: var(--text-muted);
    font-size: var(--text-s);
  }

  dd {
    font-size: var(--text-xl);
    font-weight: 650;
  }

  @media (max-width: 39.99rem) {
    li {
      grid-template-columns: 1fr auto;
    }

    .bars {
      grid-area: 2 / 1 / auto / -1;
    }
  }
</style>
