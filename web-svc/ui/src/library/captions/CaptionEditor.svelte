<script lang="ts">
  import { untrack } from 'svelte';
  import { captionName, languageName } from '../../api/captions/caption-names';
  import { getCaptionsInTimeOf } from '../../api/captions/earlier-times';
  import { deleteCaption, getCaptionVersion, getVideo, putCaption, type CaptionVersion } from '../../api/client';
  import { pollVideo } from '../../api/live';
  import { isOutdated } from '../../api/problem';
  import { areCaptionsGrowing, generationOf, isActive } from '../../api/video';
  import Dialog from '../../components/Dialog.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatDuration, formatPercent } from '../../lib/format';
  import { navigation } from '../../lib/routing/navigation.svelte';
  import { toaster } from '../../lib/toast.svelte';
  import { m } from '../../paraglide/messages';
  import { textFilter } from '../search/marked-words';
  import { fileOf, haveSameTexts, isUnsaved, mergeDraft, newDraft, type Draft } from './caption-draft';
  import { readTexts } from './caption-texts';
  import type { Correction } from './correct-captions';
  import CueField from './CueField.svelte';
  import DescriptionEditor from './descriptions/DescriptionEditor.svelte';
  import { WORDS } from './text-words';

  interface Props extends Correction {
    version: CaptionVersion;
    /** Corrections from an earlier visit of the dialog. */
    kept?: Draft;
    /** Gets the corrections that are not saved. */
    onClose(unsaved: Draft | null): void;
  }
  const { id, of = 'captions', caption, start_s, onChange, version, kept, onClose }: Props = $props();

  /** The captions can change again between the check and the request that saves them. */
  const TRIES_MAX = 5;

  // The dialog is made anew for every file.
  // svelte-ignore state_referenced_locally
  let draft = $state(kept ?? newDraft(version));
  const cues = $derived(readTexts(draft.file));
  // svelte-ignore state_referenced_locally
  const first = start_s === undefined ? null : cues.findLast(({ start_ms }) => start_ms <= Math.round(start_s * 1000))?.key;

  const formId = $props.id();
  const { path } = navigation;
  const saving = new Attempt();
  let open = $state(true);
  /** Nothing is left to keep: the person has saved or cancelled. */
  let isSettled = false;
  /** The change on the server that has stopped the last attempt to save. */
  let news: string | null = $state(null);
  // svelte-ignore state_referenced_locally
  let video = $state.raw(version.video);
  const isGrowing = $derived(of === 'captions' && areCaptionsGrowing(video, caption.language));
  /** A cut or a new file can become ready while the editor plays the video. */
  const mayChange = $derived(isGrowing || (of === 'descriptions' && isActive(video)));
  const playing = $derived(generationOf(video));
  const isOvertaken = $derived(Boolean(playing && draft.version.generation) && playing !== draft.version.generation);
  const name = $derived(version.caption ? captionName(version.caption) : languageName(caption.language));

  let words = $state('');
  const found = $derived(words.trim() ? find(words) : null);

  $effect(() => {
    // The back button leads to another page.
    if (navigation.path !== path) open = false;
    if (!open) onClose(!isSettled && isUnsaved(draft) ? $state.snapshot(draft) : null);
  });

  $effect(() => (mayChange ? pollVideo(id, { onChange: (change) => (video = change.video), onDeleted: () => undefined }) : undefined));

  // A draft without changes simply continues with the new version.
  $effect(() => {
    if (isOvertaken && !untrack(isBegun)) void untrack(() => saving.run(startAgain));
  });

  function isBegun(): boolean {
    return isUnsaved(draft) || draft.added.length > 0;
  }

  async function startAgain(): Promise<void> {
    const latest = await getCaptionVersion(id, caption.language, of);
    video = latest.video;
    if (!isBegun()) draft = newDraft(latest);
  }

  /** Sentences often go on in the next text, so words that no single text contains are searched in two. */
  function find(words: string): Set<number> {
    const isMatch = textFilter(words);
    const textAt = (i: number): string => cues[i]?.text ?? '';
    const all = cues.map((_, i) => i);
    const single = all.filter((i) => isMatch(textAt(i)));
    if (single.length > 0) return new Set(single);
    return new Set(all.filter((i) => isMatch(`${textAt(i - 1)} ${textAt(i)}`) || isMatch(`${textAt(i)} ${textAt(i + 1)}`)));
  }

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (saving.busy) return;
    isSettled = !isUnsaved(draft);
    if (!isSettled && !((await saving.run(saveUnlessChanged)) && isSettled)) return;
    open = false;
    toaster.show(isOvertaken ? m.edit_text_moved() : m.edit_text_saved());
  }

  /** Saves, unless there is news that the person has to see first. */
  async function saveUnlessChanged(): Promise<void> {
    const knowsOfGrowth = isGrowing;
    news = null;
    for (let attempt = 1; !isSettled; attempt += 1) {
      take(await getCaptionsInTimeOf(draft.version.generation, id, caption.language, of));
      if (news || (isGrowing && !knowsOfGrowth)) return;
      try {
        await send();
        isSettled = true;
      } catch (error) {
        if (!isOutdated(error) || attempt >= TRIES_MAX) throw error;
      }
    }
    onChange((await getVideo(id)).video);
  }

  async function send(): Promise<void> {
    const { caption: stored, generation } = draft.version;
    const { language, kind, label } = stored ?? caption;
    const file = fileOf(draft);
    // The server takes no file without texts.
    const isEmptied = of === 'descriptions' && readTexts(file).length === 0;
    if (!isEmptied) await putCaption(id, { of, language, kind, label, generation, file: new Blob([file], { type: 'text/vtt' }) }, stored?.etag);
    else if (stored) await deleteCaption(id, language, stored.etag, of);
  }

  /** Merges the server's version into the draft. Automatic captions that have only grown are no news. */
  function take(latest: CaptionVersion): void {
    const known = draft.version;
    video = latest.video;
    if (latest.file === known.file || (isOvertaken && haveSameTexts(latest.file, known.file))) {
      draft.version = latest;
    } else if (!latest.file) {
      draft.version = latest;
      news = WORDS[of].deletedMeanwhile();
    } else {
      draft = mergeDraft(draft, latest);
      const hasOnlyGrown = known.caption?.automatic && latest.caption?.automatic && Object.keys(draft.theirs).length === 0;
      if (!hasOnlyGrown) news = WORDS[of].changedMeanwhile();
    }
    if (known.generation && latest.generation !== known.generation) news = `${m.edit_other_file()} ${m.edit_other_file_hint()}`;
  }

  function cancel(): void {
    isSettled = true;
    open = false;
  }

  function warnBeforeClosing(event: BeforeUnloadEvent): void {
    if (!isSettled && isUnsaved(draft)) event.preventDefault();
  }
