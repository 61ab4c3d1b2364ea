<!-- The watch page in a course, which may count for the gradebook. -->
<script lang="ts">
  import { Play, VideoOff } from 'lucide';
  import { onMount, untrack, type ComponentProps } from 'svelte';
  import { RequestFailed } from '../../api/problem';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { inCourse } from '../../utilities/routing/launch';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import { m } from '../../paraglide/messages';
  import type { PlayerState } from '../../video/player/player-state.svelte';
  import Watch from '../watch/Watch.svelte';
  import { describeCounting, describeShare } from '../../site/lti/grades/grade-texts';
  import { Grade, startOfGap_s } from '../../site/lti/grades/grade.svelte';
  import GradeNote from '../../site/lti/grades/GradeNote.svelte';
  import PlainNote from '../../site/lti/grades/PlainNote.svelte';
  import { course } from './open-course.svelte';

  const route: ComponentProps<typeof Watch> = $props();

  // App.svelte creates the page anew for each video.
  const grade = new Grade(untrack(() => route.id));
  const loading = new Attempt();
  const { info } = $derived(course);
  const counted = $derived(grade.progress?.counted);
  const isLinked = $derived(info?.video === route.id);
  /** The link is graded, but the person teaches the course. They may have switched to the role of a learner. */
  const isPreview = $derived(Boolean(isLinked && info?.counts && !counted && grade.progress?.course_has_grades));
  const needsCover = $derived(Boolean(counted) || Boolean(grade.progress?.has_graded_link && !info?.teaches && !isPreview));
  let isLoaded = $state(false);
  let isInformed = $state(false);
  let gap_ms: number | null = $state(null);

  onMount(() => void loading.run(load));

  /** Nothing plays before the learner knows if it counts. */
  async function load(): Promise<void> {
    try {
      await grade.load();
    } catch (error) {
      // The watch page explains a missing video.
      if (!(error instanceof RequestFailed && error.problem.status === 404)) throw error;
    }
    gap_ms = counted?.resume_ms ?? null;
    isLoaded = true;
  }

  function resumeAt(duration_s: number): number | undefined {
    return gap_ms === null ? undefined : startOfGap_s(gap_ms, duration_s);
  }
</script>

{#if isLoaded}
  {#if isLinked && info?.teaches && info.has_unused_column}<PlainNote text={m.lti_unused_column()} />{/if}
  <Watch
    {...route}
    {missing}
    {resumeAt}
    cover={needsCover && !isInformed ? cover : undefined}
    note={needsCover && !isInformed ? undefined : note}
  />
{:else if loading.error}
  <Notice error={loading.error}>
    <TryAgain onLoad={() => void loading.run(load)} />
  </Notice>
{/if}

{#snippet missing()}
  <EmptyState title={m.lti_missing()} icon={VideoOff}>
    <p>{info?.teaches ? m.lti_missing_instructor() : m.lti_missing_learner()}</p>
    <a class="button primary" href={inCourse('/')}>{m.lti_all_videos()}</a>
  </EmptyState>
{/snippet}

{#snippet cover()}
  <div class="cover">
    <strong>{counted ? m.lti_counts() : m.lti_not_counted()}</strong>
    <p>{counted ? describeCounting(counted) : m.lti_not_counted_hint()}</p>
    {#if counted?.percent}<p>{describeShare(counted)}</p>{/if}
    <button class={['button', { primary: counted }]} type="button" onclick={() => (isInformed = true)}>
      <Icon icon={Play} />{counted ? m.lti_watch() : m.lti_watch_anyway()}
    </button>
  </div>
{/snippet}

{#snippet note(player: PlayerState)}
  {#if isPreview}
    <PlainNote text={m.lti_counts_for_learners()} />
  {:else if counted || !info?.teaches}
    <GradeNote {grade} {player} />
  {/if}
{/snippet}

<style>
  .cover {
    display: grid;
    place-content: center;
    justify-items: center;
    gap: var(--space-3);
    width: 100%;
    max-height: 70dvh;
    padding: var(--space-4);
    border-radius: var(--player-radius, var(--radius-l));
    background: var(--fill);
    text-align: center;
    aspect-ratio: 16 / 9;
  }

  strong {
    font-size: var(--text-xl);
  }

  p {
    max-width: 28rem;
  }
</style>
