/** The watch page: chapters, the transcript, and videos that continue where somebody has left off. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Installation } from './support/installation.mjs';
import { pauseAfter, play, playFrom, playing, until, untilLoaded } from './support/playback.mjs';
import { Session, WIDTHS } from './support/session.mjs';

const DESCRIPTION = 'Where rain comes from.\n\n0:00 The sea\n0:04 Clouds\n0:09 Rain\n\nMore at https://example.org/rain.';
const CAPTIONS = `WEBVTT

00:01.000 --> 00:04.900
The sun warms the sea.

00:05.000 --> 00:07.000
Now there is a cloud.

00:10.000 --> 00:12.000
It rains on the sea.
`;

let installation;
/** @type {Session} */
let session;
let id = '';

before(async () => {
  installation = await Installation.startWithVideo({ title: 'The water cycle', description: DESCRIPTION });
  [id] = installation.videos;
  session = await Session.open(installation.url);
  await session.send('PUT', `/api/v1/videos/${id}/captions/en`, new Blob([CAPTIONS]));
});

after(async () => {
  await session?.close();
  await installation?.close();
});

/** Asserts that a click jumps to this time. @param {import('@playwright/test').Locator} link @param {number} time_s */
async function jumps(link, time_s) {
  const arrived = session.page.evaluate(() => {
    const { video } = /** @type {any} */ (window).triton;
    return new Promise((resolve) => video.addEventListener('seeking', () => resolve(video.currentTime), { once: true }));
  });
  await link.click();
  const at_s = await arrived;
  assert.ok(Math.abs(at_s - time_s) < 0.5, `the click leads to ${at_s} s, not to ${time_s} s`);
  await until(session.page, 'playing from there', (now) => now.time_s > at_s);
}

test('chapters and times in the description jump there', async () => {
  const { page } = session;
  await session.visit(`/v/${id}`);
  await untilLoaded(page);
  await page.getByRole('tab', { name: 'Chapters' }).click();
  await jumps(page.getByRole('tabpanel').getByRole('link', { name: /Clouds/ }), 4);
  await jumps(page.getByRole('link', { name: '0:09', exact: true }), 9);
  await page.evaluate(() => /** @type {any} */ (window).triton.video.pause());
  await page.keyboard.press('0');
  await page.keyboard.press(']');
  await until(page, 'the second chapter', (now) => now.time_s === 4);
  await page.getByRole('button', { name: 'Chapter: Clouds. Show all' }).waitFor();
  assert.equal(new URL(page.url()).search, '', 'a jump is no new page');
  await session.picture('watch-chapters');
  await session.audit('chapters');
});

test('the transcript finds words and plays from there', async () => {
  const { page } = session;
  await session.visit(`/v/${id}?t=1&q=sea`);
  await untilLoaded(page);
  const search = page.getByRole('searchbox', { name: 'Search the transcript' });
  await page.getByText('1 of 2').waitFor();
  assert.deepEqual(await page.locator('main mark').allInnerTexts(), ['sea', 'sea']);
  assert.equal(await page.getByRole('button', { name: /^Back to/ }).count(), 0, 'nobody has scrolled away from the current line');
  const goTo = async (/** @type {number} */ time_s, /** @type {string} */ line) => {
    await page.evaluate((to_s) => void (/** @type {any} */ (window).triton.video.currentTime = to_s), time_s);
    await page.locator('[aria-current=true]', { hasText: line }).waitFor();
  };
  await goTo(1.5, 'The sun warms the sea');
  await page.getByRole('region', { name: 'Transcript' }).dispatchEvent('wheel');
  await goTo(5.5, 'Now there is a cloud');
  await goTo(1.5, 'The sun warms the sea');
  await page.getByRole('button', { name: /^Back to/ }).waitFor();
  await page.setViewportSize({ width: 390, height: 500 });
  await search.press('Enter');
  await page.getByText('2 of 2').waitFor();
  const scrolled_px = await page.getByRole('region', { name: 'Transcript' }).evaluate((list) => list.scrollTop);
  assert.ok(scrolled_px > 0, 'on a phone, the list shows the match, too');
  await page.setViewportSize(WIDTHS.desktop);
  await search.press('Shift+Enter');
  await page.getByText('1 of 2').waitFor();
  await jumps(page.getByRole('link', { name: /Now there is a cloud/ }), 5);
  await pauseAfter(page, 6.1);
  await session.picture('watch-transcript');
  await session.audit('transcript');

  await page.getByRole('button', { name: 'Share', exact: true }).click();
  const start = page.getByRole('textbox', { name: 'Start time' });
  assert.equal(await start.inputValue(), '0:05', 'the link begins at the sentence that somebody has clicked');
  await page.keyboard.press('Escape');
  await page.evaluate(() => void (/** @type {any} */ (window).triton.video.currentTime = 18));
  await page.getByRole('region', { name: 'Transcript' }).locator('[aria-current]').waitFor({ state: 'detached' });
});

