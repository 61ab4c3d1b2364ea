<script lang="ts">
  import { m } from '../../../paraglide/messages';
  import { findWords, SEARCH_CHARS_MAX, type Search } from './model/replace-words';
  import type { TextEditing } from './model/text-editing.svelte';

  interface Props {
    editing: TextEditing;
    /** Gets the keys of the lines to show, or null for all. */
    onFound(keys: ReadonlySet<string> | null): void;
  }
  const { editing, onFound }: Props = $props();

  const search: Search = $state({ words: '', matchesCase: false, wholeWords: true });
  let replacement = $state('');
  let onlyChanged = $state(false);
  let result = $state('');
  const isSearching = $derived(search.words.trim() !== '');

  export function clear(): void {
    search.words = '';
    find();
  }

  /** Runs only when the search changes, so that a line stays in the list while somebody corrects it. */
  function find(): void {
    onlyChanged = false;
    result = '';
    if (!isSearching) return onFound(null);
    const { lines } = editing;
    const { count, indexes } = findWords(
      lines.map(({ text }) => text),
      search,
    );
    if (count > 0) result = m.edit_text_found({ count });
    else result = indexes.size > 0 ? m.edit_text_similar() : m.watch_found_none();
    onFound(new Set(lines.filter((_, index) => indexes.has(index)).map(({ key }) => key)));
  }

  function showChanged(isOn: boolean): void {
    clear();
    onlyChanged = isOn;
    if (isOn) onFound(new Set(editing.draft.edits.keys()));
  }

  function replaceAll(event: SubmitEvent): void {
    event.preventDefault();
    result = m.edit_text_replaced_count({ count: editing.replaceAll(search, replacement) });
  }

  function undo(): void {
    const count = editing.undo();
    result = count > 0 ? m.edit_text_undone_partly({ count }) : m.edit_text_undone();
  }
</script>

<div class="find">
  <input
    class="input"
    type="search"
    maxlength={SEARCH_CHARS_MAX}
    autocapitalize="off"
    placeholder={m.edit_text_find_replace()}
    aria-label={m.edit_text_find_replace()}
    bind:value={search.words}
    oninput={find}
  />
  {#if isSearching}
    <form onsubmit={replaceAll}>
      <input
        class="input"
        maxlength={SEARCH_CHARS_MAX}
        autocapitalize="off"
        placeholder={m.edit_text_replace_with()}
        aria-label={m.edit_text_replace_with()}
        bind:value={replacement}
      />
      <button class="button" type="submit">{m.edit_text_replace_all()}</button>
    </form>
  {/if}
  <div class="options">
    {#if isSearching}
      <label class="check-row">
        <input class="check" type="checkbox" bind:checked={search.wholeWords} onchange={find} />{m.edit_text_whole_words()}
      </label>
      <label class="check-row">
        <input class="check" type="checkbox" bind:checked={search.matchesCase} onchange={find} />{m.edit_text_match_case()}
      </label>
    {:else}
      <label class="check-row">
        <input class="check" type="checkbox" bind:checked={() => onlyChanged, showChanged} />{m.edit_text_only_changed()}
      </label>
    {/if}
  </div>
  <div class="options">
    <p class="muted" role="status">{result}</p>
    {#if editing.canUndo}<button class="button" type="button" onclick={undo}>{m.edit_text_undo()}</button>{/if}
  </div>
</div>

<style>
  .find {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-2);
  }

  form,
  .options {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2);
  }

  .options {
    gap: 0 var(--space-4);
  }

  form .input,
  p {
    flex: 1 1 8rem;
    min-width: 0;
  }
</style>
