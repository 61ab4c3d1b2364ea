/** The requests of a browser with an empty cache. Each one delays the picture, most of all on a distant line. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Installation } from './support/installation.mjs';
import { untilLoaded } from './support/playback.mjs';
import { Session } from './support/session.mjs';

const REQUESTS_MAX = 30;

let installation, id;

before(async () => {
  installation = await Installation.startWithVideo({ title: 'The water cycle', visibility: 'public' });
  [id] = installation.videos;
});

after(() => installation?.close());

async function openBrowser(t) {
  const session = await Session.open(installation.url);
  t.after(() => session.close());
  return session;
}

for (const folder of ['v', 'embed']) {
  test(`/${folder}/ needs few requests before its first segment, and repeats none`, async (t) => {
    const session = await openBrowser(t);
    const addresses = [];
    session.page.on('request', (request) => addresses.push(request.url()));
    await session.visit(`/${folder}/${id}`);
    await untilLoaded(session.page);

    const count = addresses.findIndex((address) => /\/seg-\d+\.m4s/.test(address));
    const earlier = addresses.slice(0, count);
    t.diagnostic(`${count} requests`);
    assert.ok(count > 0 && count <= REQUESTS_MAX, `${count} requests:\n${earlier.join('\n')}`);
    assert.equal(earlier.filter((address) => address.endsWith(`/api/v1/videos/${id}`)).length, 1);
    assert.equal(earlier.filter((address) => address.includes('/manifest.mpd')).length, 1);
  });
}

test('the video and the player are requested before the code of the page arrives', async (t) => {
  const session = await openBrowser(t);
  const { page } = session;
  const requested = Promise.all([
    page.waitForRequest(`**/api/v1/videos/${id}?collection=biology`),
    page.waitForRequest('**/assets/engine-*.js'),
  ]);
  await page.route('**/assets/index-*.js', (route) => route.abort());
  await session.visit(`/v/${id}?c=biology`);
  await requested;
});

test('the first picture does not wait for the second segment', async (t) => {
  const session = await openBrowser(t);
  const { page } = session;
  await page.route(/\dp\/seg-0*2\.m4s/, () => undefined);
  await session.visit(`/v/${id}?t=0`);
  await page.waitForFunction(() => window.triton?.video.readyState >= HTMLMediaElement.HAVE_CURRENT_DATA);
});
