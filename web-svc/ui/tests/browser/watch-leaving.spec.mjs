/** The ways from the watch page: on to the next video, and back to the page before. */

import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from './support/fixtures.mjs';
import {
  expectPlayer,
  expectStart,
  markPlayer,
  noteMatches,
  pauseAt,
  playFrom,
  playing,
  seekTo,
  setSpeed,
  untilLoaded,
} from './support/playback.mjs';
import { WIDTHS } from './support/session.mjs';
import { openTouchScreen } from './support/touch-screen.mjs';
import { test } from './support/viewer.mjs';

/** At this speed, the clip cannot end while a slow test is still at work. */
const CRAWL = 0.1;
const TUS = { 'tus-resumable': '1.0.0' };

test('the next video follows by itself, also in full screen, but not while somebody types', async ({ viewer }) => {
  const { id, session, page, openFromList } = viewer;
  const video = await session.send('GET', `/videos/${id}`);
  const next = { ...video, id: 'next', position_ms: null };
  await page.route(/\/api\/v1\/videos\?/, (route) => route.fulfill({ json: { items: [video, next], next_cursor: null } }));
  await page.route(/\/api\/v1\/videos\/next$/, (route) => route.fulfill({ json: next }));
  await openFromList();
  await untilLoaded(page);
  await pauseAt(page, 19);
  await markPlayer(page);
  await page.getByRole('tab', { name: 'Up next' }).click();
  await page.getByRole('switch', { name: 'Autoplay' }).check();

  const search = page.getByRole('combobox', { name: 'Search' });
  await search.fill('rain');
  await playFrom(page, 19);
  await expect(page.locator('media-controller')).toHaveAttribute('mediaended');
  await search.fill('');
  await search.press('Escape');
  await page.keyboard.press('f');
  await expectPlayer(page, 'full screen', (now) => now.fullScreen);
  await expect(page).toHaveURL(`${session.base}/v/${id}`);

  // An empty field does not stop autoplay.
  await search.focus();
  await playFrom(page, 19);
  await expect(page).toHaveURL(`${session.base}/v/next`);
  await expectPlayer(page, 'the next video in full screen', (now) => !now.isMarked && now.played_s > 0 && now.fullScreen);
  expect(await page.evaluate(() => window.triton.video.played.start(0))).toBeLessThan(1);
  await pauseAt(page, 0);
  await page.goBack();
  await page.goBack();
  await expect.poll(() => page.evaluate(() => document.fullscreenElement === null)).toBe(true);
});

test('on a phone, the way back leads to the page before, where the video continues', async ({ viewer }) => {
  const { id, session, page, link, openFromList } = viewer;
  // Many phones have no such object.
  await page.addInitScript(() => Object.defineProperty(window, 'navigation', { value: undefined }));
  await page.setViewportSize(WIDTHS.phone);
  // On a distant line, the position arrives after the requests of the next page.
  await page.route(/\/position(\?|$)/, (route) => sleep(300).then(() => route.continue()));
  await session.visit('/');
  await expect(link).toBeVisible();
  const finger = await openTouchScreen(session);

  await test.step('scrolling with a finger loads no video', async () => {
    const addresses = [];
    page.on('request', (request) => addresses.push(request.url()));
    const { x, y } = await link.boundingBox();
    await finger.swipeUp({ x: x + 50, y: y + 90 });
    // An earlier request would be reported before this one.
    await page.evaluate(() => fetch('/healthz').then((answer) => answer.text()));
    expect(addresses).not.toContain(`${session.base}/api/v1/videos/${id}`);
  });

  await test.step('a tap opens the video, and a tap on the picture only shows the controls', async () => {
    await link.scrollIntoViewIfNeeded();
    const { x, y } = await link.boundingBox();
    await finger.tap({ x: x + 50, y: y + 50 });
    await expectStart(page, 'playing');
    await setSpeed(page, CRAWL);
    await expect(page.locator('media-controller')).toHaveAttribute('userinactive');
    const withControls = await noteMatches(page, 'media-controller:not([userinactive])');
    await page.evaluate(() => addEventListener('click', () => (window.isClicked = true)));
    await finger.tap({ x: 195, y: 100 });
    await expect.poll(() => page.evaluate(() => window.isClicked)).toBe(true);
    await expect.poll(withControls).not.toHaveLength(0);
    expect((await playing(page)).paused).toBe(false);
  });

  await test.step('the home page offers to continue', async () => {
    await seekTo(page, 8);
    await expectPlayer(page, 'the middle', (now) => now.time_s > 8.05);
    await page.getByRole('link', { name: 'Back' }).click();
    await expect(page).toHaveURL(`${session.base}/`);
    await expect(page.getByRole('heading', { name: 'Continue watching' })).toBeVisible();
  });

  await test.step('the page before is also known after a reload', async () => {
    await openFromList();
    await untilLoaded(page);
    await page.reload();
    await page.getByRole('link', { name: 'Back' }).click();
    await expect(page).toHaveURL(`${session.base}/videos`);
  });
});

test('the way back shows the home page as it was, which then learns quietly what has changed', async ({ viewer }) => {
  const { id, session, page } = viewer;
  const upload = await beginUpload(session, 'Deleted meanwhile');
  const deletedCard = page.locator(`li[data-video="${upload}"]`);
  const card = page.locator('li', { has: page.locator('.watched') }).first();
  const watched = () => card.locator('.watched').evaluate((bar) => Number(getComputedStyle(bar).getPropertyValue('--value')));
  await session.send('PUT', `/videos/${id}/position`, { position_ms: 2000 });
  await page.setViewportSize({ width: 1280, height: 400 });
  await session.visit('/');
  await expect(page.getByRole('heading', { name: 'Continue watching' })).toBeVisible();
  await expect(deletedCard).toBeVisible();
  await page.evaluate(() => scrollTo(0, 60));
  const place = await card.boundingBox();
  await card.getByRole('link').click();
  await expectStart(page, 'playing');
  await setSpeed(page, CRAWL);
  await seekTo(page, 15);
  await expectPlayer(page, 'near the end', (now) => now.time_s > 15.05);

  let answer;
  const answering = new Promise((resolve) => (answer = resolve));
  await page.route(/\/api\/v1\/(continue|videos)\?/, (route) => answering.then(() => route.continue()));
  await session.send('DELETE', `/uploads/${upload}`, undefined, TUS);

  await test.step('before the server answers, the page is where it was, with the new position', async () => {
    await page.goBack();
    await expect(deletedCard).toBeVisible();
    await expect.poll(() => card.boundingBox()).toEqual(place);
    await expect.poll(watched).toBeGreaterThan(0.7);
  });

  await test.step('the answers remove the deleted video, and move nothing', async () => {
    const positions = page.waitForResponse(/\/api\/v1\/continue\?/);
    answer();
    await (await positions).finished();
    await expect(deletedCard).toHaveCount(0);
    expect(await card.boundingBox()).toEqual(place);
    expect(await watched()).toBeGreaterThan(0.7);
  });
});

/** Returns the id of a video whose file never arrives. */
async function beginUpload(session, title) {
  const headers = { ...TUS, 'upload-length': '5', 'upload-metadata': `title ${btoa(title)}` };
  const created = await session.context.request.post(`${session.base}/api/v1/uploads`, { headers });
  await expect(created).toBeOK();
  return created.headers().location.split('/').pop();
}
