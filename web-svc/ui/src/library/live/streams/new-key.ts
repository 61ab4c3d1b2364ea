/** Carries the key of a new stream to its page. The server tells it only once, and it must not enter the address or the history. */

import type { Stream } from '../../../api/library/streams';

let created: Stream | null = null;

export function keepKey(stream: Stream): void {
  created = stream;
}

/** Returns the key once. */
export function takeKey(id: string): string | null {
  const key = created?.id === id ? created.key : null;
  created = null;
  return key ?? null;
}
