/** Drafts descriptions from slides: the text that a listener would miss, because the speaker does not say it. Pure. */

import { inLanguage } from '../../../api/captions/caption-names';
import type { Caption } from '../../../api/video';
import { typedLetters } from '../../search/typed-letters';
import { wordForms } from '../../search/word-forms';
import type { TimedText } from '../caption-texts';

/** The video may go on until the end of a cue. A short one makes it wait for the voice, which then does not talk over the speaker. */
const CUE_MS = 1_000;
/** The server finds a slide up to a second after it has appeared. */
const SLIDE_LATE_MS = 1_000;
/** A voice needs about 15 seconds for this. */
export const DRAFT_CHARS_MAX = 200;

const WORD = /[\p{L}\p{N}]+/gu;
/** Text recognition also reads a bullet as a quotation mark, or as the letter e or o. A sign before a number is no bullet. */
const BULLET = /^(?:[•·▪■●◦►▶➢✓]\s*|[-–—*]\s+|[+>»«°¢eo]\s+(?=\p{Lu}))/u;
const PAGE_NUMBER = /^\d{1,3}(?:\s*\/\s*\d{1,3})?$/;

/** Returns at most one description for each slide. Slides during which one of `described_ms` begins get none. */
export function draftFromSlides(slides: TimedText[], speech: TimedText[], described_ms: number[]): TimedText[] {
  return slides.flatMap((slide, i) => {
    const from_ms = slide.start_ms - SLIDE_LATE_MS;
    if (described_ms.some((time_ms) => time_ms >= from_ms && time_ms < slide.end_ms - SLIDE_LATE_MS)) return [];
    const meanwhile = speech.filter(({ start_ms, end_ms }) => end_ms > from_ms && start_ms < slide.end_ms);
    const spoken = new Set(meanwhile.flatMap(({ text }) => wordsOf(text)));
    const shownBefore = new Set(slideLines(slides[i - 1]?.text ?? '').map(spelling));
    const missed = slideLines(slide.text).filter((line) => !shownBefore.has(spelling(line)) && !isMostlySpoken(line, spoken));
    return missed.length > 0 ? [newDescription(slide.start_ms, shortText(missed))] : [];
  });
}

export function newDescription(start_ms: number, text: string): TimedText {
  return { start_ms, end_ms: start_ms + CUE_MS, text };
}

/** The captions that most likely have the speaker's own words. Automatic ones are never a translation. */
export function spokenCaptions(captions: Caption[], language: string): Caption | undefined {
  return captions.find(({ automatic }) => automatic) ?? inLanguage(captions, language) ?? captions[0];
}

/** Leaves out bullets, page numbers, and the stray signs that text recognition finds in pictures. */
export function slideLines(text: string): string[] {
  const lines = text.split('\n').map((line) => line.trim().replace(BULLET, ''));
  return lines.filter((line) => lettersIn(wordsOf(line)) > 1 && !PAGE_NUMBER.test(line));
}

function wordsOf(text: string): string[] {
  return typedLetters(text).match(WORD) ?? [];
}

export function spelling(line: string): string {
  return wordsOf(line).join('');
}

/** Counts letters, because short words such as "of" and "the" are spoken all the time. */
function isMostlySpoken(line: string, spoken: Set<string>): boolean {
  const words = wordsOf(line);
  const said = words.filter((word) => wordForms(word).some((form) => spoken.has(form)));
  return lettersIn(said) > lettersIn(words) / 2;
}

function lettersIn(words: string[]): number {
  return words.join('').length;
}

/** Joins the first lines that fit. Full stops make the voice pause between them. */
function shortText(lines: string[]): string {
  let text = '';
  for (const line of lines) {
    const continues = /^\p{Ll}/u.test(line);
    const longer = text ? `${continues ? text : withFullStop(text)} ${line}` : line;
    if (withFullStop(longer).length > DRAFT_CHARS_MAX) return withFullStop(text || firstWords(line));
    text = longer;
  }
  return withFullStop(text);
}

function withFullStop(text: string): string {
  return /[.!?:;,…]$/.test(text) ? text : `${text}.`;
}

function firstWords(line: string): string {
  const start = line.slice(0, DRAFT_CHARS_MAX - 1);
  return `${start.replace(/\s+\S*$/, '')}…`;
}
