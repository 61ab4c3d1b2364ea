/** Finds times and links in a description, which anybody who may upload can write. */

import { parseUrl } from '../../utilities/routing/route';

export type Part = { text: string; time_s?: number; url?: string };

const LINK_OR_TIME = /(https?:\/\/[^\s<>"]+)|(?<![\d:.,])((?:\d{1,2}:)?\d{1,2}:[0-5]\d)(?![\d:]|[.,]\d)/gi;

/** Splits a description into plain text, links, and times within the video. */
export function splitDescription(description: string, duration_ms: number | null): Part[] {
  const parts: Part[] = [];
  let end = 0;
  for (const match of description.matchAll(LINK_OR_TIME)) {
    const part = match[1] ? linkPart(match[1]) : timePart(match[2] ?? '', duration_ms);
    if (!part) continue;
    parts.push({ text: description.slice(end, match.index) }, part);
    end = match.index + part.text.length;
  }
  parts.push({ text: description.slice(end) });
  return parts.filter((part) => part.text);
}

function linkPart(found: string): Part | null {
  // Punctuation after a link belongs to the sentence, and so does a bracket that the link does not open.
  let text = found.replace(/[.,;:!?'’”*]+$/, '');
  if (text.endsWith(')') && !text.includes('(')) text = text.slice(0, -1);
  return parseUrl(text) ? { text, url: text } : null;
}

function timePart(text: string, duration_ms: number | null): Part | null {
  const time_s = text.split(':').reduce((sum, part) => sum * 60 + Number(part), 0);
  return duration_ms !== null && time_s * 1000 < duration_ms ? { text, time_s } : null;
}
