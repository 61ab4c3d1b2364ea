/** Corrections of captions that are not saved yet, and their merge with a newer version from the server. Pure. */

import type { CaptionVersion } from '../api/client';
import { readTexts, replaceTexts, takeCues, type CaptionText } from './caption-texts';

export interface Draft {
  /** The last version that the server has sent. */
  version: CaptionVersion;
  /** The WebVTT file to which the texts belong. */
  file: string;
  /** One for each cue of the file, as the person has typed it. */
  texts: string[];
  /** The server's text for each corrected cue that has also changed there, by the key of the cue. Empty if the cue is gone. */
  theirs: Record<string, string>;
}

export function newDraft(version: CaptionVersion): Draft {
  return { version, file: version.file, texts: readTexts(version.file).map(({ text }) => text), theirs: {} };
}

export function isUnsaved({ version, file, texts }: Draft): boolean {
  return replaceTexts(file, texts) !== version.file;
}

/** Takes everything from the newer version, except for the cues that the person has corrected. */
export function mergeDraft(draft: Draft, version: CaptionVersion): Draft {
  const before = textsByKey(readTexts(draft.file));
  const known = textsByKey(readTexts(draft.version.file));
  const newer = textsByKey(readTexts(version.file));
  const typed = new Map([...before.keys()].map((key, i) => [key, draft.texts[i] ?? '']));
  const corrected = new Map([...typed].filter(([key, text]) => text !== before.get(key) || key in draft.theirs));
  const file = takeCues(version.file, draft.file, new Set(corrected.keys()));
  const texts = [...textsByKey(readTexts(file))].map(([key, text]) => corrected.get(key) ?? text);
  const disputed = [...corrected.keys()].filter((key) => key in draft.theirs || newer.get(key) !== known.get(key));
  return { version, file, texts, theirs: Object.fromEntries(disputed.map((key) => [key, newer.get(key) ?? ''])) };
}

function textsByKey(cues: CaptionText[]): Map<string, string> {
  return new Map(cues.map(({ key, text }) => [key, text]));
}
