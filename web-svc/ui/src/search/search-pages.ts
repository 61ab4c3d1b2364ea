/** Loads the results of a search, with the filters that the server does not have. */

import { listVideos } from '../api/client';
import { dateOf, type Video } from '../api/video';
import { searchVideos, type FoundVideo } from '../api/watching';
import type { Page } from '../cards/video-pages';
import type { SearchFilters } from '../lib/route';

const PAGE_VIDEOS = 24;
/** Filters are applied here, so more videos are loaded than shown. */
const FILTERED_PAGE_VIDEOS = 100;
const REQUESTS_MAX = 5;

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const LENGTHS_MS = { short: [0, 5 * MINUTE_MS], medium: [5 * MINUTE_MS, 20 * MINUTE_MS], long: [20 * MINUTE_MS, Infinity] } as const;
const AGES_MS = { week: 7 * DAY_MS, month: 31 * DAY_MS, year: 366 * DAY_MS };

export interface Search {
  q: string;
  filters: SearchFilters;
  isSignedIn: boolean;
}

export async function loadResults(search: Search, cursor: string | undefined, signal: AbortSignal): Promise<Page<FoundVideo>> {
  const { filters } = search;
  const isFiltered = Object.values(filters).some(Boolean);
  const limit = isFiltered ? FILTERED_PAGE_VIDEOS : PAGE_VIDEOS;
  const items: FoundVideo[] = [];
  let next: string | null = cursor ?? null;
  let requests = 0;
  do {
    const page: Page<FoundVideo> = await (filters.place === 'titles' ? loadTitles : loadAll)(search, { cursor: next ?? undefined, limit }, signal);
    items.push(...page.items.filter((found) => fits(found, filters)));
    next = page.next_cursor;
    requests += 1;
  } while (next && isFiltered && items.length < PAGE_VIDEOS && requests < REQUESTS_MAX);
  return { items, next_cursor: next };
}

/** Exported for its test. */
export function fits({ video, matches }: Pick<FoundVideo, 'matches'> & { video: Pick<Video, 'duration_ms' | 'created_at' | 'recorded_at'> }, filters: SearchFilters, now_ms = Date.now()): boolean {
  if (filters.place === 'spoken' && matches === 0) return false;
  if (filters.age && now_ms - Date.parse(dateOf(video)) > AGES_MS[filters.age]) return false;
  if (!filters.length) return true;
  const [from_ms, to_ms] = LENGTHS_MS[filters.length];
  return video.duration_ms != null && video.duration_ms >= from_ms && video.duration_ms < to_ms;
}

function loadAll({ q }: Search, page: { cursor?: string; limit: number }, signal: AbortSignal): Promise<Page<FoundVideo>> {
  return searchVideos({ q, ...page }, signal);
}

async function loadTitles({ q, isSignedIn }: Search, page: { cursor?: string; limit: number }, signal: AbortSignal): Promise<Page<FoundVideo>> {
  const { items, next_cursor } = await listVideos({ q, all: isSignedIn, ...page }, signal);
  return { items: items.map((video) => ({ video, matches: 0, sentences: [], match_times_ms: [] })), next_cursor };
}
