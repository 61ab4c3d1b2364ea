<!-- The statistics of a video or a collection, for the people who manage it. -->
<script lang="ts">
  import { ChartNoAxesColumn, ChevronLeft } from 'lucide';
  import { onMount } from 'svelte';
  import { getVideo } from '../../api/client';
  import { getCollection, type Collection } from '../../api/library/collections';
  import { api, bodyOf } from '../../api/operations';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatDuration, formatNumber } from '../../utilities/format';
  import { collectionPath, statisticsPath, watchPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import { m } from '../../paraglide/messages';
  import Gate from '../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import Attendance from './attendance/Attendance.svelte';
  import CsvLink from './CsvLink.svelte';
  import CurveChart from './CurveChart.svelte';
  import DayChart from './DayChart.svelte';
  import { formatWatched, type Statistics } from './figures';

  const { id, of }: { id: string; of: 'video' | 'collection' } = $props();

  const loading = new Attempt();
  let title = $state('');
  let collection: Collection | null = $state.raw(null);
  let statistics: Statistics | null = $state.raw(null);
  let mayManage = $state(true);
  const csvPath = $derived(`/api/v1/${of}s/${encodeURIComponent(id)}/statistics.csv`);

  async function load(): Promise<void> {
    const subject = of === 'video' ? await getVideo(id) : (collection = await getCollection(id));
    [title, mayManage] = [subject.title || m.shell_untitled(), subject.can_manage];
    if (mayManage) statistics = await bodyOf(api.GET(`/api/v1/${of}s/{id}/statistics`, { params: { path: { id } } }));
  }

  onMount(() => void loading.run(load));
</script>

<svelte:head><title>{pageTitle(m.statistics_title())}</title></svelte:head>

{#snippet heading(name: string, table: 'days' | 'retention' | 'videos', hasRows: boolean)}
  <div class="section-head">
    <h2>{name}</h2>
    {#if hasRows}<CsvLink path={csvPath} {name} {table} />{/if}
  </div>
{/snippet}

<Gate allowed={mayManage && !session.signedOut}>
  {#if loading.error}
    <Notice error={loading.error}>
      <TryAgain onLoad={() => void loading.run(load)} />
    </Notice>
  {:else if statistics}
    {const { views, watched_ms, days, retention, videos } = $derived(statistics)}
    <div class="page">
      <div class="head">
        <a class="icon-button" href={collection ? collectionPath(id) : watchPath(id)} aria-label={m.statistics_back({ title })}>
          <Icon icon={ChevronLeft} />
        </a>
        <div>
          <h1>{m.statistics_title()}</h1>
          <p class="muted">{title}</p>
        </div>
      </div>
      <!-- A running record comes first, because the charts would push it out of sight. -->
      {#if collection?.takes_attendance && session.hasAccount}<Attendance {collection} />{/if}
      {#if collection?.lent_count}<p class="muted">{m.statistics_lent({ count: collection.lent_count })}</p>{/if}
      {#if days.length === 0}
        {#if videos.length > 0 || !collection?.lent_count}
          <EmptyState title={m.statistics_empty()} icon={ChartNoAxesColumn} level={2}><p>{m.statistics_empty_hint()}</p></EmptyState>
        {/if}
      {:else}
        <dl class="totals panel">
          <div>
            <dt class="muted">{m.statistics_views()}</dt>
            <dd class="number">{formatNumber(views)}</dd>
          </div>
          <div>
            <dt class="muted">{m.statistics_watched()}</dt>
            <dd class="number">{formatWatched(watched_ms)}</dd>
          </div>
          <div>
            <dt class="muted">{m.statistics_per_view()}</dt>
            <dd class="number">{formatDuration(watched_ms / Math.max(1, views))}</dd>
          </div>
        </dl>
        <section>
          {@render heading(m.statistics_days(), 'days', true)}
          <DayChart {days} />
        </section>
        <section>
          {@render heading(m.statistics_curve(), 'retention', retention.length > 0)}
          <p class="muted hint">{retention.length > 0 ? m.statistics_curve_hint() : m.statistics_curve_hidden()}</p>
          {#if retention.length > 0}<CurveChart {statistics} video={collection ? null : id} />{/if}
        </section>
        {#if collection}
          <section>
            {@render heading(m.shell_videos(), 'videos', true)}
            <table class="table">
              <thead>
                <tr>
                  <th>{m.statistics_video()}</th><th class="figure">{m.statistics_views()}</th><th class="figure">
                    {m.statistics_watched()}
                  </th>
                </tr>
              </thead>
              <tbody>
                {#each videos as video (video.id)}
                  <tr>
                    <td><a href={statisticsPath('video', video.id)}>{video.title || m.shell_untitled()}</a></td>
                    <td class="figure">{formatNumber(video.views)}</td>
                    <td class="figure">{formatWatched(video.watched_ms)}</td>
                  </tr>
                {/each}
              </tbody>
            </table>
          </section>
        {/if}
      {/if}
      {#if collection && !collection.takes_attendance && session.hasAccount}<Attendance {collection} />{/if}
    </div>
  {/if}
</Gate>

<style>
  .page {
    /* The room for the figures to the left of a chart. */
    --plot-axis: 3.25rem;

    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-8);
    max-width: 60rem;
    overflow-wrap: anywhere;
  }

  .head {
    display: flex;
    align-items: flex-start;
    gap: var(--space-1);
    margin: 0 0 calc(-1 * var(--space-3)) -0.5rem;
  }

  .totals {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-3) var(--space-4);
  }

  .totals div {
    flex: auto;
  }

  .totals dd {
    font-size: var(--text-2xl);
    font-weight: 650;
  }

  .hint {
    margin-bottom: var(--space-4);
  }

  /* The tables of all sections have low rows, with their figures at the right. */
  .page :global(.table :is(th, td)) {
    height: auto;
    padding: 0.625rem var(--space-2);
  }

  .page :global(.table .figure) {
    font-variant-numeric: tabular-nums;
    text-align: right;
    white-space: nowrap;
  }
</style>
