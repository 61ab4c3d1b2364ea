/** Finds out if the person has streams or open questions. Until then, the sidebar has no entries for them. */

import { api, bodyOf } from '../../api/operations';
import type { Route } from '../../utilities/routing/route';
import { session } from '../../api/session.svelte';
import { readChoice, saveChoice } from '../../utilities/storage';

type Optional = 'streams' | 'questions';

const FRESH_MS = 60_000;
/** Their requests would compete with the first picture. */
const PLAYING: Route['page'][] = ['watch', 'live'];
/** People create and delete streams there, and answer questions. */
const CHANGING: Route['page'][] = ['streams', 'stream', 'questions'];

const answers: Record<string, boolean> = $state({});
let next_ms = 0;

/** Before the server answers, the last visit decides, so that the sidebar does not move. */
export function isUsed(place: Optional): boolean {
  const key = keyOf(place);
  return answers[key] ?? readChoice(key) !== null;
}

/** Call it for each page that somebody opens who may upload. */
export function checkUsed(page: Route['page']): void {
  const mayChange = CHANGING.includes(page);
  if (PLAYING.includes(page) || (!mayChange && performance.now() < next_ms)) return;
  next_ms = mayChange ? 0 : performance.now() + FRESH_MS;
  void remember('streams', bodyOf(api.GET('/api/v1/streams')));
  if (session.hasAccount) void remember('questions', bodyOf(api.GET('/api/v1/questions')));
}

async function remember(place: Optional, listing: Promise<{ items: unknown[] }>): Promise<void> {
  const key = keyOf(place);
  // Both pages are also tabs of "My videos".
  const list = await listing.catch(() => null);
  if (!list) return;
  answers[key] = list.items.length > 0;
  saveChoice(key, answers[key] ? 'yes' : null);
}

/** Contains the person's id, because people share computers. */
function keyOf(place: Optional): string {
  return `has ${place} ${session.user?.id ?? ''}`;
}
