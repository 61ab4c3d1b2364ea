/** The sentences of a transcript, and the effect of cuts on them. */

import { endsSentence, type CueText } from '../../../library/captions/transcript-lines';
import type { Frames } from './frames';
import { keptIn, remove, restore, type Part } from './parts';

export interface Sentence extends Part {
  cues: CueText[];
}

/** A sentence is `damaged` if it loses a caption although some of it can still be heard. */
export type Fate = 'kept' | 'damaged' | 'removed';

/** Captions without punctuation would otherwise be one sentence. */
const SENTENCE_CHARS_MAX = 160;
const SENTENCE_PAUSE_S = 1;
/** A longer pause between two sentences may show something, so it is not removed with them. */
const JOINED_PAUSE_S = 2;
/** The server drops a cue that loses more than this. */
const CUE_LOSS_MAX_S = 0.15;

export function sentencesOf(cues: CueText[], frames: Frames): Sentence[] {
  const sentences: Sentence[] = [];
  for (const written of cues) {
    const cue = { ...written, text: written.text.replace(/\s+/g, ' ').trim() };
    const start = frames.nearest(cue.start_s * 1000);
    if (!cue.text || start >= frames.total) continue;
    const end = Math.max(start + 1, frames.nearest(cue.end_s * 1000));
    const last = sentences.at(-1);
    if (last && continues(last.cues, cue)) Object.assign(last, { end: Math.max(last.end, end), cues: [...last.cues, cue] });
    else sentences.push({ start, end, cues: [cue] });
  }
  return sentences;
}

function continues(cues: CueText[], next: CueText): boolean {
  const last = cues.at(-1);
  if (!last || endsSentence(last.text) || last.speaker !== next.speaker) return false;
  const chars = cues.reduce((sum, { text }) => sum + text.length, next.text.length);
  return chars <= SENTENCE_CHARS_MAX && next.start_s - last.end_s < SENTENCE_PAUSE_S;
}

/** Returns true if viewers will not get this cue. The server decides by the same rule. */
export function isDropped({ start_s, end_s }: CueText, keep: Part[], { per_s, total }: Frames): boolean {
  const [start, end] = [start_s * per_s, Math.min(total, end_s * per_s)];
  const kept = keptIn(keep, { start, end });
  const lost = end - start - kept;
  return lost / per_s > CUE_LOSS_MAX_S || kept <= lost;
}

export function fateOf(sentence: Sentence, keep: Part[], frames: Frames): Fate {
  if (keptIn(keep, sentence) === 0) return 'removed';
  return sentence.cues.some((cue) => isDropped(cue, keep, frames)) ? 'damaged' : 'kept';
}

/**
 * Removes the sentences from `first` to `last`, or brings them back. A short pause towards a removed neighbour goes with them, so
 * that no splinters remain between two cuts. It comes back with either sentence.
 */
export function strike(keep: Part[], sentences: Sentence[], [first, last]: [number, number], removes: boolean, frames: Frames): Part[] {
  const chosen = sentences.slice(first, last + 1);
  const range = { start: chosen[0]?.start ?? 0, end: Math.max(0, ...chosen.map(({ end }) => end)) };
  const joins = (neighbour: Sentence, pause: number): boolean =>
    pause > 0 && pause <= JOINED_PAUSE_S * frames.per_s && (!removes || keptIn(keep, neighbour) === 0);
  const [before, after] = [sentences[first - 1], sentences[last + 1]];
  if (before && joins(before, range.start - before.end)) range.start = before.end;
  if (after && joins(after, after.start - range.end)) range.end = after.start;
  return (removes ? remove : restore)(keep, range);
}
