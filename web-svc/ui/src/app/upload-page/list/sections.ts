/** Chooses the rows that the page shows, and their order. Pure. */

import type { Tally } from '../queue/tally';
import type { UploadItem } from '../upload-item.svelte';

export const ROWS_STEP = 50;

const LACKING = 'lacking';

/** The files that did not arrive come first. The keys of the other sections are their collections. */
export function sectionsOf(items: UploadItem[], tally: Tally, rowsMax: number): Map<string | null, UploadItem[]> {
  const lacking = tally.failed.concat(tally.missing).slice(0, rowsMax);
  // A short list keeps its order. A long one would show only finished files.
  const others = items.length > ROWS_STEP ? tally.waiting.concat(tally.arrived) : items.filter((item) => !lacking.includes(item));
  const sections = new Map<string | null, UploadItem[]>([
    [LACKING, lacking],
    [null, []],
  ]);
  for (const item of others.slice(0, rowsMax - lacking.length)) {
    sections.set(item.collection, [...(sections.get(item.collection) ?? []), item]);
  }
  return new Map([...sections].filter(([, rows]) => rows.length > 0));
}
