<!-- The curve over a video, with its chapters. For a collection, the videos follow each other like chapters. -->
<script lang="ts">
  import { formatDuration } from '../../utilities/format';
  import { watchPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import { chaptersOf, formatShare, type Statistics } from './figures';
  import Plot from './Plot.svelte';

  interface Props {
    statistics: Statistics;
    /** The id of the video. Null for a collection. */
    video: string | null;
  }
  const { statistics, video }: Props = $props();

  /** A narrower chapter has no room for its number. */
  const NUMBERED_WIDTH_MIN = 4;

  const { retention, retention_ms } = $derived(statistics);
  const chapters = $derived(chaptersOf(statistics));
  const top = $derived(Math.max(1, ...retention.map(({ share }) => share)));
  const x = (time_ms: number): number => (time_ms / Math.max(1, retention_ms)) * 100;
  const y = (share = 0): number => 100 - (share / top) * 100;
  const line = $derived(
    [
      `0,${y(retention[0]?.share)}`,
      ...retention.map(({ time_ms, share }) => `${x(time_ms)},${y(share)}`),
      `100,${y(retention.at(-1)?.share)}`,
    ].join(' '),
  );
  const levels = $derived((top > 2 ? [top / 2, top] : [0.5, 1]).map((share) => ({ height: share / top, text: formatShare(share) })));

  let index = $state(0);
  const chosen = $derived(retention[index] ?? { time_ms: 0, share: 0 });
  const text = $derived.by(() => {
    const chapter = chapters.findLast(({ start_ms }) => start_ms <= chosen.time_ms);
    const time = formatDuration(chosen.time_ms - (video ? 0 : (chapter?.start_ms ?? 0)));
    return [time, formatShare(chosen.share), chapter?.title ?? []].flat().join(' · ');
  });
</script>

<Plot
  label={m.statistics_curve()}
  places={retention.map(({ time_ms }) => x(time_ms) / 100)}
  bind:index
  {text}
  {levels}
  ends={[formatDuration(0), formatDuration(retention_ms)]}
>
  <polygon points="0,100 {line} 100,100" />
  {#each chapters.slice(1) as { start_ms }, at (at)}<line class="border" x1={x(start_ms)} x2={x(start_ms)} y2="100" />{/each}
  <polyline points={line} />
  <line x1={x(chosen.time_ms)} x2={x(chosen.time_ms)} y2="100" />
</Plot>
{#if chapters.length > 0}
  <div class="strip" aria-hidden="true">
    {#each chapters as { title, start_ms, end_ms }, at (at)}
      {#if x(end_ms - start_ms) >= NUMBERED_WIDTH_MIN}
        <span style:left="{x(start_ms)}%" style:width="{x(end_ms - start_ms)}%" {title}><b>{at + 1}</b> {title}</span>
      {/if}
    {/each}
  </div>
  <table class="table">
    <thead>
      <tr><th>{video ? m.statistics_chapter() : m.statistics_video()}</th><th class="figure">{m.statistics_played_by()}</th></tr>
    </thead>
    <tbody>
      {#each chapters as { title, start_ms, share }, at (at)}
        <tr>
          <td>
            <span class="muted number">{at + 1}</span>
            {#if video}<a href={watchPath(video, start_ms / 1000)}>{title}</a>{:else}{title}{/if}
          </td>
          <td class="figure">{share === null ? '' : formatShare(share)}</td>
        </tr>
      {/each}
    </tbody>
  </table>
{/if}

<style>
  polygon {
    fill: var(--accent);
    fill-opacity: 0.14;
  }

  polyline,
  line {
    fill: none;
    stroke: var(--text);
    vector-effect: non-scaling-stroke;
  }

  polyline {
    stroke: var(--accent);
    stroke-width: 2;
    stroke-linejoin: round;
  }

  .border {
    stroke: var(--line-strong);
    stroke-dasharray: 3 3;
  }

  .strip {
    position: relative;
    height: 1.5rem;
    margin: var(--space-1) 0 var(--space-4) var(--plot-axis);
    font-size: var(--text-xs);
    line-height: 1.5rem;
  }

  .strip span {
    position: absolute;
    overflow: hidden;
    padding-left: var(--space-1);
    border-right: 2px solid var(--surface);
    background: var(--fill);
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  td .muted {
    display: inline-block;
    min-width: 1.5rem;
  }
</style>
