import { afterEach, expect, it, vi } from 'vitest';
import { getCaptionsInTimeOf } from '../../src/api/captions/earlier-times';

afterEach(() => vi.unstubAllGlobals());

it.each([
  ['are converted after a cut', 200, { generation: 1, file: 'converted' }],
  ['are empty if that version shows none of them', 404, { generation: 1, file: '' }],
  ['have the new times after a new file', 409, { generation: 4, file: 'stored' }],
])('the texts for the draft of an earlier version %s', async (_, status, expected) => {
  const answers = {
    '/api/v1/videos/a': Response.json({ playback: { generation: 4 }, descriptions: [{ language: 'en', url: '/stored' }] }),
    '/stored': new Response('stored'),
    '/api/v1/videos/a/uncut/en-x-tritonad.vtt?generation=1': new Response('converted', { status }),
  };
  vi.stubGlobal('fetch', async (url) => answers[url]);
  expect(await getCaptionsInTimeOf(1, 'a', 'en', 'descriptions')).toMatchObject(expected);
});
