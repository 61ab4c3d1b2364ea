/** The habits that people bring from other players, and the small player. */

import { button, heading } from './support/everyday-steps.mjs';
import { expect } from './support/fixtures.mjs';
import {
  expectJump,
  expectPlayer,
  expectProgress,
  expectStart,
  loop,
  markPlayer,
  pauseAt,
  playFrom,
  playing,
  seekTo,
  setSpeed,
  untilLoaded,
} from './support/playback.mjs';
import { WIDTHS } from './support/session.mjs';
import { test as base } from './support/viewer.mjs';

const test = base.extend({
  /** The viewer's video as the first one of a collection. The second one is its copy. */
  series: async ({ viewer }, use) => {
    const { id, session, page } = viewer;
    const collection = (await session.send('POST', '/collections', { title: 'Weather', visibility: 'public' })).id;
    const video = await session.send('PATCH', `/videos/${id}`, { collection });
    const next = { ...video, id: 'next', title: 'Snow', position_ms: null };
    await page.route(/\/collections\/[\w-]+\/videos(\?|$)/, (route) =>
      route.fulfill({ json: { items: route.request().url().includes('after=') ? [next] : [video, next], next_cursor: null } }),
    );
    await page.route(/\/api\/v1\/videos\/next(\?|$)/, (route) => route.fulfill({ json: next }));
    await use({ ...viewer, collection });
  },
});

const media = (page) => page.locator('media-controller video');
const small = (page) => page.locator('.small-player');
const goHome = (page) => page.getByRole('link', { name: 'Home', exact: true }).click();

async function pickSetting(page, ...entries) {
  await media(page).hover();
  await button(page, 'Quality and speed').click();
  for (const name of entries) await page.locator('[role^=menuitem]', { hasText: name }).click();
}

test('a video plays on in a corner, returns to its page, and can be closed', async ({ viewer }) => {
  const { id, session, page, openFromList } = viewer;
  await openFromList();
  await expectStart(page, 'playing');
  await loop(page);
  await markPlayer(page);
  await goHome(page);
  await expect(small(page)).toBeInViewport({ ratio: 1 });
  await expect(page).toHaveTitle('TritonTube');
  await page.keyboard.press('k');
  await expectProgress(page);
  await session.picture('small-player');
  await session.audit('the small player');

  await page.setViewportSize(WIDTHS.phone);
  await expect(page.locator('.tabbar')).toBeVisible();
  await small(page).getByRole('link', { name: 'Back to “The water cycle”' }).click();
  await expect(page).toHaveURL(`${session.base}/v/${id}`);
  await expect(heading(page, 'The water cycle')).toBeVisible();
  expect(await playing(page)).toMatchObject({ isMarked: true, paused: false });
  await page.goBack();
  await button(page, 'Close the player').click();
  await expect(page.locator('video')).toHaveCount(0);
});

test('a link to a time jumps there with each click, and no return or reload does', async ({ viewer }) => {
  const { id, session, page, link, openFromList } = viewer;
  const title = small(page).getByRole('link', { name: 'Back to “The water cycle”' });
  const leave = () => page.goBack().then(() => expect(title).toBeVisible());
  await session.send('PUT', `/videos/${id}/position`, { position_ms: 3_000 });
  await openFromList();
  await expectStart(page, 'playing');
  await setSpeed(page, 0.1);

  await test.step('the note about the saved position shows only once', async () => {
    await expect(button(page, 'Start over')).toBeVisible();
    await leave();
    await title.click();
    await expect(heading(page, 'The water cycle')).toBeVisible();
    await expect(button(page, 'Start over')).toHaveCount(0);
  });

  for (const click of ['first', 'second']) {
    await test.step(`the ${click} click jumps`, async () => {
      await leave();
      // Like a hit of the search.
      await link.evaluate((anchor) => (anchor.search = '?t=8'));
      await expectJump(page, () => link.click(), 8);
      await seekTo(page, 12);
    });
  }

  await test.step('the history and a reload keep the position', async () => {
    await leave();
    await page.goForward();
    await expect(small(page)).toHaveCount(0);
    expect((await playing(page)).time_s).toBeGreaterThanOrEqual(12);
    await Promise.all([page.waitForResponse(/\/position\?/), page.keyboard.press('k')]);
    await page.reload();
    await untilLoaded(page);
    await expectPlayer(page, 'the place of the pause', (now) => now.time_s >= 12);
  });
});

test('a paused video does not follow to the next page', async ({ viewer: { page, open } }) => {
  await open();
  await goHome(page);
  await expect(heading(page, 'New')).toBeVisible();
  await expect(page.locator('video')).toHaveCount(0);
});

test('a collection and its pictures come back with the connection', async ({ series: { session, page, collection } }) => {
  const picture = page.locator('.thumb img').first();
  await session.visit(`/c/${collection}`);
  await page.getByRole('link', { name: 'The water cycle' }).first().click();
  await untilLoaded(page);
  await page.evaluate(() => window.triton.video.pause());
  await session.context.setOffline(true);
  await page.goBack();
  await expect(page.getByRole('main').getByRole('alert')).toBeVisible();
  await session.context.setOffline(false);
  await expect(page.getByRole('main').getByRole('alert')).toHaveCount(0);
  await expect(picture).not.toHaveJSProperty('naturalWidth', 0);
});

