<!-- The line of a card that tells about a loan, a hidden shortcut, and the end of the video. -->
<script lang="ts">
  import { isAhead, type Video } from '../../api/video';
  import { formatDate } from '../../utilities/format';
  import { m } from '../../paraglide/messages';

  interface Props {
    video: Video;
    /** True for the editors of the collection that has borrowed the video. Its audience need not know. */
    showsLoan: boolean;
  }
  const { video, showsLoan }: Props = $props();

  const notes = $derived.by(() => {
    const [start, end] = [video.loan?.available_from ?? '', video.available_until ?? ''];
    const found: string[] = [];
    if (showsLoan) found.push(isAhead(start) ? m.loans_lent_from({ date: formatDate(start) }) : m.loans_lent());
    if (showsLoan && video.loan?.needs_launch) found.push(m.loans_needs_launch());
    if (isAhead(end)) found.push(m.ends_until({ time: formatDate(end) }));
    return found.join(' · ');
  });
</script>

{#if video.hidden_from_audience}<p class="hidden">{m.loans_hidden_card()}</p>{/if}
{#if notes}<p class="muted">{notes}</p>{/if}

<style>
  p {
    font-size: var(--text-s);
  }

  .hidden {
    color: var(--warning);
  }
</style>