test('a link with a wrong start time is not copied', async () => {
  const { page } = session;
  await session.context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await session.visit(`/v/${id}`);
  await untilLoaded(page);
  await page.getByRole('button', { name: 'Share', exact: true }).click();
  const dialog = page.getByRole('dialog', { name: /^Share/ });
  const copy = dialog.getByRole('button', { name: 'Copy link' });
  await dialog.getByRole('textbox', { name: 'Start time' }).focus();
  // The first letter replaces the old time.
  await page.keyboard.type('0608');
  await dialog.getByText('Type the start time like this: 1:23').waitFor();
  assert.ok(await copy.isDisabled());
  await session.audit('wrong start time');
  await dialog.getByRole('textbox', { name: 'Start time' }).fill('6:08');
  await dialog.getByText(/^The video is only 0:\d\d long/).waitFor();
  assert.ok(await copy.isDisabled());
  await dialog.getByRole('textbox', { name: 'Start time' }).fill('0.06');
  await copy.click();
  await dialog.getByRole('status').filter({ hasText: /^Copied$/ }).waitFor();
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), `${session.base}/v/${id}?t=6`);
});

test('a video continues in another browser, and can start over', async () => {
  const { page } = session;
  await session.visit(`/v/${id}?t=8`);
  await untilLoaded(page);
  await page.getByRole('heading', { level: 1 }).click();
  await play(page);
  await until(page, 'playing', (now) => now.time_s > 8.5);
  const saved = page.waitForResponse((answer) => answer.url().endsWith('/position'));
  await page.keyboard.press('k');
  assert.equal((await saved).status(), 204);
  const { time_s } = await playing(page);

  const other = await Session.open(installation.url);
  try {
    await other.visit(`/v/${id}`);
    await untilLoaded(other.page);
    const there = await playing(other.page);
    assert.ok(there.time_s > time_s - 1, `it continues at ${there.time_s}, not at ${time_s}`);
    await other.page.getByRole('button', { name: 'Start over' }).click();
    await until(other.page, 'the beginning', (now) => now.time_s < time_s - 1 && !now.paused);
  } finally {
    await other.close();
  }
});

test('a link to 0:00 wins over the saved position', async () => {
  const { page } = session;
  // A page that closes saves its own position.
  await page.goto('about:blank');
  await session.send('PUT', `/api/v1/videos/${id}/position`, JSON.stringify({ position_ms: 15_000 }));
  await session.visit(`/v/${id}?t=0`);
  await untilLoaded(page);
  assert.ok((await playing(page)).time_s < 10);
  assert.equal(await page.getByRole('button', { name: 'Start over' }).count(), 0);
});

/** Opens the video like somebody who has found it on the page of all videos. */
async function openFromList() {
  await session.visit('/videos');
  await session.page.locator(`li[data-video="${id}"] a`).click();
}

test('a video still starts when the server was busy, and says so if that lasts', async () => {
  const { page } = session;
  let refused = 0;
  const refuse = (/** @type {import('@playwright/test').Route} */ route) => {
    refused += 1;
    return route.fulfill({ status: 503 });
  };
  await page.route(/manifest\.mpd/, refuse, { times: 3 });
  await openFromList();
  await untilLoaded(page);
  await until(page, 'playing after 3 refusals', (now) => now.time_s > 0 && !now.paused);
  assert.equal(refused, 3);

  await page.route(/manifest\.mpd/, refuse);
  await openFromList();
  const alert = page.getByRole('alert');
  await alert.getByText('A part of the video did not arrive').waitFor();
  await session.picture('watch-no-answer');
  await page.unrouteAll();
  await alert.getByRole('button', { name: 'Try again' }).click();
  await untilLoaded(page);
  await until(page, 'playing after another try', (now) => now.time_s > 0 && !now.paused);
  assert.equal(await alert.count(), 0);
});

test('the next video follows by itself, also in full screen, but not while somebody types', async () => {
  const { page } = session;
  const video = await session.send('GET', `/api/v1/videos/${id}`);
  const next = { ...video, id: 'next', position_ms: null };
  await page.route(/\/api\/v1\/videos\?/, (route) => route.fulfill({ json: { items: [video, next], next_cursor: null } }));
  await page.route(/\/api\/v1\/videos\/next$/, (route) => route.fulfill({ json: next }));
  await openFromList();
  await untilLoaded(page);
  await page.getByRole('tab', { name: 'Up next' }).click();
  await page.getByRole('switch', { name: 'Autoplay' }).check();
  const search = page.getByRole('combobox', { name: 'Search' });
  await search.fill('rain');
  await playFrom(page, 19);
  await page.waitForFunction(() => /** @type {any} */ (window).triton.video.ended);
  assert.equal(new URL(page.url()).pathname, `/v/${id}`);
  await search.fill('');
  await search.press('Escape');
  await page.keyboard.press('f');
  await until(page, 'full screen', (now) => now.fullScreen);
  // An empty field does not stop autoplay.
  await search.focus();
  await playFrom(page, 19);
  await page.waitForURL(/\/v\/next$/);
  await page.waitForFunction(() => {
    const time_s = /** @type {any} */ (window).triton?.video.currentTime;
    return document.fullscreenElement && time_s > 0 && time_s < 15;
  });
  await page.goBack();
  await page.goBack();
  await page.waitForFunction(() => document.fullscreenElement === null);
  await page.evaluate(() => localStorage.removeItem('autoplay'));
  await page.unrouteAll();
});