</script>

<svelte:window onbeforeunload={warnBeforeClosing} />

<Dialog title={WORDS[of].edit({ name })} {footer} bind:open>
  {#if of === 'descriptions'}
    <DescriptionEditor language={caption.language} {formId} {isOvertaken} {dispute} onSubmit={save} bind:video bind:draft />
  {:else}
    <div class="editor">
      <div class="find">
        <input class="input" type="search" placeholder={m.edit_text_find()} aria-label={m.edit_text_find()} bind:value={words} />
      </div>
      {#if found?.size === 0}<p class="muted" role="status">{m.watch_found_none()}</p>{/if}
      <form id={formId} onsubmit={save}>
        <ol>
          {#each cues as cue, i (cue.key)}
            <li hidden={found !== null && !found.has(i)}>
              <label>
                <span class="muted number">{formatDuration(cue.start_ms)}</span>
                <CueField lang={caption.language} placeholder={m.edit_text_removed()} data-focus={cue.key === first || undefined} bind:value={draft.texts[i]} />
              </label>
              {@render dispute(cue.key)}
            </li>
          {/each}
        </ol>
      </form>
    </div>
  {/if}
</Dialog>

{#snippet dispute(key: string)}
  {@const theirs = draft.theirs[key]}
  {#if theirs !== undefined}<p class="theirs">{theirs ? m.edit_text_theirs({ text: theirs }) : m.edit_text_theirs_removed()}</p>{/if}
{/snippet}

{#snippet footer()}
  {#if news}<p class="notice warning" role="alert">{news}</p>{/if}
  {#if isGrowing}
    <p class="notice">
      <span><span role="alert">{m.edit_text_growing()}</span> {m.edit_text_growing_hint({ share: formatPercent(video.transcription?.progress ?? 0) })}</span>
    </p>
  {/if}
  {#if saving.error}<Notice error={saving.error} />{/if}
  <button class="button" type="button" onclick={cancel}>{m.edit_cancel()}</button>
  <button class="button primary" type="submit" form={formId} disabled={saving.busy}>{#if saving.busy}{m.edit_saving()}{:else if isGrowing}{m.edit_save_and_stop()}{:else}{m.edit_save()}{/if}</button>
{/snippet}

<style>
  /* The search field and the buttons stay where they are while the list gets shorter. */
  :global(.dialog:has(> .dialog-body > .editor li:nth-child(9))) {
    height: 100dvh;
  }

  :global(.dialog-body:has(> .editor)) {
    flex: 1;
  }

  :global(.dialog-foot > .notice) {
    flex-basis: 100%;
  }

  .find {
    position: var(--sticky);
    z-index: 1;
    top: 0;
    padding: var(--space-1) 0 var(--space-3);
    background: var(--surface-raised);
  }

  /* A lecture has more than a thousand texts. The browser draws only those in sight. */
  li {
    margin: 0 -0.25rem;
    padding: 0.25rem;
    content-visibility: auto;
    contain-intrinsic-size: auto 3rem;
  }

  label {
    display: grid;
    grid-template-columns: minmax(2.5rem, auto) minmax(0, 1fr);
    gap: var(--space-2);
  }

  label > .number {
    padding-top: 0.625rem;
    font-size: var(--text-s);
  }

  .theirs {
    margin: var(--space-1) 0 0 3rem;
    color: var(--warning);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
</style>
