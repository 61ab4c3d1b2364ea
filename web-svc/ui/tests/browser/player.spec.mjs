/** The controls of the player, and the ways to edit and delete a ready video. */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { createHash } from 'node:crypto';
import { after, before, test } from 'node:test';
import { Installation, prepared } from './support/installation.mjs';
import { openSetting, pickAction, pickQuality, playFromStart, playing, until, untilLoaded } from './support/playback.mjs';
import { Session, WIDTHS } from './support/session.mjs';

const TITLE = 'Sports day';

let installation;
/** @type {Session} */
let session;
let id = '';

before(async () => {
  installation = await Installation.startWithVideo({ title: TITLE });
  [id] = installation.videos;
  session = await Session.open(installation.url);
});

after(async () => {
  await session?.close();
  await installation?.close();
});

test('a quality picked from the menu changes what is decoded', async () => {
  const { page } = session;
  await session.visit(`/v/${id}`);
  await untilLoaded(page);
  const { heights } = await playing(page);
  const best = heights.at(-1) ?? 0;
  const least = heights[0] ?? 0;
  await openSetting(page, 'Quality');
  await session.picture('watch-quality-menu');
  await page.keyboard.press('Escape');
  await page.keyboard.press('Escape');

  // Widths and heights may be rounded by a pixel, so the middle between the two decides.
  const middle = (best + least) / 2;
  await playFromStart(page);
  await pickQuality(page, 1);
  const high = await until(page, 'the best quality', (now) => now.height > middle);
  await playFromStart(page);
  await pickQuality(page, -1);
  const low = await until(page, 'the least quality', (now) => now.height > 0 && now.height < middle);
  assert.notEqual(low.height, high.height);
  await playFromStart(page);
  const later = await until(page, 'frames of the least quality', (now) => now.time_s > 0.5 && !now.paused);
  assert.equal(later.height, low.height, 'the picked quality stays');
  await pickQuality(page, 0);
});

test('a click on the time line seeks and goes on playing', async () => {
  const { page } = session;
  await playFromStart(page);
  await page.locator('media-controller').hover();
  const line = (await page.locator('media-time-range').boundingBox()) ?? assert.fail('no time line');
  await page.evaluate(() => {
    const { video } = /** @type {any} */ (window).triton;
    video.addEventListener('seeking', () => (video.soughtShare = video.currentTime / video.duration));
  });
  await page.mouse.click(line.x + line.width * 0.6, line.y + line.height / 2);
  await page.waitForFunction(() => Math.abs(/** @type {any} */ (window).triton.video.soughtShare - 0.6) < 0.08);
  const at = await playing(page);
  await until(page, 'playing after the seek', (now) => now.time_s > at.time_s + 0.2 && now.framesDecoded > at.framesDecoded);
});

test('the keyboard controls the player', async () => {
  const { page } = session;
  await page.getByRole('heading', { level: 1 }).click();
  await playFromStart(page);
  await page.keyboard.press('Space');
  await until(page, 'pause by space', (now) => now.paused);
  await page.keyboard.press('5');
  const half = await until(page, 'half by 5', (now) => Math.abs(now.time_s - now.duration_s / 2) < 0.2);
  await page.keyboard.press('ArrowLeft');
  await until(page, 'five seconds back', (now) => Math.abs(now.time_s - Math.max(0, half.time_s - 5)) < 0.2);
  await page.keyboard.press('l');
  const forward_s = Math.min(half.duration_s, Math.max(0, half.time_s - 5) + 10);
  await until(page, 'ten seconds forward', (now) => Math.abs(now.time_s - forward_s) < 0.3);
  await page.keyboard.press('j');
  await until(page, 'ten seconds back', (now) => Math.abs(now.time_s - Math.max(0, forward_s - 10)) < 0.4);
  const { volume } = await playing(page);
  await page.keyboard.press('ArrowDown');
  assert.equal((await playing(page)).volume, volume, 'outside of the player, the arrows scroll');
  await page.getByRole('button', { name: 'Mute' }).focus();
  await page.keyboard.press('ArrowDown');
  await until(page, 'quieter', (now) => now.volume < volume);
  await page.keyboard.press('m');
  await until(page, 'mute', (now) => now.muted);
  await page.keyboard.press('m');
  await until(page, 'sound again', (now) => !now.muted);
  await page.keyboard.press('f');
  await until(page, 'full screen', (now) => now.fullScreen);
  await openSetting(page, 'Speed');
  await page.keyboard.press('f');
  await page.keyboard.press('Escape');
  await page.keyboard.press('Escape');
  assert.ok((await playing(page)).fullScreen, 'letters in a menu do not control the player');
  await page.getByRole('button', { name: 'Leave full screen' }).click();
  const { paused } = await until(page, 'out of full screen', (now) => !now.fullScreen);
  for (const expected of [!paused, paused]) {
    await page.keyboard.press('Space');
    await until(page, 'space after a click on a button', (now) => now.paused === expected && !now.fullScreen);
  }
  await page.keyboard.press('?');
  await page.getByRole('dialog', { name: 'Keyboard' }).waitFor();
  await session.picture('watch-help');
  await page.keyboard.press('Escape');
  await page.getByRole('dialog', { name: 'Keyboard' }).waitFor({ state: 'hidden' });
  await page.keyboard.press('5');
  await until(page, 'half again', (now) => now.time_s > now.duration_s / 4);
});

