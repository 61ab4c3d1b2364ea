/** One visit of the editor: its draft, the copy in the browser, and saving. */

import { captionWarnings } from '../../../../api/captions/caption-warnings';
import { getCaptionsInTimeOf } from '../../../../api/captions/earlier-times';
import { changeVideo, getVideo } from '../../../../api/client';
import { deleteCaption, getCaptionVersion, putCaption, type CaptionVersion } from '../../../../api/library/captions-and-poster';
import { isOutdated } from '../../../../api/problem';
import { areCaptionsGrowing, generationOf, type Caption, type Video } from '../../../../api/video';
import { m } from '../../../../paraglide/messages';
import type { TimedText } from '../../caption-texts';
import { keepEdits, readEdits, type KeptDraft, type Track } from '../../kept-drafts.svelte';
import { WORDS } from '../../text-words';
import {
  changeLines,
  fileOf,
  hasChangedTexts,
  hasDisputes,
  haveSameTexts,
  linesOf,
  mergeDraft,
  newDraft,
  restoreDraft,
  type Draft,
} from './caption-draft';
import { replaceWords, type Search } from './replace-words';
import { withChapters } from './slide-chapters';

/** The texts can change again between the check and the request that saves them. */
const TRIES_MAX = 5;
/** After Replace all, a draft can be too large to store with every key. */
const KEEP_DELAY_MS = 500;

type Replacement = { key: string; before: string; after: string }[];

export class TextEditing {
  readonly track: Track;
  video: Video;
  /** A change on the server that the person has to see before saving. */
  news: string | null = $state(null);
  /** The draft comes from an earlier visit. */
  isRestored: boolean = $state(false);
  /** False if the browser had no room for the draft. */
  isKept: boolean = $state(true);
  /** The parts of the saved file that the server has left out. */
  warnings: string[] = [];

  #draft: Draft;
  #replacements: Replacement[] = $state.raw([]);
  #keepTimer: ReturnType<typeof setTimeout> | undefined;
  /** Has the label and the kind for captions that somebody deletes meanwhile. */
  readonly #first: Caption | undefined;

