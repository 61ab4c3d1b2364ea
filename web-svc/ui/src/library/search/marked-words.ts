/**
 * Marks words in a text. Results of a search name their words. The transcript searches in the browser, by the
 * rules of the server's plain search: case, accents and hyphens do not matter, other forms count, and the last word may be incomplete.
 */

import { spelledLetters, typedLetters } from './typed-letters';
import { wordForms } from './word-forms';

export interface Part {
  text: string;
  isMatch: boolean;
}

const WORD = /[\p{L}\p{N}]+/gu;
/** Scripts that write words without spaces. */
const UNSPACED = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Script=Thai}\p{Script=Lao}\p{Script=Khmer}\p{Script=Myanmar}]/u;
/** A letter or digit of the other scripts, in a pattern. */
export const LETTER = String.raw`(?!${UNSPACED.source})[\p{L}\p{N}]`;
/** A word, or one character of a script without spaces. Unicode gives the Japanese sign for long vowels no script. */
const RUN = new RegExp(String.raw`${UNSPACED.source}|ー|(?:${LETTER}|\p{M})+`, 'gu');
/** A character within a word that people leave out, in a pattern. */
const CONNECTOR = "[-\u2010\u2011\u00ad'’‘`.]";

type Spelling = (text: string) => string;
const SPELLINGS: Spelling[] = [typedLetters, spelledLetters];

/** Splits a text into parts that match the search and parts that do not. */
export function markWords(text: string, q: string): Part[] {
  return split(text, SPELLINGS.flatMap((spelling) => matchingRanges(text, q, spelling)));
}

/** Like `markWords`, for the `matched_words` of a result. They are written exactly as in the text. */
export function markMatched(text: string, words: string[] = []): Part[] {
  const ranges: { from: number; to: number }[] = [];
  const unspaced = words.filter((word) => UNSPACED.test(word));
  for (const { 0: run, index: from } of text.matchAll(RUN)) {
    const length = Math.max(words.includes(run) ? run.length : 0, ...unspaced.map((word) => (text.startsWith(word, from) ? word.length : 0)));
    const last = ranges.at(-1);
    // Pairs of characters overlap.
    if (last && from <= last.to) last.to = Math.max(last.to, from + length);
    else if (length > 0) ranges.push({ from, to: from + length });
  }
  return split(text, ranges);
}

function split(text: string, ranges: { from: number; to: number }[]): Part[] {
  const parts: Part[] = [];
  let end = 0;
  for (const { from, to } of ranges.sort((a, b) => a.from - b.from || b.to - a.to)) {
    if (from < end) continue;
    parts.push({ text: text.slice(end, from), isMatch: false }, { text: text.slice(from, to), isMatch: true });
    end = to;
  }
  parts.push({ text: text.slice(end), isMatch: false });
  return parts.filter((part) => part.text);
}

/** Returns a function that tells if a text contains all words of the search. They may also run on into the `next` text. */
export function textFilter(q: string): (text: string, next?: string) => boolean {
  const searches = SPELLINGS.map((spelling) => ({ spelling, patterns: wordPatterns(spelling(q)).map((pattern) => new RegExp(pattern, 'u')) }));
  const count = searches[0]?.patterns.length ?? 0;
  const hasAll = (text: string): boolean => {
    const found = searches.map(({ spelling, patterns }) => {
      const typed = spelling(text);
      return patterns.map((pattern) => pattern.test(typed));
    });
    return count > 0 && (found[0] ?? []).every((_, word) => found.some((words) => words[word]));
  };
  return (text, next) => {
    if (hasAll(text)) return true;
    if (!next || count < 2) return false;
    const seam = [...text.split(/\s+/).slice(1 - count), ...next.split(/\s+/).slice(0, count - 1)];
    return hasAll(seam.join(' ')) && !hasAll(next);
  };
}

function matchingRanges(text: string, q: string, spelling: Spelling): { from: number; to: number }[] {
  // The longest first, because the first alternative that fits wins.
  const patterns = wordPatterns(spelling(q)).sort((a, b) => b.length - a.length);
  if (patterns.length === 0) return [];
  const { typed, starts } = typedWithStarts(text, spelling);
  return [...typed.matchAll(new RegExp(patterns.join('|'), 'gu'))].map((match) => ({
    from: starts[match.index] ?? text.length,
    to: starts[match.index + match[0].length] ?? text.length,
  }));
}

function wordPatterns(typed: string): string[] {
  const words = [...typed.matchAll(WORD)].map(([word]) => word);
  const compounds = (typed.match(new RegExp(`${WORD.source}(?:${CONNECTOR}${WORD.source})*`, 'gu')) ?? []).flatMap((compound) => {
    const parts = compound.match(WORD) ?? [];
    return parts.map(() => parts.join(''));
  });
  return words.map((word, i) => {
    if (UNSPACED.test(word)) return word;
    const joined = [compounds[i] ?? word, (words[i - 1] ?? '') + word, word + (words[i + 1] ?? '')];
    const forms = [...new Set([...wordForms(word), ...joined])].map(withConnectors);
    if (i === words.length - 1) forms.push(`${withConnectors(word)}(?:${LETTER})*`);
    return `(?<!${LETTER})(?:${forms.join('|')})(?!${LETTER})`;
  });
}

/** A pattern for "wifi" that also finds "wi-fi". Digits stay together, because 3.5 is not 35. */
function withConnectors(word: string): string {
  return word.replace(/(?<=\D)(?=.)|(?<=.)(?=\D)/gu, `${CONNECTOR}?`);
}

/** Typed letters can have other lengths, so `starts` has the position in `text` of every unit of the result. */
function typedWithStarts(text: string, spelling: Spelling): { typed: string; starts: number[] } {
  let typed = '';
  const starts: number[] = [];
  for (const { 0: character, index: start } of text.matchAll(/[^]\p{M}*/gu)) {
    const piece = spelling(character);
    for (let i = 0; i < piece.length; i += 1) starts.push(start);
    typed += piece;
  }
  return { typed, starts };
}
