<!-- Offers to remove the silence at the start and at the end, as long as the cuts keep it. -->
<script lang="ts">
  import { VolumeX } from 'lucide';
  import type { Waveform } from '../../api/library/editing';
  import Icon from '../../components/Icon.svelte';
  import { formatDuration } from '../../utilities/format';
  import { m } from '../../paraglide/messages';
  import type { Editing } from './model/editing.svelte';
  import { keptIn, remove } from './model/parts';
  import { findSound } from './model/peaks';

  const { editing, pieces }: { editing: Editing; pieces: Waveform[] } = $props();
  const { draft, frames } = $derived(editing);

  /** Less silence is not worth a cut. */
  const SILENCE_MIN_S = 1;

  const sound = $derived(findSound(pieces));
  const silences = $derived.by(() => {
    if (!sound) return [];
    const before = { start: 0, end: frames.nearest(sound.start_ms) };
    const after = { start: frames.nearest(sound.end_ms), end: frames.total };
    return [before, after].filter((silence) => keptIn(draft.keep, silence) >= SILENCE_MIN_S * frames.per_s);
  });
  const time = $derived(formatDuration(frames.toMs(silences.reduce((sum, silence) => sum + keptIn(draft.keep, silence), 0))));
  const text = $derived(silences.length > 1 ? m.cut_silence_both : silences[0]?.start === 0 ? m.cut_silence_start : m.cut_silence_end);
</script>

{#if silences.length > 0}
  <div class="notice">
    <Icon icon={VolumeX} />
    <div>{text({ time })}</div>
    <button class="button" type="button" onclick={() => editing.change(silences.reduce(remove, draft.keep))}>
      {m.cut_silence_remove()}
    </button>
  </div>
{/if}

<style>
  .notice {
    align-items: center;
    padding-block: var(--space-2);
  }
</style>
