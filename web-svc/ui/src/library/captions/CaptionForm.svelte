<script lang="ts">
  import Notice from '../../components/feedback/Notice.svelte';
  import type { NewCaption } from '../../api/library/captions-and-poster';
  import { explain, RequestFailed, type Explanation } from '../../api/problem';
  import { inLanguage, languageOfFile, languages, languageName } from '../../api/captions/caption-names';
  import { captionWarnings } from '../../api/captions/caption-warnings';
  import { formatBytes } from '../../utilities/format';
  import { Attempt } from '../../api/attempt.svelte';
  import { m } from '../../paraglide/messages';
  import { CAPTION_BYTES_MAX, LABEL_CHARS_MAX, textsOf, type Caption, type TextKind, type Video } from '../../api/video';
  import { WORDS } from './text-words';

  interface Props {
    video: Video;
    of: TextKind;
    /** The language that is chosen at first, instead of the person's own. */
    suggested?: string;
    /** Returns the stored captions with their warnings. */
    onAdd(caption: NewCaption): Promise<Caption>;
    onDone(): void;
  }
  const { video, of, suggested, onAdd, onDone }: Props = $props();

  /** A language that is not in the list. */
  const OTHER = 'other';
  const known = languages();
  const own = navigator.languages.map((tag) => inLanguage(known, tag)).find(Boolean);

  let file: File | undefined = $state();
  // svelte-ignore state_referenced_locally
  let picked = $state(suggested ?? own?.language ?? OTHER);
  let typed = $state('');
  let label = $state('');
  let forDeaf = $state(false);
  const sending = new Attempt();
  let warnings: string[] = $state([]);

  const language = $derived(picked === OTHER ? typed.trim() : picked);
  const replaced = $derived(textsOf(video, of).find((one) => one.language.toLowerCase() === language.toLowerCase()));
  const tooLarge = $derived(file !== undefined && file.size > CAPTION_BYTES_MAX);

  function onFile(event: Event): void {
    sending.error = null;
    file = (event.currentTarget as HTMLInputElement).files?.[0];
    const guess = file && languageOfFile(file.name, known);
    if (guess) picked = guess;
  }

  async function send(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const chosen = file;
    if (!chosen) return;
    const isAdded = await sending.run(async () => {
      warnings = captionWarnings(await onAdd({ of, language, label: label.trim(), kind: forDeaf ? 'captions' : 'subtitles', file: chosen }));
    }, explainFile);
    if (isAdded && warnings.length === 0) onDone();
  }

  /** In English, the reason also names the first wrong line. */
  function explainFile(error: unknown): Explanation {
    const explanation = explain(error);
    if (!(error instanceof RequestFailed && error.problem.status === 422)) return explanation;
    return { ...explanation, what: WORDS[of].unreadable(), todo: m.edit_no_captions_found_hint(), reference: null };
  }
</script>

{#if warnings.length > 0}
  <div class="added" role="status">
    <p>{WORDS[of].added()}</p>
    <ul class="notice warning">
      {#each warnings as warning, i (i)}<li>{warning}</li>{/each}
    </ul>
    <div class="buttons"><button class="button primary" type="button" onclick={onDone}>{m.edit_done()}</button></div>
  </div>
{:else}
  <form onsubmit={send}>
    <label class="field">
      {m.edit_file()}
      <input class="input" type="file" accept=".vtt,.srt,.ass,.ssa,.ttml,.dfxp,.xml,.itt,.sbv,.lrc,.txt,text/vtt,application/x-subrip" required onchange={onFile} />
    </label>
    {#if tooLarge}<p class="notice warning" role="alert">{m.edit_file_too_large({ size: formatBytes(CAPTION_BYTES_MAX) })}</p>{/if}
    <label class="field">
      {m.edit_language()}
      <select class="input" bind:value={picked}>
        {#each known as { language: tag, name } (tag)}<option value={tag}>{name}</option>{/each}
        <option value={OTHER}>{m.edit_language_other()}</option>
      </select>
    </label>
    {#if picked === OTHER}
      <label class="field">
        {m.edit_language_tag()}
        <input class="input" maxlength="35" required autocapitalize="off" spellcheck="false" bind:value={typed} />
        <span class="hint">{m.edit_language_tag_hint()}</span>
      </label>
    {/if}
    {#if of === 'captions'}
      <label class="field">
        {m.edit_label()}
        <input class="input" maxlength={LABEL_CHARS_MAX} placeholder={languageName(language || 'und')} bind:value={label} />
      </label>
      <label class="check-row"><input class="check" type="checkbox" bind:checked={forDeaf} />{m.edit_for_deaf()}</label>
    {/if}
    {#if replaced}<p class="notice">{replaced.origin === 'uploaded' ? WORDS[of].replaces() : m.edit_hides()}</p>{/if}
    {#if sending.error}<Notice error={sending.error} />{/if}
    <div class="buttons">
      <button class="button" type="button" onclick={onDone}>{m.edit_cancel()}</button>
      <button class="button primary" type="submit" disabled={sending.busy || tooLarge || !file || !language}>
        {sending.busy ? m.edit_adding() : m.edit_add()}
      </button>
    </div>
  </form>
{/if}

<style>
  form,
  .added {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-4);
  }

  .input[type='file'] {
    padding: 0.3125rem;
  }

  .input::file-selector-button {
    height: 1.75rem;
    margin-right: var(--space-3);
    padding: 0 0.625rem;
    border: 0;
    border-radius: var(--radius-s);
    background: var(--fill-strong);
    color: inherit;
    font: inherit;
    font-weight: 600;
    cursor: pointer;
  }

  ul {
    display: grid;
    max-height: 40vh;
    overflow-y: auto;
    overflow-wrap: anywhere;
  }

  .buttons {
    display: flex;
    justify-content: flex-end;
    gap: var(--space-2);
  }
</style>
