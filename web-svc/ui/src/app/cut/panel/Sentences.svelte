<!-- The transcript of the uncut video. A click strikes a sentence out, or brings it back. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { languageName } from '../../../api/captions/caption-names';
  import type { Uncut } from '../../../api/library/editing';
  import { formatDuration } from '../../../utilities/format';
  import { addressForElement } from '../../../utilities/routing/launch';
  import { m } from '../../../paraglide/messages';
  import { loadCues } from '../../../library/captions/transcript-lines';
  import type { Editing } from '../model/editing.svelte';
  import { indexFrom } from '../model/parts';
  import { fateOf, isDropped, sentencesOf, strike, type Sentence } from '../model/sentences';

  interface Props {
    editing: Editing;
    captions: Uncut['captions'];
    spoken: string | null | undefined;
  }
  const { editing, captions, spoken }: Props = $props();
  const { draft, frames, preview } = $derived(editing);

  let caption = $state.raw(untrack(() => captions.find(({ language }) => language === spoken) ?? captions[0]));
  let sentences: Sentence[] = $state.raw([]);
  let hasFailed = $state(false);
  let list: HTMLElement | undefined = $state();
  /** Only this row is reached with Tab, because there can be thousands. The arrow keys reach the others. */
  let focused = $state(0);
  /** Shift extends a click to the sentence that was clicked before. */
  let anchor: number | null = null;

  const current = $derived(indexFrom(sentences, preview.frame));

  $effect(() => void load(caption));

  $effect(() => {
    const row = list?.children[current];
    if (!list || !(row instanceof HTMLElement)) return;
    // The list must not move below a pointer that is about to click.
    if (list.matches(':hover') && matchMedia('(hover: hover)').matches) return;
    const top = row.offsetTop - list.scrollTop;
    if (top < 0 || top + row.offsetHeight > list.clientHeight) list.scrollTop = row.offsetTop - list.clientHeight / 3;
  });

  async function load(wanted: typeof caption): Promise<void> {
    if (!wanted) return;
    const cues = await addressForElement(wanted.url)
      .then(loadCues)
      .catch(() => null);
    if (wanted !== caption) return;
    [sentences, hasFailed, focused, anchor] = [sentencesOf(cues ?? [], frames), cues === null, 0, null];
  }

  function toggle(index: number, removes: boolean, { shiftKey }: MouseEvent): void {
    const other = shiftKey ? (anchor ?? index) : index;
    editing.change(strike(draft.keep, sentences, [Math.min(index, other), Math.max(index, other)], removes, frames));
    anchor = index;
  }

  function moveFocus(event: KeyboardEvent, index: number, column: number): void {
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (!step) return;
    event.preventDefault();
    list?.children[index + step]?.querySelectorAll('button')[column]?.focus();
  }
</script>

{#if captions.length > 1}
  <select class="input" aria-label={m.cut_language()} bind:value={caption}>
    {#each captions as option (option.language)}<option value={option}>{languageName(option.language)}</option>{/each}
  </select>
{/if}
{#if !caption}
  <p>{m.cut_no_transcript()}</p>
{:else if hasFailed}
  <p role="alert">
    {m.cut_transcript_failed()}
    <button class="link-button" type="button" onclick={() => void load(caption)}>{m.shell_try_again()}</button>
  </p>
{:else}
  <p>{m.cut_strike_hint()}</p>
  <ol bind:this={list}>
    {#each sentences as sentence, index (sentence)}
      {const fate = $derived(fateOf(sentence, draft.keep, frames))}
      {const tabindex = $derived(index === focused ? 0 : -1)}
      <li class={{ current: index === current }} onfocusin={() => (focused = index)}>
        <button
          class="time number"
          type="button"
          {tabindex}
          onclick={() => preview.seek(sentence.start)}
          onkeydown={(event) => moveFocus(event, index, 0)}
        >
          {formatDuration(Math.floor(sentence.start / frames.per_s) * 1000)}
        </button>
        <button
          class="words"
          type="button"
          {tabindex}
          aria-pressed={fate === 'damaged' ? 'mixed' : fate === 'removed'}
          onclick={(event) => toggle(index, fate !== 'removed', event)}
          onkeydown={(event) => moveFocus(event, index, 1)}
        >
          <span lang={caption.language} dir="auto">
            {#each sentence.cues as cue, i (i)}
              <span class={{ struck: fate === 'removed' || (fate === 'damaged' && isDropped(cue, draft.keep, frames)) }}>
                {`${cue.text} `}
              </span>
            {/each}
          </span>
          {#if fate === 'damaged'}<small>{m.cut_partly()}</small>{/if}
        </button>
      </li>
    {/each}
  </ol>
{/if}

<style>
  select {
    flex: none;
  }

  li {
    display: flex;
    align-items: baseline;
    border-radius: var(--radius-m);
  }

  .current {
    background: var(--fill);
  }

  li button {
    padding: calc((var(--control) - 1.5rem) / 2) var(--space-2);
    border: 0;
    border-radius: var(--radius-m);
    background: none;
    outline-offset: -2px;
    text-align: start;
  }

  li button:hover {
    background: var(--fill);
  }

  .time {
    min-width: 3.25rem;
    color: var(--accent);
    font-size: var(--text-s);
  }

  .words {
    display: grid;
    flex: 1;
    overflow-wrap: anywhere;
  }

  .struck {
    color: var(--text-muted);
    text-decoration: line-through var(--danger);
  }

  small {
    color: var(--warning);
    font-size: var(--text-xs);
  }
</style>
