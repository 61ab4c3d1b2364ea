/** A list that the server returns by pages, as a value: pages are appended, and shown videos are refreshed. */

import type { Video } from '../../api/video';

export interface Page<T> {
  items: T[];
  next_cursor: string | null;
}

/** Leaves out what is there already, because entries may move while somebody reads. */
export function appendPage<T>(items: T[], page: Page<T>, idOf: (item: T) => string): T[] {
  const seen = new Set(items.map(idOf));
  return [...items, ...page.items.filter((item) => !seen.has(idOf(item)))];
}

/**
 * Puts fresh copies in place of the shown videos, and removes deleted ones. `fresh` is the list's beginning. New videos wait for the
 * next visit, so that nothing moves while somebody reads.
 */
export function refreshShown(shown: Video[], fresh: Page<Video>): Video[] {
  const copies = new Map(fresh.items.map((video) => [video.id, video]));
  // Beyond this position, `fresh` does not say what was deleted.
  const lastKnown = fresh.next_cursor === null ? shown.length - 1 : shown.findLastIndex((video) => copies.has(video.id));
  return shown.map((video, i) => copies.get(video.id) ?? (i > lastKnown ? video : null)).filter((video) => video !== null);
}
