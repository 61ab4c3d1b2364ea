<!-- The page that cuts a video. It opens the editor as soon as the video can be cut. -->
<script lang="ts">
  import { Scissors } from 'lucide';
  import { onMount, untrack } from 'svelte';
  import { getUncut, type Uncut } from '../../api/library/editing';
  import { explain, RequestFailed } from '../../api/problem';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { watchPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import { pageTitle } from '../../components/branding/site.svelte';
  import { dropPrepared } from '../watch/prepare';
  import { WatchedVideo } from '../../video/details/watched-video.svelte';
  import Editor from './Editor.svelte';

  const { id }: { id: string } = $props();

  // App.svelte creates the page anew for each video.
  const watched = new WatchedVideo(untrack(() => id));
  const loading = new Attempt();
  const video = $derived(watched.video);
  /** Names the current file, because another file needs another editor. Null while there is none to cut. */
  const file = $derived(video?.files && !video.files.replacement ? `${video.files.file_name} ${video.original_bytes}` : null);
  const videoState = $derived(video?.state);
  let opened: { file: string; uncut: Uncut } | null = $state.raw(null);
  let failure: unknown = $state.raw(null);
  const isTooEarly = $derived(failure instanceof RequestFailed && failure.problem.status === 409);

  onMount(() => {
    dropPrepared(id);
    const stopLoading = loading.load(async () => void (await watched.latest()));
    return () => {
      stopLoading();
      watched.close();
    };
  });

  $effect(() => {
    if (videoState && file && file !== opened?.file) void open(file);
  });

  async function open(wanted: string): Promise<void> {
    try {
      const uncut = await getUncut(id);
      if (wanted === file && opened?.file !== wanted) opened = { file: wanted, uncut };
      failure = null;
    } catch (error) {
      failure = error;
    }
  }
</script>

<svelte:head><title>{pageTitle(m.cut_title())}</title></svelte:head>

{#snippet empty(title: string, hint = '')}
  <EmptyState {title} icon={Scissors}>
    {#if hint}<p>{hint}</p>{/if}
    <a class="button primary" href={watchPath(id)}>{m.edit_back()}</a>
  </EmptyState>
{/snippet}

{#if loading.error}
  <Notice error={loading.error} />
{:else if watched.gone}
  {@render empty(m.watch_gone())}
{:else if video && !video.can_manage}
  {@render empty(m.shell_not_allowed())}
{:else if video && opened?.file === file}
  <Editor {video} {watched} uncut={opened.uncut} />
{:else if video && (!file || isTooEarly)}
  {@render empty(m.cut_too_early(), video.state === 'failed' ? m.cut_too_early_failed() : m.cut_too_early_hint())}
{:else if file && failure}
  <Notice error={explain(failure)}>
    <button class="button" type="button" onclick={() => void open(file)}>{m.shell_try_again()}</button>
  </Notice>
{/if}
