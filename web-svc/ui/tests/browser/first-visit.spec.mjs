/** The requests of a browser with an empty cache. Each one delays the picture, most of all on a distant line. */

import { expect, test } from './support/fixtures.mjs';
import { untilLoaded } from './support/playback.mjs';

const REQUESTS_MAX = 30;
const DETAILS = { title: 'The water cycle', visibility: 'public' };

test('the watch page and an embed need few requests before the first segment, and repeat none', async ({ installation, openSession }) => {
  const id = await installation.startWithVideo(DETAILS);
  for (const folder of ['v', 'embed']) {
    await test.step(`/${folder}/`, async () => {
      const session = await openSession();
      await dropLongTimers(session.page);
      const addresses = [];
      session.page.on('request', (request) => addresses.push(request.url()));
      await session.visit(`/${folder}/${id}`);
      await untilLoaded(session.page);
      await session.page.close();

      const count = addresses.findIndex((address) => /\/seg-\d+\.m4s/.test(address));
      const earlier = addresses.slice(0, count);
      expect(count).toBeGreaterThan(0);
      expect(count, earlier.join('\n')).toBeLessThanOrEqual(REQUESTS_MAX);
      expect(earlier.filter((address) => address.endsWith(`/api/v1/videos/${id}`))).toHaveLength(1);
      expect(earlier.filter((address) => address.includes('/manifest.mpd'))).toHaveLength(1);
    });
  }
});

test('the first picture waits for as little as possible', async ({ installation, openSession }) => {
  const id = await installation.startWithVideo(DETAILS);
  const session = await openSession();
  const { page } = session;

  await test.step('the video and the player are requested before the code of the page arrives', async () => {
    await page.route('**/assets/index-*.js', (route) => route.abort());
    await Promise.all([
      page.waitForRequest(`**/api/v1/videos/${id}?collection=biology`),
      page.waitForRequest('**/assets/engine-*.js'),
      session.visit(`/v/${id}?c=biology`),
    ]);
    await page.unrouteAll();
  });

  await test.step('the manifest is requested before that code, too', async () => {
    await page.route('**/assets/index-*.js', (route) => route.abort());
    await Promise.all([page.waitForRequest('**/manifest.mpd'), session.visit(`/v/${id}`)]);
    await page.unrouteAll();
  });

  await test.step('the first segments are requested before the player arrives', async () => {
    await page.route('**/assets/engine-*.js', (route) => route.abort());
    await Promise.all([page.waitForRequest(/\dp\/seg-00003/), page.waitForRequest(/audio-0\/seg-00003/), session.visit(`/v/${id}?t=7`)]);
    await page.unrouteAll();
  });

  await test.step('the first picture does not wait for the second segment', async () => {
    await page.route(/\dp\/seg-0*2\.m4s/, () => undefined);
    await session.visit(`/v/${id}?t=0`);
    await untilLoaded(page);
  });
});

test('on a slow line, the side panel waits for the second segment', async ({ installation, openSession }) => {
  const id = await installation.startWithVideo(DETAILS);
  const session = await openSession();
  const { page } = session;
  await dropLongTimers(page);
  await page.addInitScript(() => {
    localStorage.setItem('line rate', `800000 ${Date.now()}`);
    Object.defineProperty(navigator, 'userActivation', { value: { hasBeenActive: true } });
  });
  let isPanelRequested = false;
  page.on('request', (request) => (isPanelRequested ||= request.url().includes('/SidePanel-')));
  let sendSegment;
  const held = new Promise((resolve) => (sendSegment = resolve));
  await page.route(/\dp\/seg-0*2\.m4s/, (route) => held.then(() => route.continue()));
  await session.visit(`/v/${id}`);
  await page.waitForFunction(() => window.triton?.video.currentTime > 0.5);
  expect(isPanelRequested).toBe(false);

  sendSegment();
  await expect.poll(() => isPanelRequested).toBe(true);
});

test('the loading indicator spins only while the viewer waits', async ({ installation, openSession }) => {
  const id = await installation.startWithVideo(DETAILS);
  const session = await openSession();
  const { page } = session;
  const isSpinning = () => page.locator('media-loading-indicator svg').evaluate((icon) => !icon.animationsPaused());
  await page.route(/\dp\/seg-0*2\.m4s/, () => undefined);
  await session.visit(`/v/${id}`);
  await untilLoaded(page);
  await page.evaluate(() => window.triton.video.play());
  await expect.poll(isSpinning).toBe(true);

  await page.evaluate(() => window.triton.video.pause());
  await expect.poll(isSpinning).toBe(false);
});

/** If the first picture is late, a timer loads the rest of the page before it. A slow machine would count those requests, too. */
function dropLongTimers(page) {
  return page.addInitScript(() => {
    const schedule = setTimeout;
    window.setTimeout = (action, delay_ms, ...values) => (delay_ms >= 1000 ? 0 : schedule(action, delay_ms, ...values));
  });
}
