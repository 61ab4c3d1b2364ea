/** Proposes chapters from the titles of slides, and writes them into a description, where the server finds them. Pure. */

import type { Video } from '../../../../api/video';
import { formatDuration } from '../../../../utilities/format';
import type { TimedText } from '../../caption-texts';
import { slideLines, spelling } from '../../descriptions/slide-draft';
import { parseTime } from './line-times';

/** The server reads no more. */
const CHAPTERS_MAX = 200;
const TITLE_CHARS_MAX = 100;
/** The speaker only passes a slide that is shown for a shorter time. */
const SHOWN_MIN_MS = 3_000;
/** A line on nearly all slides is the name of the course or the school. */
const HEADER_SHARE_MIN = 0.8;
const HEADER_SLIDES_MIN = 4;
/** "(2)", "(2/3)" or "(continued)" after a title. */
const CONTINUATION = /\s*\((?:\d{1,2}(?:\s*\/\s*\d{1,2})?|cont(?:\.|['’]d|inued|inuación)?|forts(?:\.|etzung)|suite)\)$/i;
const TIME = /(?:\d+:)?\d+:\d\d/g;

/** The list is null without two chapters. If they do not fit, the shortest ones are left out. */
export function proposeChapters(slides: TimedText[], room_chars: number): { list: string | null; leftOut: number } {
  const shown = joinEqual(titlesOf(slides)).filter((title) => length_ms(title) >= SHOWN_MIN_MS);
  const all = joinEqual(shown);
  let chapters = all;
  while (chapters.length > CHAPTERS_MAX || writeList(chapters).length > room_chars) {
    const shortest = chapters.reduce((a, b) => (length_ms(a) < length_ms(b) ? a : b));
    chapters = chapters.filter((chapter) => chapter !== shortest);
  }
  return { list: chapters.length > 1 ? writeList(chapters) : null, leftOut: all.length - chapters.length };
}

/** Returns true if the server will read every line as a chapter. */
export function isChapterList(list: string, duration_ms: number): boolean {
  const lines = list.split('\n').filter((line) => line.trim());
  const starts_ms = lines.map((line) => parseTime(/^\s*((?:\d+:[0-5]\d|\d{1,3}):[0-5]\d(?:\.\d+)?)\s+\S/.exec(line)?.[1] ?? '') ?? NaN);
  const isRising = starts_ms.every((start_ms, i) => start_ms < (starts_ms[i + 1] ?? duration_ms));
  return starts_ms[0] === 0 && isRising && lines.length > 1 && lines.length <= CHAPTERS_MAX;
}

/** Returns the description with this list in place of its chapters, or else at its end. */
export function withChapters({ description, chapters }: Pick<Video, 'description' | 'chapters'>, list: string): string {
  const isChapter = (line: string): boolean =>
    chapters.some(({ start_ms, title }) => {
      const hasStart = line.match(TIME)?.some((time) => parseTime(time) === wholeSeconds_ms(start_ms));
      // The server joins the titles of lines with the same time.
      return hasStart && title.split(' – ').some((part) => line.includes(part));
    });
  const lines = description.split('\n');
  const first = lines.findIndex(isChapter);
  if (first < 0) return `${description.trimEnd()}\n\n${list.trim()}`.trimStart();
  return [...lines.slice(0, first), list.trim(), ...lines.slice(first).filter((line) => !isChapter(line))].join('\n');
}

function titlesOf(slides: TimedText[]): TimedText[] {
  const tops = slides.map(({ text }) => slideLines(text).slice(0, 3));
  const counts = new Map<string, number>();
  for (const line of tops.flat().map(spelling)) counts.set(line, (counts.get(line) ?? 0) + 1);
  const headerCount = Math.max(HEADER_SLIDES_MIN, slides.length * HEADER_SHARE_MIN);
  return slides.flatMap(({ start_ms, end_ms }, i) => {
    const title = tops[i]?.find((line) => (counts.get(spelling(line)) ?? 0) < headerCount)?.replace(CONTINUATION, '');
    return title ? [{ start_ms, end_ms, text: shorten(title) }] : [];
  });
}

/** A slide that builds up, or goes on, is one chapter. */
function joinEqual(titles: TimedText[]): TimedText[] {
  const joined: TimedText[] = [];
  for (const title of titles) {
    const last = joined.at(-1);
    if (last && spelling(last.text) === spelling(title.text)) last.end_ms = title.end_ms;
    else joined.push({ ...title });
  }
  return joined;
}

function shorten(title: string): string {
  const characters = [...title];
  return characters.length > TITLE_CHARS_MAX ? `${characters.slice(0, TITLE_CHARS_MAX - 1).join('')}…` : title;
}

function length_ms({ start_ms, end_ms }: TimedText): number {
  return end_ms - start_ms;
}

function wholeSeconds_ms(time_ms: number): number {
  return time_ms - (time_ms % 1000);
}

function writeList(chapters: TimedText[]): string {
  return chapters.map(({ start_ms, text }, i) => `${formatDuration(i === 0 ? 0 : wholeSeconds_ms(start_ms))} ${text}`).join('\n');
}
