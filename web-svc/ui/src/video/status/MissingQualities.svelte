<!-- Tells the people who manage a video that its encoding waits for viewers, and lets them order it. -->
<script lang="ts">
  import { Info } from 'lucide';
  import { Attempt } from '../../api/attempt.svelte';
  import { api } from '../../api/operations';
  import type { Video } from '../../api/video';
  import Notice from '../../components/feedback/Notice.svelte';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import type { WatchedVideo } from '../details/watched-video.svelte';

  interface Props {
    video: Video;
    watched: WatchedVideo;
  }
  const { video, watched }: Props = $props();

  const ordering = new Attempt();
  const isOrdered = $derived(video.missing_qualities?.ordered);

  async function order(): Promise<void> {
    await api.POST('/api/v1/videos/{id}/encoding', { params: { path: { id: video.id } } });
    await watched.renew();
  }
</script>

<div class="notice">
  <Icon icon={Info} />
  <div role="status">{isOrdered ? m.watch_qualities_ordered() : m.watch_qualities_missing()}</div>
  {#if !isOrdered}
    <button class="button" type="button" disabled={ordering.busy} onclick={() => void ordering.run(order)}>
      {m.watch_qualities_order()}
    </button>
  {/if}
</div>
{#if ordering.error}<Notice error={ordering.error} />{/if}

<style>
  .notice {
    flex-wrap: wrap;
    align-items: center;
    padding-block: var(--space-2);
  }

  [role='status'] {
    flex: 1 1 14rem;
  }
</style>
