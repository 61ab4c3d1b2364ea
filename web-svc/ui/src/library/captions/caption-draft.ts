/** Changes of captions or descriptions that are not saved yet, and their merge with a newer version from the server. Pure. */

import type { CaptionVersion } from '../../api/client';
import { addCues, moveCues, readTexts, replaceTexts, takeCues, type CaptionText, type TimedText } from './caption-texts';

export interface Draft {
  /** The last version that the server has sent. */
  version: CaptionVersion;
  /** The WebVTT file to which the texts belong. */
  file: string;
  /** One for each cue of the file, as the person has typed it. */
  texts: string[];
  /** The server's text for each corrected cue that has also changed there, by the key of the cue. Empty if the cue is gone. */
  theirs: Record<string, string>;
  /** Cues that the file does not have yet. */
  added: CaptionText[];
  /** The new start of each moved cue, by its key. */
  starts_ms: Record<string, number>;
}

/** A key is never used again, because a draft may still have a start for it. */
let addedCount = 0;

export function newDraft(version: CaptionVersion): Draft {
  return { version, file: version.file, texts: readTexts(version.file).map(({ text }) => text), theirs: {}, added: [], starts_ms: {} };
}

export function isUnsaved(draft: Draft): boolean {
  return fileOf(draft) !== draft.version.file;
}

/** The WebVTT file with all changes. */
export function fileOf(draft: Draft): string {
  const corrected = replaceTexts(moveCues(draft.file, draft.starts_ms), draft.texts);
  const added = draft.added.filter(({ text }) => text.trim()).map((cue) => placed(draft, cue));
  const isInOrder = added.length === 0 && Object.keys(draft.starts_ms).length === 0;
  return isInOrder ? corrected : addCues(corrected, added);
}

/** Returns true if two files differ at most in their form. A cut drops notes and identifiers, for example. */
export function haveSameTexts(file: string, other: string): boolean {
  return JSON.stringify(readTexts(file)) === JSON.stringify(readTexts(other));
}

/** Returns the key of the new cue. */
export function addText(draft: Draft, text: TimedText): string {
  addedCount += 1;
  const key = `added ${addedCount}`;
  draft.added.push({ ...text, key });
  return key;
}

/** Takes everything from the newer version, except for the cues that the person has corrected. */
export function mergeDraft(draft: Draft, version: CaptionVersion): Draft {
  const before = textsByKey(readTexts(draft.file));
  const known = textsByKey(readTexts(draft.version.file));
  const newer = textsByKey(readTexts(version.file));
  const typed = new Map([...before.keys()].map((key, i) => [key, draft.texts[i] ?? '']));
  const isMovedAndGone = (key: string): boolean => key in draft.starts_ms && !newer.has(key);
  const corrected = new Map([...typed].filter(([key, text]) => text !== before.get(key) || key in draft.theirs || isMovedAndGone(key)));
  const file = takeCues(version.file, draft.file, new Set(corrected.keys()));
  const texts = [...textsByKey(readTexts(file))].map(([key, text]) => corrected.get(key) ?? text);
  const disputed = [...corrected.keys()].filter((key) => key in draft.theirs || newer.get(key) !== known.get(key));
  const theirs = Object.fromEntries(disputed.map((key) => [key, newer.get(key) ?? '']));
  return { version, file, texts, theirs, added: stillMissing(draft, version), starts_ms: draft.starts_ms };
}

/** Two people who draft from the same slides add the same cues. */
function stillMissing(draft: Draft, version: CaptionVersion): CaptionText[] {
  const saved = readTexts(version.file);
  return draft.added.filter((cue) => !saved.some(({ start_ms, text }) => start_ms === placed(draft, cue).start_ms && text === cue.text));
}

function placed({ starts_ms }: Draft, cue: CaptionText): TimedText {
  const start_ms = starts_ms[cue.key] ?? cue.start_ms;
  return { start_ms, end_ms: start_ms + cue.end_ms - cue.start_ms, text: cue.text };
}

function textsByKey(cues: CaptionText[]): Map<string, string> {
  return new Map(cues.map(({ key, text }) => [key, text]));
}
