import { afterEach, expect, it, vi } from 'vitest';
import type { SearchFilters } from '../../src/utilities/routing/route';
import { fits, loadResults } from '../../src/library/search/search-pages';

const found = { matches: 2, video: { duration_ms: 300_000 } };

it.each<[SearchFilters, boolean]>([
  [{}, true],
  [{ place: 'spoken' }, true],
  [{ length: 'short' }, false],
  [{ length: 'medium' }, true],
  [{ length: 'long' }, false],
  [{ place: 'spoken', length: 'long' }, false],
])('five minutes with the filters %j: %j', (filters, expected) => {
  expect(fits(found, filters)).toBe(expected);
});

it('a video that only matches by its title is not spoken, and one without a length has none', () => {
  expect(fits({ ...found, matches: 0 }, { place: 'spoken' })).toBe(false);
  expect(fits({ ...found, video: { ...found.video, duration_ms: null } }, { length: 'short' })).toBe(false);
});

afterEach(() => vi.unstubAllGlobals().unstubAllEnvs().useRealTimers());

async function search(filters, items = []) {
  let query;
  vi.stubGlobal('fetch', async ({ url }) => {
    query = Object.fromEntries(new URL(url).searchParams);
    return Response.json({ items, next_cursor: null });
  });
  const page = await loadResults({ q: 'sea', filters }, undefined, new AbortController().signal);
  return { query, items: page.items };
}

it.each([
  [{ collection: 'c1' }, { collection: 'c1' }],
  [{ age: 'week' }, { recorded_from: '2026-12-14T23:00:00.000Z' }],
  [{ age: 'dates' }, {}],
  // Summer time begins on this day.
  [{ age: 'dates', from: '2026-03-29', to: '2026-03-29' }, { recorded_from: '2026-03-28T23:00:00.000Z', recorded_before: '2026-03-29T22:00:00.000Z' }],
])('the server applies the filters %j', async (filters, expected) => {
  vi.stubEnv('TZ', 'Europe/Berlin').setSystemTime('2026-12-22T12:00:00Z');
  expect((await search(filters)).query).toEqual({ q: 'sea', match: 'best', limit: '24', time_zone: 'Europe/Berlin', ...expected });
});

it('a search in titles leaves out everything that is only in the video', async () => {
  const { query, items } = await search({ place: 'titles' }, [found, { ...found, matched_words: ['Sea'] }]);
  expect(query.sentences).toBe('0');
  expect(items).toMatchObject([{ matched_words: ['Sea'], matches: 0 }]);
});
