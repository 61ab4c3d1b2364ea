<!-- Tells the people who manage a video about cuts or a new file that viewers do not get yet. -->
<script lang="ts">
  import { CircleAlert } from 'lucide';
  import type { Snippet } from 'svelte';
  import { explainFailure } from '../../api/problem';
  import { pendingEdit, type Video } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { m } from '../../paraglide/messages';
  import type { WatchedVideo } from '../details/watched-video.svelte';

  interface Props {
    video: Video;
    watched: WatchedVideo;
    /** Further buttons. */
    children?: Snippet;
  }
  const { video, watched, children }: Props = $props();

  const retrying = new Attempt();
  const edit = $derived(pendingEdit(video));
  const hasFailed = $derived(video.state === 'failed');
  const name = $derived(video.files?.replacement ?? '');
</script>

{#if edit}
  <div class={['notice', { danger: hasFailed }]}>
    {#if hasFailed}<Icon icon={CircleAlert} />{:else}<span class="ring" style:--value={Math.max(0.08, video.progress)}></span>{/if}
    <div role="status">
      {#if hasFailed}
        {edit === 'cuts' ? m.cut_failed() : m.replace_failed({ name })}
        {explainFailure(video)}
      {:else}
        {edit === 'cuts' ? m.cut_pending() : m.replace_pending({ name })}
      {/if}
      {#if video.playable}{m.cut_former_plays()}{/if}
    </div>
    {#if hasFailed}
      <button class="button" type="button" disabled={retrying.busy} onclick={() => void retrying.run(() => watched.retry())}>
        {m.shell_try_again()}
      </button>
    {/if}
    {@render children?.()}
  </div>
  {#if retrying.error}<Notice error={retrying.error} />{/if}
{/if}

<style>
  .notice {
    align-items: center;
    padding-block: var(--space-2);
    overflow-wrap: anywhere;
  }

  .ring {
    width: 1.25rem;
    height: 1.25rem;
    color: var(--accent);
  }
</style>
