<script lang="ts">
  import { api, bodyOf } from '../../../api/operations';
  import Notice from '../../../components/feedback/Notice.svelte';
  import ProgressBar from '../../../components/feedback/ProgressBar.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { formatPercent } from '../../../utilities/format';
  import { watchPath } from '../../../utilities/routing/route';
  import { toaster } from '../../../utilities/toast.svelte';
  import { m } from '../../../paraglide/messages';
  import type { Health } from '../health.svelte';
  import type { ChosenVideo } from './timeline-rows';
  import TimelineDialog from './TimelineDialog.svelte';
  import TimelineSearch from './TimelineSearch.svelte';

  const { queue }: { queue: Health['queue'] } = $props();

  const attempt = new Attempt();
  const headingId = $props.id();
  let chosen = $state.raw<ChosenVideo | null>(null);

  async function retry(): Promise<void> {
    const { videos } = await bodyOf(api.POST('/api/v1/admin/jobs/retry'));
    toaster.show(m.machines_retried({ count: videos }));
  }
</script>

<section aria-labelledby={headingId}>
  <div class="section-head">
    <h2 id={headingId}>{m.machines_queue()}</h2>
    {#if queue.failed > 0}
      <button class="button" type="button" disabled={attempt.busy} onclick={() => void attempt.run(retry)}>{m.machines_retry()}</button>
    {/if}
  </div>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <ul>
    <!-- Without a key, because a video that changes its state during the request can be listed twice. -->
    {#each queue.videos as video, i (i)}
      <li>
        <div class="name">
          <a href={watchPath(video.id)}>{video.title}</a>
          <button class="button quiet" type="button" aria-label={m.machines_timeline_of(video)} onclick={() => (chosen = video)}>
            {m.machines_timeline()}
          </button>
        </div>
        {#if video.state === 'failed'}
          <span class="failed">{m.machines_queue_failed()}</span>
        {:else if video.state === 'processing'}
          <span class="muted number">{formatPercent(video.progress)}</span>
          <ProgressBar label={video.title} share={video.progress} />
        {:else}
          <span class="muted">{m.machines_queue_waiting()}</span>
        {/if}
      </li>
    {/each}
  </ul>
  <p class="muted number">{queue.videos.length > 0 ? m.machines_queue_counts(queue) : m.machines_queue_empty()}</p>
  <TimelineSearch onChoose={(video) => (chosen = video)} />
</section>
{#if chosen}<TimelineDialog video={chosen} onClose={() => (chosen = null)} />{/if}

<style>
  li,
  p {
    display: grid;
    gap: var(--space-1);
    padding: var(--space-3) 0;
    border-top: 1px solid var(--line);
  }

  .name {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: center;
    gap: var(--space-3);
  }

  a {
    color: var(--text);
    font-weight: 600;
    text-decoration: none;
    overflow-wrap: anywhere;
  }

  a:hover {
    text-decoration: underline;
  }

  span {
    font-size: var(--text-s);
  }

  .failed {
    color: var(--warning);
  }
</style>
