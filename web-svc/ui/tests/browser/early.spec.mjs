/** All of a video plays before its ladder has begun. The test holds the ladder back, and releases it in the last step. */

import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from './support/fixtures.mjs';
import { startWithHeldEncoder } from './support/held-encoder.mjs';
import { ENCODING_MS, makeClip } from './support/installation.mjs';
import { useManagedSource } from './support/managed-source.mjs';
import { expectPlayer, noteMatches, pauseAfter, pickQuality, playFrom, playing, setSpeed, untilLoaded } from './support/playback.mjs';

/** Two minutes are long enough for early renditions, however small the frames are. */
const SECONDS = 121;
const EARLY_SEGMENT = /\/early\/seg-/;
/** Longer than a segment plays. */
const SLOW_ENCODE_MS = 3_000;

test('a long video plays before its ladder exists, and then changes to it', async ({ installation, openSession }) => {
  const clip = path.join(installation.dir, 'early.mkv');
  await makeClip(clip, { seconds: SECONDS, size: '160x90' });
  const encoder = await startWithHeldEncoder(installation);
  const session = await openSession();
  const { page } = session;
  const id = await session.upload({ title: 'Early' }, clip);

  await test.step('the end plays, also in an embed', async () => {
    for (const address of [`/v/${id}?t=0`, `/embed/${id}`]) {
      await openAndPlay(session, address, 0);
      await expectPlayer(page, 'the beginning', (now) => now.time_s > 0.5);
      await playFrom(page, SECONDS - 1);
      await expect(page.locator('media-controller video')).toHaveJSProperty('ended', true);
    }
  });

  await test.step('a segment that a proxy delivers empty is loaded again', async () => {
    await page.route(/\/early\/seg-00031/, (route) => route.fulfill({ body: '' }), { times: 1 });
    const whole = page.waitForResponse(async (answer) => answer.url().includes('/early/seg-00031') && (await answer.body()).length > 0);
    await openAndPlay(session, `/v/${id}?t=58`, 58);
    await whole;
  });

  await test.step('the page waits and says how long if the server is too slow', async () => {
    await page.route(EARLY_SEGMENT, encodeSlowly);
    await openAndPlay(session, `/v/${id}?t=20`, 20);
    const note = page.getByText(/plays without stops: \d+ (sec|min) left/);
    await expect(note).toBeVisible();
    const held = await expectPlayer(page, 'a pause', (now) => now.paused);
    await session.screenshot('watch-early-wait');
    await page.unrouteAll({ behavior: 'wait' });
    await expectPlayer(page, 'playing on by itself', (now) => now.time_s > held.time_s + 1);
    await expect(note).toHaveCount(0);
  });

  await test.step('the wait ends if the browser loads no more', async () => {
    const safari = await openSession();
    // A fifth of WebKit's limits saves 40 s.
    await useManagedSource(safari.page, { low_s: 2, high_s: 6 });
    await safari.page.route(EARLY_SEGMENT, encodeSlowly);
    await openAndPlay(safari, `/v/${id}?t=20`, 20);
    const held = await expectPlayer(safari.page, 'a pause', (now) => now.paused);
    await expectPlayer(safari.page, 'playing on by itself', (now) => now.time_s > held.time_s + 1);
    await safari.close();
  });

  await test.step('a picked quality has to wait', async () => {
    await openAndPlay(session, `/v/${id}?t=0`, 0);
    await pauseAfter(page, 0.5);
    const notes = await noteMatches(page, 'media-controller [role=status]');
    await pickQuality(page, 1);
    await expect.poll(notes).toContainEqual(expect.stringContaining('This quality follows as soon as it is ready'));
  });

  await test.step('the player changes to the ladder without a stop when that arrives', async () => {
    const isComplete = async (response) => response.url().endsWith('with-ladder') && !(await response.text()).includes('early');
    await Promise.all([page.waitForResponse(isComplete, { timeout: ENCODING_MS }), encoder.allowAll()]);
    const { time_s } = await playing(page);
    const ladder = page.waitForResponse(/\dp\/seg-/);
    await setSpeed(page, 4);
    await page.evaluate(() => {
      const { video } = window.triton;
      video.addEventListener('emptied', () => (window.hasReloaded = true));
      return video.play();
    });
    await ladder;
    // By then, it has played all early segments in its buffer.
    await expectPlayer(page, 'the ladder', (now) => now.time_s > time_s + 26);
    expect(await page.evaluate(() => window.hasReloaded)).toBeUndefined();
    expect(await page.evaluate(() => window.triton.video.buffered.length), 'the parts of the buffer').toBe(1);
  });
});

async function openAndPlay(session, address, from_s) {
  await session.visit(address);
  await expect(session.page.locator('media-controller')).toBeVisible({ timeout: ENCODING_MS });
  await untilLoaded(session.page);
  await playFrom(session.page, from_s);
}

/** The header includes the real time of the server. Otherwise, the page would blame the line on a slow machine. */
async function encodeSlowly(route) {
  const began_ms = Date.now();
  const response = await route.fetch();
  await sleep(SLOW_ENCODE_MS);
  await route.fulfill({ response, headers: { ...response.headers(), 'server-timing': `encode;dur=${Date.now() - began_ms}` } });
}