test('requests that failed before the click are made again', async () => {
  const { page } = session;
  const link = page.locator(`li[data-video="${id}"] a`);
  await session.visit('/videos');
  await page.route(new RegExp(`/videos/${id}$`), (route) => route.abort(), { times: 1 });
  const failed = page.waitForEvent('requestfailed', (request) => request.url().endsWith(id));
  await link.hover();
  await failed;
  await link.click();
  await untilLoaded(page);
  await until(page, 'playing although the first request failed', (now) => now.time_s > 0 && !now.paused);

  await session.visit('/videos');
  await page.route(/manifest\.mpd/, (route) => route.fulfill({ status: 503 }));
  await link.hover();
  for (let i = 0; i < 4; i += 1) await page.waitForResponse(/manifest\.mpd/);
  await page.unrouteAll();
  await link.click();
  await untilLoaded(page);
  await until(page, 'playing although the prepared beginning failed', (now) => now.time_s > 0 && !now.paused);
});

test('a lost connection disturbs only when nothing is left to play', async () => {
  const { page } = session;
  /** The first segments arrive, which is enough for some seconds. */
  await page.route(/seg-0000[3-9]|seg-000[1-9]/, (route) => route.abort('internetdisconnected'));
  const lost = page.waitForEvent('requestfailed');
  await session.visit(`/v/${id}?t=1`);
  await untilLoaded(page);
  await play(page);
  await lost;
  const alert = page.getByRole('alert');
  await alert.waitFor();
  const { time_s } = await playing(page);
  const left_s = await page.evaluate(() => {
    const { video } = /** @type {any} */ (window).triton;
    return video.buffered.end(0) - video.currentTime;
  });
  assert.ok(left_s < 0.5, `the picture was covered ${left_s} s too early`);
  await page.unrouteAll();
  await until(page, 'playing by itself', (now) => now.time_s > time_s + 1);
  assert.equal(await alert.count(), 0);
});

test('a browser that refuses sound plays without it, and offers it', async () => {
  const other = await Session.open(installation.url);
  try {
    // Safari forgets a click after a moment.
    await other.context.addInitScript(() => {
      const { play } = HTMLMediaElement.prototype;
      HTMLMediaElement.prototype.play = function () {
        return this.muted || this.played.length > 0 ? play.call(this) : Promise.reject(new DOMException('No click', 'NotAllowedError'));
      };
      // iPhones do not have it.
      Object.defineProperty(Document.prototype, 'fullscreenElement', { value: undefined });
    });
    await other.visit('/videos');
    await other.page.locator(`li[data-video="${id}"] a`).click();
    await untilLoaded(other.page);
    const now = await until(other.page, 'playing', ({ time_s, paused }) => time_s > 0 && !paused);
    assert.ok(now.muted);
    await other.picture('watch-silenced');
    await other.page.getByRole('button', { name: 'Full screen', exact: true }).waitFor({ state: 'attached' });
    await other.page.getByRole('button', { name: 'Sound on' }).first().click();
    await until(other.page, 'sound', ({ muted, paused }) => !muted && !paused);
  } finally {
    await other.close();
  }
});

