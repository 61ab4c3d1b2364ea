<!-- The times and the text of one line. -->
<script lang="ts">
  import { Play, Trash2, Undo2 } from 'lucide';
  import Icon from '../../../components/Icon.svelte';
  import { formatDuration } from '../../../utilities/format';
  import { m } from '../../../paraglide/messages';
  import CueField from './CueField.svelte';
  import CueTime from './CueTime.svelte';
  import { revertLine, type Line } from './model/caption-draft';
  import { withStart } from './model/line-times';
  import type { TextEditing } from './model/text-editing.svelte';

  interface Props {
    editing: TextEditing;
    line: Line;
    onPlay: ((line: Line) => void) | undefined;
  }
  const { editing, line, onPlay }: Props = $props();

  /** The text that the button has removed, and can bring back. */
  let removed = $state('');

  const { of, language } = $derived(editing.track);
  const time = $derived(formatDuration(line.start_ms));
  const former = $derived(line.text ? '' : removed || (editing.draft.cues.get(line.key)?.text ?? ''));
  const hint = $derived(of === 'descriptions' ? m.edit_ad_text_hint() : undefined);

  function removeOrRestore(): void {
    const { key, text } = line;
    if (text || former) editing.change(key, { text: former });
    else revert();
    removed = text;
  }

  function revert(): void {
    editing.draft = revertLine(editing.draft, line.key);
  }

  function isInVideo(time_ms: number): boolean {
    return editing.isOvertaken || time_ms < (editing.video.duration_ms ?? Infinity);
  }

  function playByKey(event: KeyboardEvent): void {
    if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    onPlay?.(line);
  }
</script>

<!-- svelte-ignore a11y_no_static_element_interactions -->
<div class="line" onkeydown={playByKey}>
  <button class="icon-button" type="button" aria-label={m.edit_text_play({ time })} disabled={!onPlay} onclick={() => onPlay?.(line)}>
    <Icon icon={Play} />
  </button>
  <CueTime
    label={m.edit_text_start()}
    problem={m.edit_ad_time_wrong()}
    time_ms={line.start_ms}
    accepts={isInVideo}
    onChange={(start_ms) => editing.change(line.key, withStart(line, start_ms, of))}
  />
  <CueTime
    label={m.edit_text_end()}
    problem={m.edit_text_end_wrong()}
    time_ms={line.end_ms}
    accepts={(end_ms) => end_ms > line.start_ms}
    onChange={(end_ms) => editing.change(line.key, { end_ms })}
  />
  <CueField
    lang={language}
    dir="auto"
    aria-label={m.edit_ad_text({ time })}
    placeholder={former ? m.edit_text_removed() : hint}
    value={line.text}
    oninput={({ currentTarget }) => editing.change(line.key, { text: currentTarget.value })}
  />
  <button
    class="icon-button remove"
    type="button"
    aria-label={former ? m.edit_ad_restore({ time }) : m.edit_ad_remove({ time })}
    onclick={removeOrRestore}
  >
    <Icon icon={former ? Undo2 : Trash2} />
  </button>
</div>
{#if line.theirs !== undefined}
  <p>
    {line.theirs ? m.edit_text_theirs({ text: line.theirs }) : m.edit_text_theirs_removed()}
    <button class="link-button" type="button" onclick={revert}>{m.edit_use_theirs()}</button>
  </p>
{/if}

<style>
  .line {
    display: grid;
    grid-template-columns: auto repeat(2, minmax(0, 6rem)) minmax(0, 1fr) auto;
    align-items: center;
    gap: var(--space-1);
  }

  .remove {
    grid-column: 5;
    color: var(--text-muted);
  }

  p {
    margin-top: var(--space-1);
    color: var(--warning);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }

  @container lines (max-width: 38rem) {
    .line {
      grid-template-columns: auto repeat(2, minmax(0, 7.5rem)) minmax(0, 1fr) auto;
      margin-block: var(--space-1);
    }

    .line > :global(.text) {
      grid-area: 2 / 1 / auto / -1;
    }
  }
</style>