test('keys typed into a text field do not reach the player', async () => {
  const { page } = session;
  const before = await playing(page);
  await page.getByRole('combobox', { name: 'Search' }).click();
  await page.keyboard.type('k m 5');
  const now = await playing(page);
  assert.equal(now.paused, before.paused);
  assert.equal(now.muted, before.muted);
  assert.equal(Math.round(now.time_s), Math.round(before.time_s));
});

test('an entry of the speed menu changes the speed', async () => {
  const { page } = session;
  await openSetting(page, 'Speed');
  await page.getByRole('menuitemradio', { name: '1.5×' }).click();
  const { playbackRate, defaultPlaybackRate } = await page.evaluate(() => {
    const { playbackRate, defaultPlaybackRate } = /** @type {any} */ (window).triton.video;
    return { playbackRate, defaultPlaybackRate };
  });
  assert.equal(playbackRate, 1.5);
  assert.equal(defaultPlaybackRate, 1.5, 'the speed stays when the video is loaded again');
});

test('a narrow player offers the sound after somebody has muted another video', async () => {
  const { page } = session;
  await page.setViewportSize({ width: 560, height: 800 });
  await session.visit(`/v/${id}`);
  await untilLoaded(page);
  await page.getByRole('button', { name: 'Mute' }).click();
  await until(page, 'mute', (now) => now.muted);

  await page.setViewportSize(WIDTHS.phone);
  await session.visit(`/v/${id}`);
  await untilLoaded(page);
  await page.getByRole('button', { name: 'Sound on' }).click();
  await until(page, 'sound', (now) => !now.muted);
  await page.setViewportSize(WIDTHS.desktop);
});

test('the original comes back byte for byte', async () => {
  const href = await session.page.getByRole('link', { name: /Download/ }).getAttribute('href');
  const answer = await fetch(new URL(href ?? '', session.base));
  assert.equal(answer.status, 200);
  const hash = (/** @type {Uint8Array} */ data) => createHash('sha256').update(data).digest('hex');
  const clip = await readFile(prepared('long.mp4'));
  assert.equal(hash(new Uint8Array(await answer.arrayBuffer())), hash(clip));
});

test('an edited title with markup is shown as text and stays', async () => {
  const { page } = session;
  const title = `${TITLE} <img src=x onerror="window.broken=1"> & “quotes”`;
  await pickAction(page, 'Edit');
  await page.getByLabel('Title').fill(title);
  assert.equal(await page.getByRole('combobox', { name: 'Search' }).inputValue(), '', 'unsent text of the search stays behind');
  await page.getByLabel('Description').fill('First line\nSecond line');
  await session.picture('watch-edit');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('heading', { level: 1, name: title }).waitFor();
  await page.reload();
  await page.getByRole('heading', { level: 1, name: title }).waitFor();
  assert.equal(await page.evaluate(() => /** @type {any} */ (window).broken), undefined);
});