test('the next video comes after a countdown, which can be cancelled and waits for a reader', async ({ series }) => {
  const { id, session, page, open } = series;
  await page.clock.install();
  await page.setViewportSize({ width: 1280, height: 480 });
  await open('?t=400');
  await page.keyboard.press('0');
  await button(page, 'Next video').waitFor({ state: 'attached' });
  expect((await playing(page)).time_s, 'a time after the end leads to the beginning').toBe(0);

  await playFrom(page, 19.5);
  await button(page, 'Cancel').click();
  await page.clock.runFor(10_000);
  await playFrom(page, 19.5);
  await expect(button(page, 'Play now')).toBeVisible();
  await page.evaluate(() => scrollTo(0, 200));
  await page.clock.runFor(10_000);
  await expect(page).toHaveURL(`${session.base}/v/${id}`);
  await page.evaluate(() => scrollTo(0, 0));
  await session.screenshot('countdown');
  const element = await media(page).elementHandle();
  await page.clock.runFor(5_000);
  await expect(heading(page, 'Snow')).toBeVisible();

  await test.step('it plays with sound in the same element, because iPhones allow sound for each element', async () => {
    await untilLoaded(page);
    expect(await expectStart(page, 'the next video')).toMatchObject({ muted: false });
    expect(await media(page).evaluate((now, former) => now === former, element)).toBe(true);
    expect(await media(page).evaluate(({ played }) => played.start(0))).toBeLessThan(1);
  });
});

test('picture in picture takes the next video while the viewer browses, and ends with the player', async ({ series }) => {
  const { session, page, id } = series;
  await session.visit(`/v/${id}`);
  await untilLoaded(page);
  await page.keyboard.press('k');
  await expectStart(page, 'playing');
  await page.keyboard.press('p');
  const isInWindow = () => page.evaluate(() => document.pictureInPictureElement === window.triton?.video);
  await expect.poll(isInWindow).toBe(true);
  await goHome(page);
  await small(page).getByRole('button', { name: 'Next video' }).waitFor({ state: 'attached' });
  await playFrom(page, 19.5);
  await expect(small(page).getByRole('link', { name: 'Back to “Snow”' })).toBeVisible();
  await expect.poll(isInWindow).toBe(true);
  await expect(page).toHaveURL(`${session.base}/`);
  await button(page, 'Close the player').click();
  await expect.poll(() => page.evaluate(() => document.pictureInPictureElement)).toBe(null);
});

test('keys change the speed, step through frames and open the next video', async ({ series: { page, open } }) => {
  await open();
  await pauseAt(page, 5);
  for (const key of ['>', '>', '<']) await page.keyboard.press(key);
  await expect(media(page)).toHaveJSProperty('playbackRate', 1.25);
  // The clip has ten frames in a second.
  for (const key of ['.', '.', ',']) await page.keyboard.press(key);
  expect((await playing(page)).time_s).toBeCloseTo(5.15);

  await page.keyboard.press('?');
  await expect(heading(page, 'Keyboard shortcuts')).toBeFocused();
  await page.keyboard.press('Escape');
  await page.keyboard.press('Home');
  await page.keyboard.press('Space');
  await expectPlayer(page, 'from the beginning', (now) => !now.paused && now.time_s < 5 && !now.fullScreen);
  await button(page, 'Next video').waitFor({ state: 'attached' });
  await loop(page);
  await page.keyboard.press('Shift+N');
  await expect(heading(page, 'Snow')).toBeVisible();
  await expect(media(page)).toHaveJSProperty('loop', false);
  await expect(media(page)).toHaveJSProperty('playbackRate', 1.25);
});

test('holding doubles the speed, Loop repeats, and a quality outlasts a reload', async ({ viewer: { page, openFromList } }) => {
  await openFromList();
  await expectStart(page, 'playing');
  await pickSetting(page, 'Loop');
  await expect(media(page)).toHaveJSProperty('loop', true);
  await media(page).hover({ position: { x: 100, y: 100 } });
  await page.mouse.down();
  await expect(media(page)).toHaveJSProperty('playbackRate', 2);
  await page.mouse.up();
  await expect(media(page)).toHaveJSProperty('playbackRate', 1);
  expect((await playing(page)).paused).toBe(false);

  await pickSetting(page, 'Quality', '144p');
  await page.reload();
  await untilLoaded(page);
  await page.keyboard.press('k');
  await expectPlayer(page, 'the picked quality', (now) => now.height === 144 && now.played_s > 0);
  expect(await page.evaluate(() => window.triton.player.getConfiguration().abr.enabled)).toBe(false);
});

test('a visitor who shares gets the link first, and the maker the true audience', async ({ series }) => {
  const { id, session, page, collection } = series;
  await session.send('PATCH', `/videos/${id}`, { visibility: 'private', collection });
  await session.visit(`/v/${id}/edit`);
  await expect(page.getByRole('radio', { name: /^Everyone, like its collection/ })).toBeChecked();

  const video = { ...(await session.send('GET', `/videos/${id}`)), can_manage: false };
  await page.route(new RegExp(`/api/v1/videos/${id}(\\?|$)`), (route) => route.fulfill({ json: video }));
  await session.visit(`/v/${id}`);
  await button(page, 'Share').click();
  await expect(page.getByRole('textbox', { name: 'Link' })).toHaveValue(`${session.base}/v/${id}`);
  await session.picture('share-as-visitor');
  await session.audit('the dialog of a visitor who shares');
  await page.getByRole('tab', { name: 'Website' }).click();
  await expect(page.getByRole('dialog').getByRole('textbox')).toHaveValue(/<iframe/);
});
