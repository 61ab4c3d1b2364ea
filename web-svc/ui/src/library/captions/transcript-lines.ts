/** The transcript of a video: the texts of its captions, joined to sentences. */

import { loadTrackCues } from '../../video/player/captions/caption-cues';

export interface CueText {
  start_s: number;
  end_s: number;
  text: string;
  /** The name in the cue's voice tag. Lines have it only if the speaker changes. */
  speaker?: string;
}

/** A longer line would seek too far away from the word that somebody reads. */
const LINE_CHARS_MAX = 90;
const LINE_MAX_S = 8;
/** After a pause, somebody else may speak. */
const PAUSE_S = 1;
/** People still read a sentence when it has been spoken. */
const READING_S = 3;
const SENTENCE_END = /[.!?…。！？]["'”’»)\]]*$/;

/** Joins parts of sentences, and leaves out what live captions repeat. */
export function joinCues(cues: CueText[]): CueText[] {
  const lines: CueText[] = [];
  let lastSpeaker: string | undefined;
  for (const { start_s, end_s, text: raw, speaker } of cues) {
    const text = raw.replace(/\s*\n\s*(?=[-–—])/g, '\n').replace(/[^\S\n]+|\n(?![-–—])/g, ' ').trim();
    const last = lines.at(-1);
    if (!text) continue;
    const isNewSpeaker = speaker && speaker !== lastSpeaker;
    lastSpeaker = speaker;
    if (isNewSpeaker) lines.push({ start_s, end_s, text: text.startsWith(`${speaker}: `) ? text.slice(speaker.length + 2) : text, speaker });
    else if (last && last.text === text && start_s - last.end_s < PAUSE_S) last.end_s = end_s;
    else if (last && isSameSentence(last, { start_s, end_s, text })) Object.assign(last, { end_s, text: `${last.text} ${text}` });
    else lines.push({ start_s, end_s, text });
  }
  return lines;
}

/** The text of a line with the name of its speaker. */
export function spoken({ speaker, text }: CueText): string {
  return speaker ? `${speaker}: ${text}` : text;
}

export function endsSentence(text: string): boolean {
  return SENTENCE_END.test(text);
}

function isSameSentence(line: CueText, next: CueText): boolean {
  const isDialogue = line.text.includes('\n') || next.text.includes('\n') || /^[-–—♪[(]/.test(next.text);
  const isShort = line.text.length + next.text.length < LINE_CHARS_MAX && next.end_s - line.start_s <= LINE_MAX_S;
  return !isDialogue && isShort && !endsSentence(line.text) && next.start_s - line.end_s < PAUSE_S;
}

/** The time until which a line counts as the current one. */
export function lineEnd_s(lines: CueText[], index: number): number {
  return Math.min((lines[index]?.end_s ?? 0) + READING_S, lines[index + 1]?.start_s ?? Infinity);
}

/** Keys that stay the same when captions grow, so that the browser keeps the scroll position and the focus. */
export function lineKeys(lines: CueText[]): string[] {
  const counts = new Map<number, number>();
  return lines.map(({ start_s }) => {
    counts.set(start_s, (counts.get(start_s) ?? 0) + 1);
    return `${start_s} ${counts.get(start_s)}`;
  });
}

export async function loadCues(address: string): Promise<CueText[]> {
  return (await loadTrackCues(address)).flatMap(textsOf);
}

/** One text for each voice in a cue. Browsers turn a voice tag into an element whose title is the name. */
function textsOf(cue: VTTCue): CueText[] {
  const texts: CueText[] = [];
  const nodes = document.createTreeWalker(cue.getCueAsHTML(), NodeFilter.SHOW_TEXT);
  while (nodes.nextNode()) {
    const text = nodes.currentNode.textContent ?? '';
    const last = texts.at(-1);
    const speaker = nodes.currentNode.parentElement?.closest<HTMLElement>('[title]')?.title;
    if (last && (!speaker || speaker === last.speaker)) last.text += text;
    else texts.push({ start_s: cue.startTime, end_s: cue.endTime, text, speaker });
  }
  return texts;
}
