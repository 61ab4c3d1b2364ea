/** The requests of a browser with an empty cache. Each one delays the picture, most of all on a distant line. */

import { expect, test } from './support/fixtures.mjs';
import { untilLoaded } from './support/playback.mjs';
import { ADMIN, WIDTHS } from './support/session.mjs';

const REQUESTS_MAX = 30;
const DETAILS = { title: 'The water cycle', visibility: 'public' };
const PRIVATE = { title: 'Mitosis', visibility: 'private' };
const TURNED_PHONE = { width: 844, height: 390 };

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

test('a restricted video has its picture before the page, and stays in its place', async ({ installation, openSession }) => {
  const id = await installation.withAccounts(ADMIN).startWithVideo(PRIVATE);
  const session = await openSession({ as: ADMIN });
  const { page } = session;
  const guestPath = new URL((await session.send('POST', `/videos/${id}/links`, {})).url).pathname;
  const visits = [
    { path: `/v/${id}`, size: WIDTHS.desktop },
    { path: `/v/${id}`, size: WIDTHS.phone },
    { path: `/v/${id}`, size: TURNED_PHONE },
    { path: `/v/${id}`, size: WIDTHS.desktop, theatre: 'on' },
    { path: guestPath, size: WIDTHS.desktop },
    { path: guestPath, size: WIDTHS.phone },
    { path: `/embed${guestPath}`, size: WIDTHS.desktop },
  ];
  for (const { path, size, theatre } of visits) {
    await test.step(`${path} at ${size.width} px`, async () => {
      if (theatre) await page.evaluate(() => localStorage.setItem('theatre', 'on'));
      await page.setViewportSize(size);
      const sendPage = await visitWithoutPage(session, path);
      const video = await page.locator('video').elementHandle();
      await page.waitForFunction((media) => media.readyState >= 2, video);
      const box = await video.boundingBox();
      await session.screenshot(`first-player-${path.split('/')[1]}-${size.width}`);

      await sendPage();
      expect(await video.evaluate((media) => media === window.triton.video)).toBe(true);
      expect(await video.boundingBox()).toEqual(box);
      const html = await (await page.request.get(session.base + path)).text();
      expect(html, 'a cache may store the document').not.toMatch(/\/g\/[\w-]+\/media/);
    });
  }
});

test('a viewer resumes before the page is there, and their first key press is kept', async ({ installation, openSession }) => {
  const id = await installation.withAccounts(ADMIN).startWithVideo(PRIVATE);
  const session = await openSession({ as: ADMIN });
  const { page } = session;
  await session.send('PUT', `/videos/${id}/position`, { position_ms: 7000 });
  await page.addInitScript(() => {
    Object.defineProperty(navigator, 'userActivation', { value: { hasBeenActive: true } });
    localStorage.setItem('media-chrome-pref-muted', 'true');
    addEventListener('emptied', () => (window.hasReloaded ||= window.hasPlayed), true);
    addEventListener('playing', () => (window.hasPlayed = true), true);
  });
  const segments = [];
  page.on('request', (request) => segments.push(...(/seg-\d+/.exec(request.url()) ?? [])));

  const sendPage = await visitWithoutPage(session, `/v/${id}`);
  await page.waitForFunction(() => document.querySelector('video')?.currentTime > 7.1);
  await expect(page.locator('video')).toHaveJSProperty('muted', true);
  expect(segments[0]).toBe('seg-00003');
  await page.keyboard.press('k');

  await sendPage();
  await expect(page.locator('media-controller').getByRole('button', { name: 'Play', exact: true })).toBeVisible();
  await expect(page.getByRole('button', { name: 'Start over' })).toBeVisible();
  expect(await page.evaluate(() => window.hasReloaded ?? false)).toBe(false);
});

test('on a slow line, the side panel waits for the second segment', async ({ installation, openSession }) => {
  const id = await installation.startWithVideo(DETAILS);
  const session = await openSession();
  const { page } = session;
  await dropLongTimers(page);
  await page.addInitScript(() => {
    localStorage.setItem('line rate', `800000 ${Date.now()}`);
    // The first player would replace it with the rate of loopback.
    Storage.prototype.setItem = () => undefined;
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

test('a request that hangs is repeated, and an outage bans no quality', async ({ installation, openSession }) => {
  const id = await installation.startWithVideo(DETAILS);
  const session = await openSession();
  const { page } = session;
  const attempts = [];
  await page.addInitScript(() => localStorage.setItem('line rate', `1000 ${Date.now()}`));
  await page.route(/\dp\/seg-0*2\.m4s/, (route) => {
    attempts.push({ address: route.request().url(), at_ms: Date.now() });
    if (attempts.length > 4) return route.continue();
    return attempts.length > 1 ? route.abort('connectionreset') : undefined;
  });
  await session.visit(`/v/${id}`);
  await untilLoaded(page);
  await page.evaluate(() => void window.triton.video.play());
  await page.waitForFunction(() => window.triton.video.currentTime > 6);

  expect(attempts[1].at_ms - attempts[0].at_ms, 'less than the usual limit of a request').toBeLessThan(9000);
  expect(attempts[4].address).toBe(attempts[0].address);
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

/** Returns a function that lets the page's code arrive, and waits until the page has adopted the player. */
async function visitWithoutPage({ page, base }, path) {
  let release;
  const held = new Promise((resolve) => (release = resolve));
  await page.route('**/assets/page-*.js', (route) => held.then(() => route.continue()));
  await dropPatience(page);
  await page.goto(base + path, { waitUntil: 'commit' });
  return async () => {
    release();
    await untilLoaded(page);
    await page.unrouteAll({ behavior: 'wait' });
  };
}

/** If the video's record is late, the player starts out of sight. A slow machine must not count as that. */
function dropPatience(page) {
  return page.addInitScript(() => {
    performance.now = () => (document.querySelector('video') ? Performance.prototype.now.call(performance) : 0);
  });
}

/** If the first picture is late, a timer loads the rest of the page before it. A slow machine would count those requests, too. */
function dropLongTimers(page) {
  return page.addInitScript(() => {
    const schedule = setTimeout;
    window.setTimeout = (action, delay_ms, ...values) => (delay_ms >= 1000 ? 0 : schedule(action, delay_ms, ...values));
  });
}