test('the way back leads to the page before, where the video continues', async () => {
  const other = await Session.open(installation.url);
  const { page } = other;
  try {
    // Many phones have no such object.
    await other.context.addInitScript(() => Object.defineProperty(window, 'navigation', { value: undefined }));
    await page.setViewportSize({ width: 390, height: 844 });
    await page.route(/\/position$/, async (route) => {
      await new Promise((resolve) => setTimeout(resolve, 300));
      await route.continue();
    });
    // A page that still plays would save its position again.
    await session.visit('/');
    await fetch(`${session.base}/api/v1/videos/${id}/position`, { method: 'DELETE' });
    await other.visit('/');
    const card = page.locator(`li[data-video="${id}"] a`).first();
    await card.waitFor();
    const { x, y } = (await card.boundingBox()) ?? assert.fail('no card');
    let loads = 0;
    page.on('request', (request) => void (loads += Number(request.url().endsWith(`/videos/${id}`))));
    const devtools = await other.context.newCDPSession(page);
    await devtools.send('Emulation.setTouchEmulationEnabled', { enabled: true });
    const touch = (/** @type {'touchStart' | 'touchMove' | 'touchEnd'} */ type, /** @type {{ x: number, y: number }[]} */ ...touchPoints) =>
      devtools.send('Input.dispatchTouchEvent', { type, touchPoints });
    await touch('touchStart', { x: x + 50, y: y + 90 });
    for (const up_px of [20, 40, 60]) await touch('touchMove', { x: x + 50, y: y + 90 - up_px });
    await touch('touchEnd');
    await page.evaluate(() => fetch('/healthz').then((answer) => answer.text()));
    assert.equal(loads, 0, 'scrolling with a finger loads no video');
    await card.scrollIntoViewIfNeeded();
    const now = (await card.boundingBox()) ?? assert.fail('no card');
    // If the end came late, this would be a long press.
    await Promise.all([touch('touchStart', { x: now.x + 50, y: now.y + 50 }), touch('touchEnd')]);
    await untilLoaded(page);
    await until(page, 'playing', (now) => now.time_s > 0);
    const tapped = page.evaluate(() => new Promise((resolve) => addEventListener('click', () => resolve(null), { once: true })));
    await Promise.all([touch('touchStart', { x: 195, y: 100 }), touch('touchEnd')]);
    await tapped;
    await page.locator('media-controller:not([userinactive])').waitFor();
    assert.ok(!(await playing(page)).paused, 'a tap on the picture only shows the controls');
    await page.evaluate(() => void (/** @type {any} */ (window).triton.video.currentTime = 8));
    await until(page, 'the middle', (now) => now.time_s > 8);
    await page.getByRole('link', { name: 'Back' }).click();
    await page.waitForURL(`${session.base}/`);
    await page.getByRole('heading', { name: 'Continue watching' }).waitFor();

    await other.visit('/videos');
    await page.locator(`li[data-video="${id}"] a`).click();
    await untilLoaded(page);
    await page.reload();
    await page.getByRole('link', { name: 'Back' }).click();
    await page.waitForURL(`${session.base}/videos`);
  } finally {
    await other.close();
  }
});

test('the way back shows the home page as it was, which then learns quietly what has changed', async () => {
  const { page } = session;
  const tus = { 'tus-resumable': '1.0.0' };
  const headers = { ...tus, 'upload-length': '5', 'upload-metadata': `title ${btoa('Deleted meanwhile')}` };
  const created = await fetch(`${session.base}/api/v1/uploads`, { method: 'POST', headers });
  const upload = new URL(created.headers.get('location') ?? assert.fail(await created.text()), session.base);
  const deleted = upload.pathname.split('/').at(-1);
  // The last page saves its own position when it closes.
  await session.visit('/');
  await session.send('PUT', `/api/v1/videos/${id}/position`, JSON.stringify({ position_ms: 2000 }));
  await page.setViewportSize({ width: 1280, height: 400 });
  await session.visit('/');
  const card = page.locator('li', { has: page.locator('.watched') }).first();
  await card.waitFor();
  await page.locator(`li[data-video="${deleted}"]`).waitFor();
  await page.evaluate(() => scrollTo(0, 60));
  const place = await card.boundingBox();
  await card.getByRole('link').click();
  await untilLoaded(page);
  await page.evaluate(() => void (/** @type {any} */ (window).triton.video.currentTime = 15));
  await until(page, 'the end', (now) => now.time_s > 15);

  let answer = () => {};
  const asked = new Promise((resolve) => (answer = () => resolve(null)));
  await page.route(/\/api\/v1\/(continue|videos)\?/, async (route) => {
    await asked;
    await route.continue();
  });
  assert.equal((await fetch(upload, { method: 'DELETE', headers: tus })).status, 204);
  await page.goBack();
  await card.waitFor();
  assert.deepEqual(await card.boundingBox(), place, 'the page is where it was, before the server answers');
  const watched = () => card.locator('.watched').evaluate((bar) => Number(getComputedStyle(bar).getPropertyValue('--value')));
  assert.ok(await watched() > 0.7, `the bar shows the old position: ${await watched()}`);
  answer();
  await page.locator(`li[data-video="${deleted}"]`).waitFor({ state: 'detached' });
  await page.waitForLoadState('networkidle');
  assert.deepEqual(await card.boundingBox(), place, 'nothing moved');
  assert.ok(await watched() > 0.7, `the server has the old position: ${await watched()}`);
  await page.unrouteAll();
  await page.setViewportSize(WIDTHS.desktop);
});

test('no page asked another host for anything, and none failed', () => {
  assert.deepEqual(session.foreignRequests, []);
  assert.deepEqual(session.pageErrors, []);
});
