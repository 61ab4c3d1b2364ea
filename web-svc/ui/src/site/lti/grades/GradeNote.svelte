<!-- Tells a learner how much has counted, and reports what they play. Or it tells them that watching does not count. -->
<script lang="ts">
  import { on } from 'svelte/events';
  import { gradePath } from '../../../api/site/lti';
  import { m } from '../../../paraglide/messages';
  import type { PlayerState } from '../../../video/player/player-state.svelte';
  import ReportNote from '../../../library/statistics/ReportNote.svelte';
  import { describeCounting, describeShare } from './grade-texts';
  import { startOfGap_s, type Grade } from './grade.svelte';
  import PlainNote from './PlainNote.svelte';

  const { grade, player }: { grade: Grade; player: PlayerState } = $props();

  const { progress } = $derived(grade);
  const counted = $derived(progress?.counted);
  const gap_ms = $derived(counted?.resume_ms ?? null);

  $effect(() => on(window, 'reportsdelivered', () => void grade.load().catch(() => undefined)));
</script>

{#if counted}
  <div>
    <ReportNote address={gradePath(grade.video)} text={describeCounting(counted)} {player} onAnswer={(answer) => grade.follow(answer)}>
      <strong>{describeShare(counted)}</strong>
      {#if player.ended && gap_ms !== null}
        <button class="link-button" type="button" onclick={() => player.playFrom(startOfGap_s(gap_ms, player.duration_s))}>
          {m.lti_play_gap()}
        </button>
      {/if}
    </ReportNote>
  </div>
{:else if progress?.has_graded_link}
  <PlainNote text={`${m.lti_not_counted()}. ${m.lti_not_counted_hint()}`} />
{:else if progress?.course_has_grades}
  <PlainNote text={m.lti_no_known_grade()} />
{/if}

<style>
  div {
    margin-bottom: var(--space-3);
  }
</style>
