<!-- Loads a launch, and then shows the ordinary pages in the frame of its course. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { whenSignedOut } from '../../api/client';
  import { getCollection } from '../../api/library/collections';
  import { getLaunch } from '../../api/site/lti';
  import App from '../shell/App.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { language } from '../../utilities/language.svelte';
  import { launch } from '../../utilities/routing/launch';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { collectionPath, watchPath } from '../../utilities/routing/route';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import Ended from '../../site/lti/Ended.svelte';
  import { coursePages } from './course-pages';
  import CourseFrame from './CourseFrame.svelte';
  import { course, isRecorderWindow } from './open-course.svelte';

  interface Props {
    /** The collection. */
    id: string;
    /** False after a reload, which stays on its page. */
    isNew: boolean;
  }
  const { id, isNew }: Props = $props();

  const loading = new Attempt();
  const isPicker = $derived(Boolean(course.info?.picker) && !isRecorderWindow);
  const pages = $derived(coursePages(isPicker));

  whenSignedOut(() => (course.hasEnded = true));

  onMount(() => {
    // The router has read the address before it knew the course.
    navigation.replace(isNew ? collectionPath(id) : location.pathname + location.search);
    void loading.run(load);
  });

  async function load(): Promise<void> {
    // If the collection does not load, its page says why.
    const [info, collection] = await Promise.all([getLaunch(), getCollection(id).catch(() => null)]);
    if (isNew && info.video && !info.picker) navigation.replace(watchPath(info.video));
    launch.isOfVideo = Boolean(info.video);
    if (info.locale) await language.suggest(info.locale);
    course.title = collection?.title ?? info.platform;
    course.info = info;
  }
</script>

{#if course.info}
  <App Frame={CourseFrame} {pages} />
{:else}
  <main>
    {#if course.hasEnded}
      <Ended />
    {:else if loading.error}
      <Notice error={loading.error}>
        <TryAgain onLoad={() => void loading.run(load)} />
      </Notice>
    {/if}
  </main>
{/if}

<style>
  main {
    min-height: 100dvh;
    padding: var(--space-4);
    background: var(--surface);
  }
</style>
