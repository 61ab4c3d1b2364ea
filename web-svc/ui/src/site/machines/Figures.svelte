<script lang="ts">
  import { formatAgo, formatBytes, formatDate, regionalLocale } from '../../utilities/format';
  import { m } from '../../paraglide/messages';
  import type { Health } from './health.svelte';

  const { current }: { current: Health } = $props();

  const DAYS_PER_MONTH = 30.4;
  const [WIDTH, HEIGHT] = [400, 100];

  const { space, bucket, last_backup, version } = $derived(current);
  const { free_bytes = null, days_left = null } = $derived(space);
  const first = $derived(space.history.length > 1 ? space.history[0] : undefined);

  /** The used space over time. The top of the chart is the largest value. */
  const line = $derived.by(() => {
    const samples = [
      ...space.history.map(({ at, used_bytes }) => [Date.parse(at), used_bytes] as const),
      [Date.now(), space.used_bytes] as const,
    ];
    const start_ms = samples[0]?.[0] ?? 0;
    const span_ms = Math.max(1, ...samples.map(([at_ms]) => at_ms - start_ms));
    const top_bytes = Math.max(1, ...samples.map(([, bytes]) => bytes));
    return samples.map(([at_ms, bytes]) => `${((at_ms - start_ms) / span_ms) * WIDTH},${(1 - bytes / top_bytes) * HEIGHT}`).join(' ');
  });

  /** "20 days", "7 months", "3 years". */
  function formatDays(days: number): string {
    const months = days / DAYS_PER_MONTH;
    const [count, unit] = months < 2 ? [days, 'day'] : months < 24 ? [months, 'month'] : [months / 12, 'year'];
    return new Intl.NumberFormat(regionalLocale(), { style: 'unit', unit, unitDisplay: 'long' }).format(Math.max(1, Math.round(count)));
  }
</script>

<dl>
  <div>
    {#if bucket}
      <dt>{m.machines_s3_storage()}</dt>
      <dd class="fact">{bucket.address}</dd>
      <dd class="muted">
        {bucket.usage
          ? m.machines_s3_used({ used: formatBytes(bucket.usage.used_bytes), time: formatAgo(bucket.usage.counted_at) })
          : m.machines_s3_not_counted()}
      </dd>
    {:else}
      <dt>{m.machines_space()}</dt>
      <dd class="fact number">
        {free_bytes === null ? m.machines_unknown() : m.machines_free({ free: formatBytes(free_bytes) })}
        {#if days_left !== null}· {m.machines_full_in({ time: formatDays(days_left) })}{/if}
      </dd>
      <dd class="muted">
        {m.machines_used({ used: formatBytes(space.used_bytes) })}
        {m.machines_free_hint()}
        {#if days_left === null && space.history.length < 8}{m.machines_no_forecast()}{/if}
      </dd>
    {/if}
    {#if first}
      {const [day, from, to] = $derived([formatDate(first.at), formatBytes(first.used_bytes), formatBytes(space.used_bytes)])}
      <dd class="chart">
        <svg
          viewBox="0 0 {WIDTH} {HEIGHT}"
          preserveAspectRatio="none"
          role="img"
          aria-label={m.machines_chart({ day, first: from, last: to })}
        >
          <polygon points="0,{HEIGHT} {line} {WIDTH},{HEIGHT}" />
          <polyline points={line} />
        </svg>
        <span aria-hidden="true">{day}: {from}</span>
        <span aria-hidden="true">{m.machines_today()}: {to}</span>
      </dd>
    {/if}
  </div>
  <div>
    <dt>{m.machines_backup()}</dt>
    <dd class="fact">{last_backup ? formatAgo(last_backup.taken_at) : m.machines_backup_never()}</dd>
    {#if last_backup}
      {const { videos, bytes, destination } = $derived(last_backup)}
      <dd class="muted">{m.machines_backup_content({ count: videos, size: formatBytes(bytes), destination })}</dd>
    {/if}
  </div>
  <div>
    <dt>{m.machines_version()}</dt>
    <dd class="fact">{version}</dd>
  </div>
</dl>

<style>
  dl {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
    gap: var(--space-5);
    overflow-wrap: anywhere;
  }

  dt,
  .muted {
    color: var(--text-muted);
    font-size: var(--text-s);
  }

  .fact {
    font-size: var(--text-xl);
    font-weight: 650;
  }

  .chart {
    display: flex;
    flex-wrap: wrap;
    justify-content: space-between;
    gap: var(--space-1);
    margin-top: var(--space-3);
    color: var(--text-muted);
    font-size: var(--text-xs);
  }

  svg {
    width: 100%;
    height: 6rem;
    overflow: visible;
  }

  polygon {
    fill: var(--accent-soft);
  }

  polyline {
    fill: none;
    stroke: var(--accent);
    stroke-width: 2;
    stroke-linejoin: round;
    vector-effect: non-scaling-stroke;
  }
</style>
