/** Corrects, moves and adds the texts in a WebVTT file. Everything else in the file stays byte for byte. */

export interface TimedText {
  start_ms: number;
  end_ms: number;
  /** The text as people read it, without tags. */
  text: string;
}

export interface Cue extends TimedText {
  /** Identifies the cue in other versions of the file: its start, and its place among the cues with that start. */
  key: string;
  /** The cue as the file has it, with its identifier, settings and tags. Empty for a new cue. */
  source: string;
}

/** Headers, notes, styles, regions and cues without a text are strings. */
export type Block = Cue | string;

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
  '&amp;': '&',
  '&lt;': '<',
  '&gt;': '>',
  '&quot;': '"',
  '&#39;': "'",
  '&nbsp;': '\u00a0',
  '&lrm;': '',
  '&rlm;': '',
};
const TOKEN = new RegExp(String.raw`<[^>]*>?|${Object.keys(REFERENCES).join('|')}|\r\n?|[^]`, 'gu');
const EMPTY_LINE_AT_END = new RegExp(`${LINE_END}{2}$`);
/** Limits the work of comparing two texts. Cues have about 80 characters. */
const COMPARED_CHARS_MAX = 500;

export function readTexts(file: string): Cue[] {
  return readBlocks(file).filter(isCue);
}

export function isCue(block: Block): block is Cue {
  return typeof block !== 'string';
}

export function readBlocks(file: string): Block[] {
  const counts = new Map<number, number>();
  return (file.match(BLOCK) ?? []).map((source) => {
    const [, , start = '', end = '', marked = ''] = CUE.exec(source) ?? [];
    const text = /[<&\r]/.test(marked) ? marked.replace(TOKEN, readToken) : marked;
    if (!text.trim()) return source;
    const start_ms = readTime(start);
    counts.set(start_ms, (counts.get(start_ms) ?? 0) + 1);
    return { key: `${start_ms} ${counts.get(start_ms)}`, start_ms, end_ms: readTime(end), text, source };
  });
}

/** Returns the source of a cue with other times or another text. It is empty if the text is. */
export function rewriteCue(cue: Cue, { start_ms, end_ms, text }: TimedText): string {
  const isMoved = start_ms !== cue.start_ms || end_ms !== cue.end_ms;
  if (!isMoved && text === cue.text) return cue.source;
  const typed = withoutEmptyLines(text);
  if (!typed) return '';
  if (!cue.source) return `${writeTimes(start_ms, end_ms)}\n${escape(typed)}\n`;
  const [, head = '', , , marked = '', tail = ''] = CUE.exec(cue.source) ?? [];
  return (isMoved ? head.replace(TIMES, writeTimes(start_ms, end_ms)) : head) + correct(marked, typed) + tail;
}

/** The last block of a file may lack the empty line that ends it. */
export function joinBlocks(sources: string[]): string {
  const ended = (source: string): string => (EMPTY_LINE_AT_END.test(source) ? source : `${source.replace(/[\r\n]+$/, '')}\n\n`);
  const filled = sources.filter(Boolean);
  return filled.map((source, i) => (i < filled.length - 1 ? ended(source) : source)).join('');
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
  return text
    .split('\n')
    .filter((line) => line.trim())
    .join('\n');
}

/** Replaces only the characters that differ, so that all tags stay where they are. */
function correct(marked: string, text: string): string {
  if (!/[<>&\r]/.test(marked)) return escape(text);
  const all = tokens(marked);
  const old = all.map(({ read }) => read).filter(Boolean);
  const successors = align(old, [...text]).values();
  const corrected = all.map(({ read, written }) => {
    const successor = read && (successors.next().value ?? '');
    return successor === read ? written : escape(successor);
  });
  // An arrow would begin another cue. New characters are escaped, but its `>` can be an old one.
  return corrected.join('').replaceAll('-->', '--&gt;');
}

/** Returns the typed characters that take the place of each old one. `old` is not empty. */
function align(old: string[], typed: string[]): string[] {
  const common_max = Math.min(old.length, typed.length);
  let start = 0;
  while (start < common_max && old[start] === typed[start]) start += 1;
  let end = 0;
  while (end < common_max - start && old.at(-1 - end) === typed.at(-1 - end)) end += 1;
  // New characters take the place of an old one, which says on which side of a tag they belong.
  if (start + end === old.length) {
    if (start > 0) start -= 1;
    else end -= 1;
  }
  const middle = alignMiddle(old.slice(start, old.length - end), typed.slice(start, typed.length - end));
  return [...old.slice(0, start), ...middle, ...old.slice(old.length - end)];
}

/** A cue can have two corrections with tags between them, such as one for each speaker. The longest unchanged part separates them. */
function alignMiddle(old: string[], typed: string[]): string[] {
  let best = { length: 0, inOld: 0, inTyped: 0 };
  const comparedCount = Math.max(old.length, typed.length) > COMPARED_CHARS_MAX ? 0 : old.length;
  for (let inOld = 0; inOld < comparedCount; inOld += 1) {
    for (let inTyped = 0; inTyped < typed.length; inTyped += 1) {
      let length = 0;
      while (inOld + length < old.length && old[inOld + length] === typed[inTyped + length]) length += 1;
      if (length > best.length) best = { length, inOld, inTyped };
    }
  }
  if (best.length < 2) return old.map((_, i) => (i === 0 ? typed.join('') : ''));
  const before = align(old.slice(0, best.inOld + 1), typed.slice(0, best.inTyped + 1));
  return [...before, ...align(old.slice(best.inOld + 1), typed.slice(best.inTyped + 1))];
}

export function escape(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
