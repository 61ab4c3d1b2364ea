import { afterEach, expect, it, vi } from 'vitest';
import { nextInList } from '../../src/app/watch/panel/next-in-list';

const { signal } = new AbortController();

afterEach(() => vi.unstubAllGlobals());

it.each([
  ['b', ['c', 'd']],
  ['c', ['d']],
  ['d', []],
  ['gone', undefined],
])('the results after %s come from all pages of a search', async (current, expected) => {
  vi.stubGlobal('fetch', ({ url }: Request) => {
    const isFirst = !url.includes('cursor');
    const items = (isFirst ? ['a', 'b'] : ['c', 'd']).map((id) => ({ video: { id } }));
    return Promise.resolve(Response.json({ items, next_cursor: isFirst ? 'more' : null }));
  });
  const rest = await nextInList(current, '/search?q=2019', signal);
  expect(rest?.videos.map(({ id }) => id)).toEqual(expected);
});

it('My videos continues with its filters, and with the videos of removed people', async () => {
  const fetch = vi.fn().mockResolvedValue(Response.json({ items: [] }));
  vi.stubGlobal('fetch', fetch);
  await nextInList('a', '/studio?tag=sea&sort=largest', signal);
  expect(fetch.mock.lastCall?.[0]).toContain('tag=sea&sort=largest&all=true&inherited=true&after=a');
});
