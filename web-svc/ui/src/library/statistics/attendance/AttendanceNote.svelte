<!-- Tells a person that a collection records what they watch. -->
<script lang="ts">
  import { attendanceOf, type Video } from '../../../api/video';
  import { m } from '../../../paraglide/messages';
  import type { PlayerState } from '../../../video/player/player-state.svelte';
  import ReportNote from '../ReportNote.svelte';

  const { video, player }: { video: Video; player: PlayerState } = $props();
  const attendance = $derived(attendanceOf(video));
  const address = $derived(attendance?.report);
  const text = $derived.by(() => {
    if (attendance?.title) return m.statistics_note_named({ title: attendance.title });
    return attendance?.owner ? m.statistics_note_owner({ name: attendance.owner }) : m.statistics_note();
  });
</script>

{#if address}
  {#key address}<ReportNote {address} {text} {player} onAnswer={() => dispatchEvent(new Event('reportsdelivered'))} />{/key}
{/if}
