<!-- Watching also counts outside the platform, for people who have joined their accounts. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { m } from '../../../paraglide/messages';
  import type { PlayerState } from '../../../video/player/player-state.svelte';
  import { Grade } from './grade.svelte';
  import GradeNote from './GradeNote.svelte';
  import PlainNote from './PlainNote.svelte';

  const { id, player }: { id: string; player: PlayerState } = $props();

  const grade = new Grade(untrack(() => id));
</script>

{#await grade.load() then}
  <GradeNote {grade} {player} />
{:catch}
  <PlainNote text={m.lti_grade_unknown()} />
{/await}
