<script lang="ts">
  import { ChevronLeft } from 'lucide';
  import { onMount, tick, untrack } from 'svelte';
  import type { Video } from '../../api/video';
  import { isPlayable } from '../../api/video';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { watchPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import VideoFile from '../../library/replace/VideoFile.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import SlidesSwitch from '../../video/slides/SlidesSwitch.svelte';
  import { dropPrepared } from '../watch/prepare';
  import { WatchedVideo } from '../../video/details/watched-video.svelte';
  import Captions from '../../library/captions/Captions.svelte';
  import ChannelSwitch from '../../library/channels/ChannelSwitch.svelte';
  import { launch } from '../../utilities/routing/launch';
  import EditForm from './EditForm.svelte';
  import Poster from './Poster.svelte';

  interface Props {
    id: string;
  }
  const { id }: Props = $props();

  // App.svelte creates the page anew for each video.
  const watched = new WatchedVideo(untrack(() => id));
  const loading = new Attempt();
  /** The state of the video from which the form starts. */
  let start: Video | null = $state.raw(null);

  onMount(() => {
    dropPrepared(id);
    const stopLoading = loading.load(async () => {
      start = await watched.latest();
      await tick();
      if (['#captions', '#file'].includes(location.hash)) document.querySelector(location.hash)?.scrollIntoView();
    });
    return () => {
      stopLoading();
      watched.close();
    };
  });

  function leave(): void {
    navigation.finish(watchPath(id));
  }
</script>

<svelte:head><title>{pageTitle(m.edit_title())}</title></svelte:head>

{#if loading.error}
  <Notice error={loading.error} />
{:else if start && !start.can_manage}
  <EmptyState title={m.shell_not_allowed()}>
    <a class="button primary" href={watchPath(id)}>{m.edit_back()}</a>
  </EmptyState>
{:else if start && watched.video}
  <div class="page">
    <div class="head">
      <a class="icon-button" href={watchPath(id)} aria-label={m.edit_back()}><Icon icon={ChevronLeft} /></a>
      <h1>{m.edit_title()}</h1>
    </div>
    {#if isPlayable(watched.video)}<Poster video={watched.video} onChoose={(choice, generation) => watched.choosePoster(choice, generation)} />{/if}
    <EditForm {start} latest={watched.video} onDone={leave} />
    {#if !launch.token}<ChannelSwitch video={watched.video} onChange={(changed) => watched.replace(changed)} />{/if}
    {#if watched.video.files && watched.video.state !== 'uploading' && !watched.video.live}<VideoFile video={watched.video} files={watched.video.files} {watched} />{/if}
    <Captions video={watched.video} {watched} />
    <!-- Owners can hide slides before they are read. -->
    {#if watched.video.width !== 0}
      <SlidesSwitch video={watched.video} onChange={(changed) => watched.replace(changed)} />
    {/if}
  </div>
{/if}

<style>
  .page {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-6);
    max-width: 46rem;
  }

  .head {
    display: flex;
    align-items: center;
    gap: var(--space-1);
    margin-left: -0.5rem;
  }
</style>
