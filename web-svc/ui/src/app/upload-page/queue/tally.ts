/** Accounts for each file of a list exactly once. Pure. */

import type { UploadItem } from '../upload-item.svelte';

/** `failed` files have an error. `missing` ones have to be chosen again. */
export type Outcome = 'failed' | 'missing' | 'waiting' | 'arrived';
export type Tally = Record<Outcome, UploadItem[]>;

export function outcomeOf({ stage, video }: Pick<UploadItem, 'stage' | 'video'>): Outcome {
  if (stage === 'stopped' || video?.state === 'failed') return 'failed';
  if (stage === 'interrupted') return 'missing';
  // The server can still refuse a file while it checks it.
  return stage === 'received' && video?.state !== 'uploading' ? 'arrived' : 'waiting';
}

export function tallyOf(items: UploadItem[]): Tally {
  const tally: Tally = { failed: [], missing: [], waiting: [], arrived: [] };
  for (const item of items) tally[item.outcome].push(item);
  return tally;
}
