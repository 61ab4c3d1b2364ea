<!-- The views or the time watched per day, as bars. -->
<script lang="ts">
  import { formatNumber } from '../../utilities/format';
  import { m } from '../../paraglide/messages';
  import { barsOf, formatPeriod, formatWatched, type Span, type Statistics } from './figures';
  import Plot from './Plot.svelte';

  const { days }: { days: Statistics['days'] } = $props();

  const SPANS: Span[] = [30, 90, 'all'];
  /** The part of its place that a bar fills. */
  const BAR_WIDTH = 0.7;

  let span: Span = $derived(barsOf(days, 30).some((bar) => bar.watched_ms > 0) ? 30 : 'all');
  let figure: 'views' | 'watched_ms' = $state('views');
  const bars = $derived(barsOf(days, span));
  let index = $derived(bars.length - 1);
  const top = $derived(Math.max(1, ...bars.map((bar) => bar[figure])));
  const width = $derived(100 / bars.length);
  const text = $derived.by(() => {
    const { name = '', views = 0, watched_ms = 0 } = bars[index] ?? {};
    return [formatPeriod(name), m.statistics_view_count({ count: views, number: formatNumber(views) }), formatWatched(watched_ms)].join(
      ' · ',
    );
  });
</script>

<div class="chips">
  <div class="segments" role="group" aria-label={m.statistics_figure()}>
    <button type="button" aria-pressed={figure === 'views'} onclick={() => (figure = 'views')}>{m.statistics_views()}</button>
    <button type="button" aria-pressed={figure === 'watched_ms'} onclick={() => (figure = 'watched_ms')}>{m.statistics_watched()}</button>
  </div>
  <div class="segments" role="group" aria-label={m.statistics_span()}>
    {#each SPANS as one (one)}
      <button type="button" aria-pressed={span === one} onclick={() => (span = one)}>
        {one === 'all' ? m.statistics_all_time() : m.statistics_last_days({ count: one })}
      </button>
    {/each}
  </div>
</div>
<Plot
  label={m.statistics_days()}
  places={bars.map((_, at) => (at + 0.5) / bars.length)}
  bind:index
  {text}
  levels={[{ height: 1, text: figure === 'views' ? formatNumber(top) : formatWatched(top) }]}
  ends={[formatPeriod(bars[0]?.name ?? ''), formatPeriod(bars.at(-1)?.name ?? '')]}
>
  <rect class="chosen" x={index * width} {width} height="100" />
  {#each bars as bar, at (bar.name)}
    {const height = $derived(bar[figure] > 0 ? Math.max(1, (bar[figure] / top) * 100) : 0)}
    <rect x={(at + (1 - BAR_WIDTH) / 2) * width} y={100 - height} width={width * BAR_WIDTH} {height} />
  {/each}
</Plot>

<style>
  .chips {
    margin-bottom: var(--space-4);
    white-space: nowrap;
  }

  rect {
    fill: var(--accent);
  }

  .chosen {
    fill: var(--fill-strong);
  }
</style>
