/** Finds and replaces words in all lines. A name can begin in one line and end in the next. Pure. */

import { LETTER } from '../../../search/marked-words';
import { typedLetters } from '../../../search/typed-letters';

export const SEARCH_CHARS_MAX = 200;

export interface Search {
  words: string;
  matchesCase: boolean;
  wholeWords: boolean;
}

/** Separates the lines while they are searched as one text. WebVTT cannot contain it. */
const BORDER = '\0';
const GAP = new RegExp(`[\\s${BORDER}]+`, 'g');
const IN_WORD = String.raw`(?:${LETTER}|\p{M})`;

/** Returns the number of matches, and the indexes of their lines. Without a match, these are the lines with a similar spelling. */
export function findWords(texts: string[], search: Search): { count: number; indexes: Set<number> } {
  const all = joined(texts);
  const exact = locate(all, search);
  if (exact.count > 0) return exact;
  const similar = locate(typedLetters(all), { words: typedLetters(search.words), matchesCase: true, wholeWords: false });
  return { count: 0, indexes: similar.indexes };
}

export function replaceWords(texts: string[], search: Search, replacement: string): { count: number; texts: string[] } {
  const words = wordsOf(replacement);
  const keepsCapitals = [search.words, replacement].every((text) => text === text.toLowerCase()) && search.words !== replacement;
  let count = 0;
  const replaced = joined(texts).replace(patternOf(search), (match) => {
    const fitted = withGapsOf(match, words);
    const text = keepsCapitals && /^\p{Lu}/u.test(match) ? fitted.replace(/^./u, (first) => first.toUpperCase()) : fitted;
    if (text !== match) count += 1;
    return text;
  });
  return { count, texts: replaced.split(BORDER).map((text, i) => (text === texts[i] ? text : text.replace(/ {2,}/g, ' ').trim())) };
}

/** Keeps the line breaks of a match if there is a word for each side. Otherwise, all words go into its first line. */
function withGapsOf(match: string, words: string[]): string {
  const gaps = match.match(GAP) ?? [];
  if (gaps.length === words.length - 1) return words.map((word, i) => word + (gaps[i] ?? '')).join('');
  return words.join(' ') + BORDER.repeat(bordersIn(match));
}

function locate(all: string, search: Search): { count: number; indexes: Set<number> } {
  const indexes = new Set<number>();
  let count = 0;
  let line = 0;
  let position = 0;
  for (const { 0: match, index } of all.matchAll(patternOf(search))) {
    line += bordersIn(all.slice(position, index));
    position = index;
    count += 1;
    for (let further = 0; further <= bordersIn(match); further += 1) indexes.add(line + further);
  }
  return { count, indexes };
}

function patternOf({ words, matchesCase, wholeWords }: Search): RegExp {
  // Phones type curly apostrophes.
  const escaped = wordsOf(words).map((word) => word.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&').replace(/['’]/g, "['’]"));
  const needsEdge = (edge: string): boolean => wholeWords && new RegExp(edge, 'u').test(words.trim());
  const before = needsEdge(`^${LETTER}`) ? `(?<!${IN_WORD})` : '';
  const after = needsEdge(`${IN_WORD}$`) ? `(?!${IN_WORD})` : '';
  return new RegExp(before + (escaped.join(GAP.source) || '(?!)') + after, matchesCase ? 'gu' : 'giu');
}

function joined(texts: string[]): string {
  return texts.map((text) => text.replaceAll(BORDER, '')).join(BORDER);
}

function wordsOf(text: string): string[] {
  return text.split(GAP).filter(Boolean);
}

function bordersIn(text: string): number {
  return text.split(BORDER).length - 1;
}
