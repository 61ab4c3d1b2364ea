/** A viewer who opens a video while most of it is still being made sees it to its end without loading the page again. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { startWithHeldEncoder } from './support/held-encoder.mjs';
import { Installation, prepared } from './support/installation.mjs';
import { playing, until, untilLoaded } from './support/playback.mjs';
import { Session } from './support/session.mjs';

const TRANSCODE_MS = 300_000;
const FRAMES = 200;

let installation, encoder;
/** @type {Session} */
let session;
let id = '';

before(async () => {
  installation = await Installation.create();
  encoder = await startWithHeldEncoder(installation);
  session = await Session.open(installation.url);
});

after(async () => {
  await session?.close();
  await installation?.close();
});

async function state() {
  const answer = await fetch(`${session.base}/api/v1/videos/${id}`);
  return /** @type {{ state: string }} */ (await answer.json()).state;
}

test('a player that opens early goes on to the end', { timeout: TRANSCODE_MS }, async () => {
  const { page } = session;
  ({ id } = await (await installation.upload({ title: 'Growing' }, prepared('long.mp4'))).json());
  let arrive = () => {};
  const slow = new Promise((resolve) => (arrive = () => resolve(null)));
  await page.route(/seg-0000[3-9]/, async (route) => {
    await slow;
    await route.continue();
  });
  // The player asks only for segments that exist.
  const asked = page.waitForRequest(/\dp\/seg-00003/, { timeout: TRANSCODE_MS });
  await session.visit(`/v/${id}`);
  await page.getByRole('heading', { level: 1, name: 'Growing' }).waitFor();
  // The page turns into a player by itself when the first chunk exists.
  await encoder.allowBefore(1);
  await page.waitForFunction(() => Boolean(/** @type {any} */ (window).triton), null, { timeout: TRANSCODE_MS });
  await untilLoaded(page);
  assert.equal(await state(), 'processing', 'it plays before all of it is made');
  await page.evaluate(() => void (/** @type {any} */ (window).openedEarly = true));
  // To Chromium, a script of a test is a click, after which the page may play by itself.
  if ((await playing(page)).paused) await page.locator('media-controller').getByRole('button', { name: 'Play' }).first().click();
  const early = await until(page, 'the beginning', (now) => now.time_s > 0.3 && now.framesDecoded > 3);
  const began_s = await page.evaluate(() => /** @type {any} */ (window).triton.video.played.start(0));
  assert.ok(began_s < 1, `it starts at the beginning, not at ${began_s}`);
  assert.ok(Math.abs(early.duration_s - 20) < 1.5, `people can jump to any time, not only to the first ${early.duration_s} s`);
  await session.picture('watch-growing');
  await page.evaluate(() => void (/** @type {any} */ (window).triton.video.currentTime = 19));
  await page.getByText('This part is still on its way').waitFor();
  await encoder.allowAll();
  await page.evaluate(() => void (/** @type {any} */ (window).triton.video.currentTime = 1));
  await asked;
  await until(page, 'the last part that arrives', (now) => now.time_s > 4.5);
  const waiting = await page.evaluate(async () => {
    const { video } = /** @type {any} */ (window).triton;
    if (video.readyState >= 3) await new Promise((resolve) => video.addEventListener('waiting', resolve, { once: true }));
    await new Promise((resolve) => setTimeout(resolve, 3000));
    return { isWaiting: video.readyState < 3, text: document.querySelector('media-controller [role=status]')?.textContent };
  });
  assert.deepEqual(waiting, { isWaiting: true, text: undefined }, 'a slow connection is no reason to say that a part is missing');
  arrive();
  await page.unrouteAll({ behavior: 'wait' });
  await page.evaluate(() => void (/** @type {any} */ (window).triton.video.playbackRate = 2));
  const end = await until(page, 'the end', (now) => now.time_s > 19.8 && now.duration_s < 20.5, TRANSCODE_MS);
  assert.ok(Math.abs(end.duration_s - 20) < 0.3, `the length is known in the end: ${end.duration_s}`);
  assert.ok(await page.evaluate(() => /** @type {any} */ (window).openedEarly), 'the page was loaded once');
  await page.getByText(/still processing|complete in/).waitFor({ state: 'detached', timeout: TRANSCODE_MS });
  assert.equal(await state(), 'ready');
  assert.ok((await playing(page)).framesDecoded > FRAMES * 0.9, 'all of it was decoded');
});
