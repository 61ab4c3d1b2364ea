/** Changes of captions or descriptions that are not saved yet. They apply to any version of the file. Pure. */

import type { CaptionVersion } from '../../../../api/library/captions-and-poster';
import { isCue, joinBlocks, readBlocks, readTexts, rewriteCue, type Block, type Cue, type TimedText } from '../../caption-texts';

export interface Edit {
  /** The cue as it was when the person began to change it. */
  base: Cue;
  /** An empty text removes the cue. */
  changes: Partial<TimedText>;
}

export interface Draft {
  /** The last version that the server has sent. */
  version: CaptionVersion;
  /** The file of that version, or the last one before somebody deleted it. */
  blocks: Block[];
  cues: ReadonlyMap<string, Cue>;
  /** By the key of the cue. */
  edits: ReadonlyMap<string, Edit>;
  /** A list of chapters for the video's description. */
  chapters: string | null;
}

/** A cue with the person's changes. */
export interface Line extends Cue {
  /** The server's text, if it has changed there, too. Empty if the cue is gone. */
  theirs?: string;
}

export function newDraft(version: CaptionVersion): Draft {
  const blocks = readBlocks(version.file || 'WEBVTT\n');
  return { version, blocks, cues: new Map(blocks.filter(isCue).map((cue) => [cue.key, cue])), edits: new Map(), chapters: null };
}

/** A moved line keeps its place until it is saved, so that no field jumps away while somebody types. */
export function linesOf(draft: Draft): Line[] {
  const sorted = allCues(draft).sort((a, b) => a.start_ms - b.start_ms);
  return sorted.map((cue) => {
    const edit = draft.edits.get(cue.key);
    return edit ? { ...cue, ...edit.changes, theirs: theirText(draft, edit) } : cue;
  });
}

export function hasChangedTexts({ edits }: Draft): boolean {
  return [...edits.values()].some(({ base, changes }) => base.source || changes.text?.trim());
}

export function changeLines(draft: Draft, changed: [key: string, changes: Partial<TimedText>][]): Draft {
  const edits = new Map(draft.edits);
  for (const [key, latest] of changed) {
    const edit = edits.get(key);
    const cue = draft.cues.get(key);
    const base = edit?.changes.text === undefined ? (cue ?? edit?.base) : edit.base;
    const differing = Object.entries({ ...edit?.changes, ...latest }).filter(([name, value]) => value !== cue?.[name as keyof TimedText]);
    if (base && differing.length > 0) edits.set(key, { base, changes: Object.fromEntries(differing) });
    else edits.delete(key);
  }
  return { ...draft, edits };
}

export function addLines(draft: Draft, texts: TimedText[]): Draft {
  const edits = new Map(draft.edits);
  let number = edits.size;
  for (const { start_ms, end_ms, text } of texts) {
    while (edits.has(`added ${number}`)) number += 1;
    const key = `added ${number}`;
    edits.set(key, { base: { key, start_ms, end_ms, text: '', source: '' }, changes: { text } });
  }
  return { ...draft, edits };
}

/** Returns to the server's line. An added line disappears. */
export function revertLine(draft: Draft, key: string): Draft {
  return { ...draft, edits: new Map([...draft.edits].filter(([other]) => other !== key)) };
}

/** The WebVTT file with all changes. */
export function fileOf(draft: Draft): string {
  const cues = allCues(draft).map((cue) => {
    const edit = draft.edits.get(cue.key);
    const line = { ...cue, ...edit?.changes };
    // The tags of another person's text would not fit the typed one.
    return { start_ms: line.start_ms, source: rewriteCue(edit && theirText(draft, edit) ? edit.base : cue, line) };
  });
  const isReordered = cues.length > draft.cues.size || [...draft.edits.values()].some(({ changes }) => 'start_ms' in changes);
  if (isReordered) cues.sort((a, b) => a.start_ms - b.start_ms);
  const sources = cues.map(({ source }) => source).values();
  return joinBlocks([...draft.blocks.map((block) => (isCue(block) ? (sources.next().value ?? '') : block)), ...sources]);
}

/**
 * Applies changes to a newer version, and drops those that it has already. Two people who draft from the same slides add the same
 * cues, and a request can succeed although its answer is lost.
 */
export function mergeDraft({ edits, chapters }: Pick<Draft, 'edits' | 'chapters'>, version: CaptionVersion): Draft {
  const fresh = newDraft(version);
  const saved = new Set([...fresh.cues.values()].map(contentOf));
  const missing = [...edits].filter(([key, { base, changes }]) => {
    const cue = fresh.cues.get(key);
    const wanted = { ...(cue ?? base), ...changes };
    return cue ? contentOf(wanted) !== contentOf(cue) : wanted.text.trim() && !saved.has(contentOf(wanted));
  });
  return { ...fresh, edits: new Map(missing), chapters };
}

export function restoreDraft(edits: Edit[], chapters: string | null, version: CaptionVersion): Draft {
  return mergeDraft({ edits: new Map(edits.map((edit) => [edit.base.key, edit])), chapters }, version);
}

export function hasDisputes(draft: Draft): boolean {
  return [...draft.edits.values()].some((edit) => theirText(draft, edit) !== undefined);
}

/** Returns true if two files differ at most in their form. A cut drops notes and identifiers, for example. */
export function haveSameTexts(file: string, other: string): boolean {
  return readTexts(file).map(contentOf).join('\n\n') === readTexts(other).map(contentOf).join('\n\n');
}

/** The cues of the file, and then the added ones and those that somebody else has removed. */
function allCues({ cues, edits }: Draft): Cue[] {
  const others = [...edits.values()].map(({ base }) => base).filter(({ key }) => !cues.has(key));
  return [...cues.values(), ...others];
}

function theirText({ cues }: Draft, { base, changes }: Edit): string | undefined {
  const cue = cues.get(base.key);
  if (!cue) return base.source ? '' : undefined;
  return changes.text !== undefined && cue.text !== base.text ? cue.text : undefined;
}

function contentOf({ start_ms, end_ms, text }: TimedText): string {
  return `${start_ms} ${end_ms} ${text.trim()}`;
}