test('another picture is chosen from the video or uploaded, and shows at once', async () => {
  const { page } = session;
  await pickAction(page, 'Edit');
  const shown = () => page.locator('.poster img').last().getAttribute('src');
  const dialog = page.getByRole('dialog', { name: 'Choose another picture' });
  /** @param {() => Promise<void>} choose */
  const shownAfter = async (choose) => {
    await page.getByRole('button', { name: 'Choose another picture' }).click();
    await choose();
    await dialog.waitFor({ state: 'hidden' });
    const src = await shown();
    const width_px = await page.evaluate(async (address) => {
      const image = new Image();
      image.src = address;
      await image.decode();
      return image.naturalWidth;
    }, src ?? '');
    assert.ok(width_px > 0, src ?? 'no picture');
    return src;
  };
  const automatic = await shown();
  const frame = await shownAfter(async () => {
    await dialog
      .getByRole('button', { name: /^Picture at/ })
      .last()
      .waitFor();
    await session.picture('watch-edit-picture');
    await dialog
      .getByRole('button', { name: /^Picture at/ })
      .last()
      .click();
  });
  const uploaded = await shownAfter(async () => {
    const input = dialog.locator('input[type=file]');
    await input.setInputFiles({ name: 'a.png', mimeType: 'image/png', buffer: Buffer.from('no picture') });
    await dialog.getByRole('alert').getByText('The server cannot read this picture').waitFor();
    await input.setInputFiles({ name: 'a.png', mimeType: 'image/png', buffer: await page.screenshot() });
  });
  assert.equal(new Set([automatic, frame, uploaded]).size, 3);
  assert.equal(await shownAfter(() => dialog.getByRole('button', { name: 'Use the automatic picture' }).click()), automatic);
  await page.getByRole('link', { name: 'Back to the video' }).click();
});

test('what somebody typed is saved when they go back, and a saved form does not return', async () => {
  const { page } = session;
  await session.visit('/videos');
  await page.locator(`li[data-video="${id}"] a`).first().click();
  await pickAction(page, 'Edit');
  await page.getByLabel('Description').fill('Typed and left');
  await page.goBack();
  await page.getByText('Your changes are saved.').waitFor();
  await page.getByText('Typed and left').waitFor();
  await pickAction(page, 'Edit');
  await page.getByLabel('Description').fill('Typed and saved');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByText('Typed and saved').waitFor();
  await page.goBack();
  await page.waitForURL(`${session.base}/videos`);
});

test('a form that was opened from a list returns there', async () => {
  const { page } = session;
  await session.visit('/videos');
  await page.locator(`li[data-video="${id}"]`).getByRole('button', { name: /^More/ }).click();
  await page.getByRole('menuitem', { name: 'Edit' }).click();
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByText('Your changes are saved.').waitFor();
  await page.waitForURL(`${session.base}/videos`);
});

test('somebody who goes on while a form is being saved does not come back to it', async () => {
  const { page } = session;
  await session.visit(`/v/${id}/edit`);
  await page.getByLabel('Description').fill('Saved on the way');
  const left = page.waitForURL(`${session.base}/videos`);
  await page.route(`**/api/v1/videos/${id}`, (route) => left.then(() => route.continue()));
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('link', { name: 'Videos', exact: true }).click();
  await page.getByText('Your changes are saved.').waitFor();
  await page.getByRole('link', { name: 'Upload' }).first().click();
  await page.goBack();
  await page.waitForURL(`${session.base}/videos`);
  await page.unrouteAll();
});

test('the search finds the video and shows its picture', async () => {
  const { page } = session;
  await session.visit('/');
  await page.getByRole('combobox', { name: 'Search' }).fill(TITLE);
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: `for “${TITLE}”` }).waitFor();
  const card = page.locator(`li[data-video="${id}"]`);
  await card.waitFor();
  await page.waitForFunction((video) => {
    const poster = document.querySelector(`li[data-video="${video}"] img`);
    return poster instanceof HTMLImageElement && poster.complete && poster.naturalWidth > 0;
  }, id);
  await session.picture('library-search');
  await session.visit('/');
  // It may also be a video to continue.
  await card.first().waitFor();
  await session.picture('library');
});

test('a deleted video is gone from the page and from the server', async () => {
  const { page } = session;
  await session.visit(`/v/${id}`);
  await pickAction(page, 'Delete');
  await page.waitForURL(session.base + '/');
  await page.getByText('is in the trash.').waitFor();
  await page.locator('main h1').waitFor();
  await page.waitForFunction(() => document.querySelector('[aria-busy=true]') === null);
  assert.equal(await page.locator(`li[data-video="${id}"]`).count(), 0);
  assert.equal((await fetch(`${session.base}/api/v1/videos/${id}`)).status, 404);
  await session.visit(`/v/${id}`);
  await page.getByRole('heading', { name: 'This video is not available' }).waitFor();
  await session.picture('watch-gone');
});

test('no page asked another host for anything, and none failed', () => {
  assert.deepEqual(session.foreignRequests, []);
  assert.deepEqual(session.pageErrors, []);
});