  readonly lines = $derived.by(() => linesOf(this.#draft));
  readonly isUnsaved = $derived.by(() => hasChangedTexts(this.#draft) || this.#draft.chapters !== null);

  constructor(track: Track, version: CaptionVersion, kept: KeptDraft | null) {
    this.track = track;
    this.video = $state.raw(version.video);
    this.#first = version.caption;
    this.#draft = $state.raw(kept ? restoreDraft(kept.edits, kept.chapters, version) : newDraft(version));
    if (kept) this.#announce(kept);
  }

  static async open(track: Track): Promise<TextEditing> {
    const kept = readEdits(track);
    return new TextEditing(track, await getCaptionsInTimeOf(kept?.generation, track.id, track.language, track.of), kept);
  }

  get draft(): Draft {
    return this.#draft;
  }

  set draft(draft: Draft) {
    this.#draft = draft;
    this.#keepTimer ??= setTimeout(() => this.flush(), KEEP_DELAY_MS);
  }

  get isGrowing(): boolean {
    return this.track.of === 'captions' && areCaptionsGrowing(this.video, this.track.language);
  }

  /** True if a newer version of the video plays. Its times must not mix with those of the draft. */
  get isOvertaken(): boolean {
    const playing = generationOf(this.video);
    const { generation } = this.#draft.version;
    return Boolean(playing && generation) && playing !== generation;
  }

  get canUndo(): boolean {
    return this.#replacements.length > 0;
  }

  change(key: string, changes: Partial<TimedText>): void {
    this.draft = changeLines(this.#draft, [[key, changes]]);
  }

  /** Returns the number of replacements. */
  replaceAll(search: Search, replacement: string): number {
    const { count, texts } = replaceWords(
      this.lines.map(({ text }) => text),
      search,
      replacement,
    );
    if (count === 0) return 0;
    const all = this.lines.map(({ key, text }, i) => ({ key, before: text, after: texts[i] ?? text }));
    const changed = all.filter(({ before, after }) => before !== after);
    this.draft = changeLines(
      this.#draft,
      changed.map(({ key, after }) => [key, { text: after }]),
    );
    this.#replacements = [...this.#replacements, changed];
    return count;
  }

  /** Undoes the last Replace all. Returns the number of lines that stay, because somebody has changed them since. */
  undo(): number {
    const last = this.#replacements.at(-1) ?? [];
    const texts = Object.fromEntries(this.lines.map(({ key, text }) => [key, text]));
    const untouched = last.filter(({ key, after }) => texts[key] === after);
    this.draft = changeLines(
      this.#draft,
      untouched.map(({ key, before }) => [key, { text: before }]),
    );
    this.#replacements = this.#replacements.slice(0, -1);
    return last.length - untouched.length;
  }

  /** Stores the latest changes at once. Without any, the draft of another tab stays. */
  flush(): void {
    if (this.#keepTimer !== undefined) this.keep();
  }

  keep(): void {
    this.#store(this.isUnsaved ? this.#draft : null);
  }

  forget(): void {
    this.#store(null);
  }

  /** Continues with the version of the video that plays, unless the person has begun to write. */
  async catchUp(): Promise<void> {
    const { id, language, of } = this.track;
    const latest = await getCaptionVersion(id, language, of);
    this.video = latest.video;
    if (!this.isUnsaved && this.#draft.edits.size === 0) this.#draft = newDraft(latest);
  }

  /** Asks for new media addresses. Returns false if there are none. */
  async renew(): Promise<boolean> {
    const latest = await getVideo(this.track.id).catch(() => null);
    if (latest) this.video = latest;
    return Boolean(latest?.playback);
  }

  /** Returns false if there is news that the person has to see first. */
  async save(): Promise<boolean> {
    const { id, language, of } = this.track;
    const knowsOfGrowth = this.isGrowing;
    this.news = null;
    for (let attempt = 1; ; attempt += 1) {
      this.#take(await getCaptionsInTimeOf(this.#draft.version.generation, id, language, of));
      if (this.news || (this.isGrowing && !knowsOfGrowth)) return false;
      try {
        await this.#sendChapters();
        await this.#sendTexts();
        break;
      } catch (error) {
        if (!isOutdated(error) || attempt >= TRIES_MAX) throw error;
      }
    }
    this.forget();
    await this.renew();
    return true;
  }

  #store(draft: Draft | null): void {
    clearTimeout(this.#keepTimer);
    this.#keepTimer = undefined;
    this.isKept = keepEdits(this.track, draft) || draft === null;
  }

  #announce(kept: KeptDraft): void {
    const { generation, caption } = this.#draft.version;
    this.isRestored = this.isUnsaved;
    if (!this.isUnsaved) this.forget();
    else if (kept.generation && kept.generation !== generation) this.news = aboutOtherFile();
    else if (kept.etag !== caption?.etag || hasDisputes(this.#draft)) this.news = m.edit_text_restored_changed();
  }

  /** Merges the server's version into the draft. Automatic captions that have only grown are no news. */
  #take(latest: CaptionVersion): void {
    const known = this.#draft.version;
    const words = WORDS[this.track.of];
    this.video = latest.video;
    if (latest.file === known.file || (this.isOvertaken && haveSameTexts(latest.file, known.file))) {
      this.draft = { ...this.#draft, version: latest };
    } else if (!latest.file) {
      this.draft = { ...this.#draft, version: latest };
      if (hasChangedTexts(this.#draft)) this.news = words.deletedMeanwhile();
    } else {
      this.draft = mergeDraft(this.#draft, latest);
      const hasOnlyGrown = known.caption?.automatic && latest.caption?.automatic && !hasDisputes(this.#draft);
      if (!hasOnlyGrown && hasChangedTexts(this.#draft)) this.news = words.changedMeanwhile();
    }
    if (known.generation && latest.generation !== known.generation) this.news = aboutOtherFile();
  }

  async #sendChapters(): Promise<void> {
    const { chapters, version } = this.#draft;
    if (chapters === null) return;
    const video = await getVideo(this.track.id);
    const description = withChapters(video, chapters);
    this.video = await changeVideo(video.id, { description }, video.etag, version.generation);
    this.draft = { ...this.#draft, chapters: null };
  }

  async #sendTexts(): Promise<void> {
    if (!hasChangedTexts(this.#draft)) return;
    const { id, of, language } = this.track;
    const { caption: stored, generation } = this.#draft.version;
    // The server takes no file without texts.
    if (of === 'descriptions' && this.lines.every(({ text }) => !text.trim())) {
      if (stored) await deleteCaption(id, language, stored.etag, of);
      return;
    }
    const { kind, label } = stored ?? this.#first ?? {};
    const file = new Blob([fileOf(this.#draft)], { type: 'text/vtt' });
    this.warnings = captionWarnings(await putCaption(id, { of, language, kind, label, generation, file }, stored?.etag));
  }
}

function aboutOtherFile(): string {
  return `${m.edit_other_file()} ${m.edit_other_file_hint()}`;
}
