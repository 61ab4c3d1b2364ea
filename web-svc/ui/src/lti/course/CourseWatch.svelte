<!-- The watch page in a course, which may count for the gradebook. -->
<script lang="ts">
  import { Play, VideoOff } from 'lucide';
  import type { ComponentProps } from 'svelte';
  import { PROGRESS } from '../../api/lti';
  import EmptyState from '../../components/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import { inCourse } from '../../lib/launch';
  import { m } from '../../paraglide/messages';
  import type { PlayerState } from '../../player/player-state.svelte';
  import ReportNote from '../../statistics/ReportNote.svelte';
  import Watch from '../../watch/Watch.svelte';
  import { course } from './open-course.svelte';

  const route: ComponentProps<typeof Watch> = $props();

  const { info } = $derived(course);
  const counts = $derived(Boolean(info?.counts && !info.teaches && info.video === route.id));
  const text = $derived(m.lti_counts_hint({ platform: info?.platform ?? '' }));
</script>

<Watch
  {...route}
  {missing}
  cover={counts && !course.knowsOfGrade ? cover : undefined}
  note={counts && course.knowsOfGrade ? note : undefined}
/>

{#snippet missing()}
  <EmptyState title={m.lti_missing()} icon={VideoOff}>
    <p>{info?.teaches ? m.lti_missing_instructor() : m.lti_missing_learner()}</p>
    <a class="button primary" href={inCourse('/')}>{m.lti_all_videos()}</a>
  </EmptyState>
{/snippet}

{#snippet cover()}
  <div class="cover">
    <strong>{m.lti_counts()}</strong>
    <p>{text}</p>
    <button class="button primary" type="button" onclick={() => (course.knowsOfGrade = true)}><Icon icon={Play} />{m.lti_watch()}</button>
  </div>
{/snippet}

{#snippet note(player: PlayerState)}
  <div class="note"><ReportNote address={PROGRESS} {text} {player} /></div>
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

  .note {
    margin-bottom: var(--space-3);
  }
</style>
