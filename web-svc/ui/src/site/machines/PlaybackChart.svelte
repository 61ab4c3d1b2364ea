<!-- The experience of viewers in the last 24 hours, with one bar for each quarter of an hour. -->
<script lang="ts">
  import { api, bodyOf } from '../../api/operations';
  import type { components } from '../../api/schema';
  import { formatNumber, regionalLocale } from '../../utilities/format';
  import { repeat } from '../../utilities/repeat';
  import Plot from '../../library/statistics/Plot.svelte';
  import { m } from '../../paraglide/messages';

  type Period = components['schemas']['ExperiencePeriod'];
  interface Figure {
    name(): string;
    hint(): string;
    /** NaN if the period has no such reports. */
    of(period: Period): number;
    format(value: number): string;
    /** The axis reaches at least this value, so that a harmless one looks small. */
    topMin: number;
  }

  const INTERVAL_MS = 20_000;
  /** The part of its place that a bar fills. */
  const BAR_WIDTH = 0.7;
  const FIGURES: [Figure, ...Figure[]] = [
    {
      name: m.machines_play_waiting,
      hint: m.machines_play_waiting_hint,
      of: (one) => one.waited_ms / (one.waited_ms + one.played_ms),
      format: formatShare,
      topMin: 0.1,
    },
    {
      name: m.machines_play_starts,
      hint: m.machines_play_starts_hint,
      of: (one) => one.slow_starts / one.starts,
      format: formatShare,
      topMin: 0.25,
    },
    { name: m.machines_play_hd, hint: m.machines_play_hd_hint, of: (one) => one.hd_ms / one.played_ms, format: formatShare, topMin: 1 },
    {
      name: m.machines_play_errors,
      hint: m.machines_play_errors_hint,
      of: (one) => (hasReports(one) ? one.errors : NaN),
      format: formatNumber,
      topMin: 5,
    },
  ];

  let periods: Period[] = $state.raw([]);
  let figure = $state.raw(FIGURES[0]);
  let chosenIndex: number | undefined = $state();
  const index = $derived(chosenIndex ?? periods.findLastIndex(hasReports));
  const values = $derived(periods.map((period) => figure.of(period)));
  const top = $derived(Math.max(figure.topMin, ...values.filter(Number.isFinite)));
  const width = $derived(100 / periods.length);
  const value = $derived(values[index] ?? NaN);

  // An older web service lacks the route. The section then stays as it is.
  $effect(() => repeat(() => INTERVAL_MS, load));

  async function load(signal: AbortSignal): Promise<void> {
    ({ periods } = await bodyOf(api.GET('/api/v1/admin/experience', { signal })));
  }

  function hasReports({ played_ms, waited_ms, starts, errors }: Period): boolean {
    return played_ms + waited_ms + starts + errors > 0;
  }

  function formatShare(share: number): string {
    return share.toLocaleString(regionalLocale(), { style: 'percent', maximumFractionDigits: 1 });
  }

  function timeOf(place: number): string {
    return new Date(periods.at(place)?.at ?? 0).toLocaleString(regionalLocale(), { weekday: 'short', hour: 'numeric', minute: '2-digit' });
  }
</script>

{#if periods.length > 0}
  <section>
    <div class="section-head"><h2>{m.machines_play()}</h2></div>
    {#if periods.some(hasReports)}
      <div class="segments" role="group" aria-label={m.machines_play()}>
        {#each FIGURES as one (one)}
          <button type="button" aria-pressed={figure === one} onclick={() => (figure = one)}>{one.name()}</button>
        {/each}
      </div>
      <p>{figure.hint()}</p>
      <Plot
        label={figure.name()}
        places={values.map((_, at) => (at + 0.5) / values.length)}
        bind:index={() => index, (chosen) => (chosenIndex = chosen)}
        text="{timeOf(index)} · {Number.isNaN(value) ? m.machines_play_no_reports() : figure.format(value)}"
        levels={[{ height: 1, text: figure.format(top) }]}
        ends={[timeOf(0), timeOf(-1)]}
      >
        <rect class="chosen" x={index * width} {width} height="100" />
        {#each values as one, at (at)}
          <!-- A flat bar tells a good period from one without viewers. -->
          {const height = $derived(Number.isNaN(one) ? 0 : Math.max(1.5, (one / top) * 100))}
          <rect x={(at + (1 - BAR_WIDTH) / 2) * width} y={100 - height} width={width * BAR_WIDTH} {height} />
        {/each}
      </Plot>
    {:else}
      <p>{m.machines_play_empty()}</p>
    {/if}
  </section>
{/if}

<style>
  section {
    --plot-axis: 3.25rem;
  }

  .segments {
    flex-wrap: wrap;
    width: fit-content;
    max-width: 100%;
  }

  p {
    margin: var(--space-3) 0;
    color: var(--text-muted);
  }

  rect {
    fill: var(--accent);
  }

  .chosen {
    fill: var(--fill-strong);
  }
</style>
