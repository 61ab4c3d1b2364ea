/** Corrects, moves and adds the texts in a WebVTT file. Everything else in the file stays byte for byte. */

export interface TimedText {
  start_ms: number;
  end_ms: number;
  /** The text as people read it, without tags. */
  text: string;
}

export interface CaptionText extends TimedText {
  /** Identifies the cue in other versions of the file: its start, and its place among the cues with that start. */
  key: string;
}

interface Cue extends TimedText {
  /** An identifier, and the times with their settings. */
  head: string;
  /** The text with its tags. */
  marked: string;
  /** The empty lines after the cue. */
  tail: string;
}

/** One part of a text: a tag or a character. */
interface Token {
  written: string;
  read: string;
}

const LINE_END = String.raw`(?:\r\n|\n|\r(?!\n))`;
/** Some lines of text, and the empty lines after them. */
const BLOCK = new RegExp(String.raw`[^\r\n]+(?:${LINE_END}[^\r\n]+)*${LINE_END}*`, 'g');
const TIME = String.raw`(?:\d+:)?\d\d:\d\d\.\d{3}`;
const TIMES = new RegExp(String.raw`(${TIME})\s+-->\s*(${TIME})`);
const CUE = new RegExp(String.raw`^((?:[^\r\n]*${LINE_END})?\s*${TIMES.source}[^\r\n]*${LINE_END})([^]+?)(${LINE_END}*)$`);
/** Marks for the direction of writing are invisible. */
const REFERENCES: Record<string, string> = {
  '&amp;': '&', '&lt;': '<', '&gt;': '>', '&quot;': '"', '&#39;': "'", '&nbsp;': '\u00a0', '&lrm;': '', '&rlm;': '',
};
const TOKEN = new RegExp(String.raw`<[^>]*>?|${Object.keys(REFERENCES).join('|')}|\r\n?|[^]`, 'gu');

export function readTexts(file: string): CaptionText[] {
  return keyedBlocks(file).flatMap(({ cue }) => cue ?? []);
}

/** Returns `file` with the cues of `other` that have these keys. They replace its own, or are inserted at their time. */
export function takeCues(file: string, other: string, keys: Set<string>): string {
  const merged = keyedBlocks(file);
  const offered = keyedBlocks(other);
  const starts = new Set(offered.flatMap(({ cue }) => (cue && keys.has(cue.key) ? [cue.start_ms] : [])));
  for (const taken of offered) {
    if (!taken.cue || !starts.has(taken.cue.start_ms)) continue;
    const { key, start_ms } = taken.cue;
    const same = merged.findIndex(({ cue }) => cue?.key === key);
    // Missing cues with the same start come along, because the keys count them.
    if (same >= 0 && !keys.has(key)) continue;
    const later = merged.findIndex(({ cue }) => cue && cue.start_ms > start_ms);
    if (same >= 0) merged[same] = taken;
    else merged.splice(later >= 0 ? later : merged.length, 0, taken);
  }
  return join(merged.map(({ block }) => block));
}

/** Gives the cues with these keys a new start. They keep their length and their place in the file. */
export function moveCues(file: string, starts_ms: Record<string, number>): string {
  const moved = keyedBlocks(file).map(({ block, cue }) => {
    const start_ms = cue ? starts_ms[cue.key] : undefined;
    if (!cue || start_ms === undefined) return block;
    return block.replace(TIMES, writeTimes(start_ms, start_ms + cue.end_ms - cue.start_ms));
  });
  return moved.join('');
}

/** Adds cues to a file, which may be empty, and sorts all cues by their start. */
export function addCues(file: string, added: TimedText[]): string {
  const written = added.map(({ start_ms, end_ms, text }) => `${writeTimes(start_ms, end_ms)}\n${escape(withoutEmptyLines(text))}\n`);
  const all = keyedBlocks(join([file || 'WEBVTT\n', ...written]));
  const sorted = all.flatMap(({ block, cue }) => (cue ? [{ block, cue }] : [])).sort((a, b) => a.cue.start_ms - b.cue.start_ms);
  return join(all.map(({ block, cue }) => (cue ? (sorted.shift()?.block ?? '') : block)));
}

