<!-- "3 of 5 finished", for a learner. -->
<script lang="ts">
  import { CircleCheck, Printer } from 'lucide';
  import ProgressBar from '../../../components/feedback/ProgressBar.svelte';
  import Icon from '../../../components/Icon.svelte';
  import { collectionPath } from '../../../utilities/routing/route';
  import { m } from '../../../paraglide/messages';
  import type { OwnProgress } from './shares';

  const { id, progress }: { id: string; progress: OwnProgress } = $props();

  const { finished, total, finished_all } = $derived(progress.completion);
  const label = $derived(m.progress_count({ finished, total }));
  const unavailable = $derived(total - finished - progress.videos.filter((share) => !share.finished).length);
</script>

{#if total > 0}
  <div>
    {#if finished_all}
      <strong class="finished"><Icon icon={CircleCheck} />{label}</strong>
      {#if progress.is_course_finished}
        <a class="button" href="{collectionPath(id)}?confirmation"><Icon icon={Printer} />{m.progress_open_confirmation()}</a>
      {:else}
        <p class="muted">{m.progress_more_follow()}</p>
      {/if}
    {:else}
      <strong>{label}</strong>
      <ProgressBar {label} share={finished / total} />
      <p class="muted">{m.progress_rule()}</p>
      {#if unavailable > 0}<p>{m.progress_unavailable({ count: unavailable })}</p>{/if}
    {/if}
  </div>
{/if}

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-1) var(--space-4);
    margin-top: var(--space-3);
  }

  div :global(.progress) {
    flex: 0 1 10rem;
  }

  .finished {
    display: flex;
    align-items: center;
    gap: var(--space-1);
    color: var(--accent);
  }

  p {
    flex-basis: 100%;
    font-size: var(--text-s);
  }
</style>
