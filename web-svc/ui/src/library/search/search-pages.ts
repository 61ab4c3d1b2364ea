/** Loads the results of a search, with the filters that the server does not have. */

import { searchVideos, type FoundVideo } from '../../api/library/watching';
import type { Page } from '../../video/lists/video-pages';
import type { SearchFilters } from '../../utilities/routing/route';

const PAGE_VIDEOS = 24;
/** Some filters are applied here, so more videos are loaded than shown. */
const FILTERED_PAGE_VIDEOS = 100;
const REQUESTS_MAX = 5;

const MINUTE_MS = 60_000;
const LENGTHS_MS = { short: [0, 5 * MINUTE_MS], medium: [5 * MINUTE_MS, 20 * MINUTE_MS], long: [20 * MINUTE_MS, Infinity] } as const;
const AGES_DAYS = { week: 7, month: 31, year: 366 };

export interface Search {
  q: string;
  filters: SearchFilters;
  /** The number of videos in a page. */
  limit?: number;
}

export async function loadResults({ q, filters, limit: wanted = PAGE_VIDEOS }: Search, cursor: string | undefined, signal: AbortSignal): Promise<Page<FoundVideo>> {
  const isFiltered = Boolean(filters.place || filters.length);
  const inTitles = filters.place === 'titles';
  const limit = isFiltered ? FILTERED_PAGE_VIDEOS : wanted;
  const query = { q, limit, collection: filters.collection, sentences: inTitles ? 0 : undefined, ...period(filters) };
  const items: FoundVideo[] = [];
  let next: string | null = cursor ?? null;
  let requests = 0;
  do {
    const page: Page<FoundVideo> = await searchVideos({ ...query, cursor: next ?? undefined }, signal);
    items.push(...page.items.filter((found) => fits(found, filters)));
    next = page.next_cursor;
    requests += 1;
  } while (next && isFiltered && items.length < PAGE_VIDEOS && requests < REQUESTS_MAX);
  return { items: inTitles ? items.map((found) => ({ ...found, matches: 0, match_times_ms: [] })) : items, next_cursor: next };
}

/** Exported for its test. */
export function fits({ video, matches, matched_words }: FoundVideo, filters: SearchFilters): boolean {
  if (filters.place === 'spoken' && matches === 0) return false;
  // Without sentences, matched words can only come from the title, the description, tags and chapters.
  if (filters.place === 'titles' && matches > 0 && !matched_words?.length) return false;
  if (!filters.length) return true;
  const [from_ms, to_ms] = LENGTHS_MS[filters.length];
  return video.duration_ms != null && video.duration_ms >= from_ms && video.duration_ms < to_ms;
}

/** Whole days in the person's time zone, so that all pages of a search ask for the same period. */
function period({ age, from, to }: SearchFilters): { recorded_from?: string; recorded_before?: string } {
  if (age !== 'dates') return { recorded_from: age && midnight(Date.now(), -AGES_DAYS[age]) };
  return { recorded_from: from && midnight(`${from}T00:00`, 0), recorded_before: to && midnight(`${to}T00:00`, 1) };
}

function midnight(time: number | string, daysLater: number): string {
  const date = new Date(time);
  date.setDate(date.getDate() + daysLater);
  date.setHours(0, 0, 0, 0);
  return date.toISOString();
}