/** The last block of a file may lack the empty line that ends it. */
function join(parts: string[]): string {
  return parts.map((block, i) => (block && i < parts.length - 1 ? withEmptyLine(block) : block)).join('');
}

function withEmptyLine(block: string): string {
  return new RegExp(`${LINE_END}{2}$`).test(block) ? block : `${block.replace(/[\r\n]+$/, '')}\n\n`;
}

function keyedBlocks(file: string): { block: string; cue: CaptionText | null }[] {
  const counts = new Map<number, number>();
  return blocks(file).map((block) => {
    const cue = parseCue(block);
    if (!cue) return { block, cue };
    const { start_ms, end_ms, text } = cue;
    counts.set(start_ms, (counts.get(start_ms) ?? 0) + 1);
    return { block, cue: { key: `${start_ms} ${counts.get(start_ms)}`, start_ms, end_ms, text } };
  });
}

/** Replaces the texts that `readTexts` has returned. A cue with an empty text is removed. */
export function replaceTexts(file: string, texts: string[]): string {
  let index = 0;
  const corrected = blocks(file).map((block) => {
    const cue = parseCue(block);
    if (!cue) return block;
    const text = texts[index++] ?? cue.text;
    if (text === cue.text) return block;
    const typed = withoutEmptyLines(text);
    return typed ? cue.head + correct(cue.marked, typed) + cue.tail : '';
  });
  return corrected.join('');
}

function blocks(file: string): string[] {
  const start = /^[\r\n]*/.exec(file)?.[0] ?? '';
  return [start, ...(file.match(BLOCK) ?? [])];
}

/** Returns null for headers, notes, styles and regions, and for cues without a text. */
function parseCue(block: string): Cue | null {
  const [, head = '', start = '', end = '', marked = '', tail = ''] = CUE.exec(block) ?? [];
  const text = tokens(marked).map(({ read }) => read).join('');
  if (!text.trim()) return null;
  return { start_ms: readTime(start), end_ms: readTime(end), text, head, marked, tail };
}

function readTime(time: string): number {
  const [ms = 0, s = 0, min = 0, h = 0] = time.split(/[:.]/).map(Number).reverse();
  return ((h * 60 + min) * 60 + s) * 1000 + ms;
}

function writeTimes(start_ms: number, end_ms: number): string {
  return `${writeTime(start_ms)} --> ${writeTime(end_ms)}`;
}

function writeTime(time_ms: number): string {
  const hours = String(Math.floor(time_ms / 3_600_000)).padStart(2, '0');
  const withinHour = new Date(time_ms).toISOString().slice(-':00:00.000Z'.length, -1);
  return hours + withinHour;
}

function tokens(marked: string): Token[] {
  return (marked.match(TOKEN) ?? []).map((written) => ({ written, read: readToken(written) }));
}

function readToken(written: string): string {
  if (written.startsWith('<')) return '';
  return written.startsWith('\r') ? '\n' : (REFERENCES[written] ?? written);
}

/** An empty line would end the cue. */
function withoutEmptyLines(text: string): string {
  return text.split('\n').filter((line) => line.trim()).join('\n');
}

/** Replaces only the characters that differ, so that all tags stay where they are. */
function correct(marked: string, text: string): string {
  const all = tokens(marked);
  const old = all.filter(({ read }) => read);
  const typed = [...text];
  const common_max = Math.min(old.length, typed.length);
  let start = 0;
  while (start < common_max && old[start]?.read === typed[start]) start += 1;
  let end = 0;
  while (end < common_max - start && old.at(-1 - end)?.read === typed.at(-1 - end)) end += 1;
  // New characters take the place of an old one, which says on which side of a tag they belong.
  if (start + end === old.length) {
    if (start > 0) start -= 1;
    else end -= 1;
  }
  const replaced = old.slice(start, old.length - end);
  const inserted = escape(typed.slice(start, typed.length - end).join(''));
  const corrected = all.map((token) => {
    if (token === replaced[0]) return inserted;
    return replaced.includes(token) ? '' : token.written;
  });
  // An arrow would begin another cue. New characters are escaped, but its `>` can be an old one.
  return corrected.join('').replaceAll('-->', '--&gt;');
}

function escape(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
