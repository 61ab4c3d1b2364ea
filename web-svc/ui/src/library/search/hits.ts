/** The places in a video that a search has found, with marks on the words that the server has matched. */

import type { FoundVideo, Sentence } from '../../api/library/watching';
import { watchPath } from '../../utilities/routing/route';
import { markMatched, textFilter, type Part } from './marked-words';

export interface Hit {
  source: 'chapter' | 'speech' | 'slide';
  start_ms: number;
  parts: Part[];
  path: string;
  language?: string;
  picture?: string | null;
}

const EXCERPT_CHARS = 160;
/** An excerpt begins this far before its first mark. */
const LEAD_CHARS = 30;

/** The chapter whose title matches best, and then the sentences and slides in the server's order. */
export function hitsOf({ video, sentences, matched_words }: FoundVideo, q: string, collection?: string): Hit[] {
  const chapters = video.chapters
    .map(({ start_ms, title }): Hit => {
      const path = watchPath(video.id, start_ms / 1000, undefined, collection);
      return { source: 'chapter', start_ms, parts: markMatched(title, matched_words), path };
    })
    .filter(({ parts }) => weight(parts) > 0)
    .sort((a, b) => weight(b.parts) - weight(a.parts));
  const moments = sentences.map((sentence): Hit => {
    const { start_ms, language, picture } = sentence;
    const parts = markMatched(sentence.text, matched_words);
    if (sentence.source === 'slide') {
      // Addresses have whole seconds, and the second before shows another slide.
      const path = watchPath(video.id, Math.ceil(start_ms / 1000), undefined, collection);
      return { source: 'slide', start_ms, parts: excerpt(parts), path, picture };
    }
    const path = watchPath(video.id, start_ms / 1000, transcriptWords(sentence, parts, q), collection);
    return { source: 'speech', start_ms, parts, path, language };
  });
  return [...chapters.slice(0, 1), ...moments];
}

/** The transcript finds only lines with all words, so a question would find nothing there. */
function transcriptWords({ text }: Sentence, parts: Part[], q: string): string | undefined {
  return textFilter(q)(text) ? q : marks(parts).sort((a, b) => b.length - a.length)[0];
}

/** Shortens a text to the stretch with the most marks. */
function excerpt(parts: Part[]): Part[] {
  if (parts.reduce((sum, { text }) => sum + text.length, 0) <= EXCERPT_CHARS) return parts;
  // Scripts without spaces are cut after some characters.
  const words = parts.flatMap((part) => (part.text.match(/\S{1,24}\s*|\s+/gu) ?? []).map((text) => ({ ...part, text })));
  const stretch = (from: number): Part[] => take(words.slice(from), EXCERPT_CHARS);
  const starts = words.flatMap(({ isMatch }, i) => (isMatch ? [i - take(words.slice(0, i).reverse(), LEAD_CHARS).length] : []));
  const from = starts.reduce((best, start) => (weight(stretch(start)) > weight(stretch(best)) ? start : best), starts[0] ?? 0);
  const shown = stretch(from);
  if (from + shown.length < words.length) shown.push({ text: '…', isMatch: false });
  return from > 0 ? [{ text: '… ', isMatch: false }, ...shown] : shown;
}

/** The first parts that fit into a number of characters. */
function take(parts: Part[], chars: number): Part[] {
  let length = 0;
  const end = parts.findIndex(({ text }) => (length += text.length) > chars);
  return end < 0 ? parts : parts.slice(0, end);
}

/** Long words say more than short ones, and a repeated word adds nothing. */
function weight(parts: Part[]): number {
  return [...new Set(marks(parts))].join('').length;
}

function marks(parts: Part[]): string[] {
  return parts.filter(({ isMatch }) => isMatch).map(({ text }) => text);
}
