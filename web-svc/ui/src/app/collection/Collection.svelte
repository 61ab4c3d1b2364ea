<script lang="ts">
  import { Layers, Lock } from 'lucide';
  import { untrack } from 'svelte';
  import Assignments from '../../library/assignments/Assignments.svelte';
  import OpenAssignments from '../../library/assignments/OpenAssignments.svelte';
  import SkeletonCards from '../../video/cards/SkeletonCards.svelte';
  import QuestionList from '../../library/comments/QuestionList.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { loginPath, type DeskTab } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import { m } from '../../paraglide/messages';
  import { pageTitle } from '../../components/branding/site.svelte';
  import Attendance from '../../library/statistics/attendance/Attendance.svelte';
  import Confirmation from '../../library/statistics/progress/Confirmation.svelte';
  import { uploadStatus } from '../../video/file-sender/upload-status.svelte';
  import LoanStart from '../../library/collections/loans/LoanStart.svelte';
  import CollectionHead from './CollectionHead.svelte';
  import DeskTabs from './DeskTabs.svelte';
  import Lessons from './Lessons.svelte';
  import { hasDesk, OpenCollection } from '../../library/collections/open-collection.svelte';

  interface Props {
    /** Null stands for the person's saved videos. */
    id: string | null;
    q?: string;
    /** Opens the share dialog. */
    share?: boolean;
    /** Shows the page to print, if the person has finished the collection. */
    confirmation?: boolean;
    tab?: DeskTab;
  }
  const { id, q = '', share = false, confirmation = false, tab }: Props = $props();

  // App.svelte creates the page anew for each collection.
  const key = untrack(() => id);
  const page = $derived(navigation.keep(`collection ${key}`, () => new OpenCollection(key)));
  const { collection, videos } = $derived(page);
  const title = $derived(key ? (collection?.title ?? m.collections_one()) : m.collections_saved());
  const shownTab = $derived.by(() => {
    if (!collection || !hasDesk(collection)) return undefined;
    const isMissing = (tab === 'people' && !collection.takes_attendance) || (tab === 'questions' && !page.questions);
    return isMissing ? undefined : tab;
  });

  $effect(() => {
    const opened = page;
    return untrack(() => opened.open());
  });

  $effect(() => {
    if (!collection?.can_manage) return;
    uploadStatus.destination = { id: collection.id, title: collection.title };
    return () => (uploadStatus.destination = undefined);
  });
</script>

<svelte:head><title>{pageTitle(title)}</title></svelte:head>

{#if page.gone && session.signedOut}
  <!-- The server does not tell strangers whether a collection exists. -->
  <EmptyState title={m.collections_gone_signed_out()} icon={Lock}>
    <a class="button primary" href={loginPath(navigation.path)}>{m.shell_sign_in()}</a>
  </EmptyState>
{:else if page.gone}
  <EmptyState title={m.collections_gone()} icon={Layers}>
    <p>{m.collections_gone_hint()}</p>
    <a class="button primary" href="/collections">{m.collections_all()}</a>
  </EmptyState>
{:else if page.error && !collection}
  <Notice error={page.error}>
    <TryAgain onLoad={() => void page.load()} />
  </Notice>
{:else if !collection || !videos}
  <div class="skeleton thumb waiting"></div>
  <ul class="grid" aria-busy="true"><SkeletonCards count={8} /></ul>
{:else if confirmation && page.progress?.is_course_finished}
  <Confirmation {collection} progress={page.progress} />
{:else}
  <CollectionHead {collection} {title} {page} {share} />
  {#if page.error}<Notice error={page.error}><TryAgain onLoad={() => void page.load()} /></Notice>{/if}
  {#if hasDesk(collection)}
    <DeskTabs {collection} {page} chosen={shownTab} />
  {:else}
    <OpenAssignments {collection} />
  {/if}

  {#if shownTab === 'assignments'}
    <Assignments {collection} {page} />
  {:else if shownTab === 'questions' && page.questions}
    <QuestionList questions={page.questions} />
  {:else if shownTab === 'people'}
    <div class="people"><Attendance {collection} hasSwitch={false} /></div>
  {:else}
    <Lessons {collection} {videos} {page} {q} />
  {/if}

  {#if page.scheduling}
    <LoanStart id={collection.id} video={page.scheduling} onSave={() => page.load()} onClose={() => (page.scheduling = null)} />
  {/if}
{/if}

<style>
  .people {
    max-width: 60rem;
    overflow-wrap: anywhere;
  }

  .waiting {
    max-width: 17rem;
    margin-bottom: var(--space-8);
  }
</style>
