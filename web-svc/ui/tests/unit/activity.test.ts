import { expect, it, vi } from 'vitest';
import { listActivity } from '../../src/api/site/activity';

async function idsOf(page: object) {
  vi.stubGlobal('fetch', () => Promise.resolve(Response.json({ ...page, next_cursor: null })));
  const { items } = await listActivity({}, new AbortController().signal);
  return items.map(({ id }) => id);
}

it('changes of the site take their place among the others, and older services have none', async () => {
  const items = [{ id: '0a' }, { id: 'f0' }];
  expect(await idsOf({ items, site_changes: [{ id: '09' }, { id: '1b' }] })).toEqual(['09', '0a', '1b', 'f0']);
  expect(await idsOf({ items })).toEqual(['0a', 'f0']);
});
