/** The title and the description of a video that somebody has typed, on whichever page, and that the server does not have yet. */

import { keep, readKept } from './kept-work';

interface Texts {
  title: string;
  description: string;
}

/** Each changed field has the typed text, and the server's text at that time. */
type Changes = { field: keyof Texts; typed: string; before: string }[];

const FIELDS = ['title', 'description'] as const;

export function keepDetails(id: string, typed: Texts, saved: Texts): void {
  const changed = FIELDS.filter((field) => typed[field].trim() !== saved[field].trim());
  const changes: Changes = changed.map((field) => ({ field, typed: typed[field], before: saved[field] }));
  keep(`details:${id}`, changes.length > 0 ? changes : null);
}

export function forgetDetails(id: string): void {
  keep(`details:${id}`, null);
}

/** `isOutdated` is true if the same fields have changed on the server since. */
export function unsentDetails(video: Texts & { id: string }): { texts: Partial<Texts>; isOutdated: boolean } | null {
  const kept = readKept<Changes>(`details:${video.id}`) ?? [];
  // A request without an answer may have arrived after all.
  const changes = kept.filter(({ field, typed }) => typed.trim() !== video[field]);
  if (changes.length === 0) return null;
  return {
    texts: Object.fromEntries(changes.map(({ field, typed }) => [field, typed])),
    isOutdated: changes.some(({ field, before }) => before.trim() !== video[field]),
  };
}
