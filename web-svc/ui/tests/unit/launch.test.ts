import { afterEach, expect, it, vi } from 'vitest';
import { api } from '../../src/api/operations';
import { inCourse, launch } from '../../src/utilities/routing/launch';
import { collectionPath, commentPath, editPath, parseRoute, statisticsPath } from '../../src/utilities/routing/route';

afterEach(() => Object.assign(launch, { collection: undefined, token: undefined }));

it('the addresses of a launch stay below its course', () => {
  launch.collection = 'bio';
  const paths = [inCourse('/'), collectionPath('bio', 'cell'), statisticsPath('collection', 'bio'), editPath('v'), commentPath('v', 'c')];
  expect(paths).toEqual(['', '?q=cell', '/statistics', '/v/v/edit', '/v/v?comment=c'].map((rest) => `/lti/c/bio${rest}`));
  expect(parseRoute('/lti/c/bio/', '?q=cell')).toMatchObject({ page: 'collection', id: 'bio', q: 'cell' });
  expect(parseRoute('/lti/c/bio/statistics', '')).toEqual({ page: 'statistics', id: 'bio', of: 'collection' });
  expect(parseRoute('/lti/c/bio/v/v', '')).toMatchObject({ page: 'watch', id: 'v', collection: 'bio' });
});

it('a request carries the token of the launch beside its own headers, and no cookie', async () => {
  launch.token = 'ttl_secret';
  const fetch = vi.fn(() => Promise.resolve(Response.json({})));
  vi.stubGlobal('fetch', fetch);
  await api.POST('/api/v1/lti/session/picks', { body: {} });
  expect(fetch.mock.calls[0][1]).toMatchObject({
    credentials: 'omit',
    headers: { authorization: 'Bearer ttl_secret', 'content-type': 'application/json' },
  });
});
