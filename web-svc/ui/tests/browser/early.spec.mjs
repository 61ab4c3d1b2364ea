/** All of a video plays before its ladder has begun. The tests hold the ladder back, and release it in the last one. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { startWithHeldEncoder } from './support/held-encoder.mjs';
import { Installation, makeClip } from './support/installation.mjs';
import { pickQuality, playFrom, playing, until, untilLoaded } from './support/playback.mjs';
import { Session } from './support/session.mjs';

/** Two minutes are long enough for early renditions, however small the frames are. */
const SECONDS = 121;
const EARLY_SEGMENT = /\/early\/seg-/;

let installation, encoder, session, id;

before(async () => {
  installation = await Installation.create();
  const clip = path.join(installation.dir, 'early.mkv');
  await makeClip(clip, { seconds: SECONDS, size: '160x90' });
  encoder = await startWithHeldEncoder(installation);
  session = await Session.open(installation.url);
  ({ id } = await (await installation.upload({ title: 'Early' }, clip)).json());
});

after(async () => {
  await session?.close();
  await installation?.close();
});

async function openAndPlay(address, from_s) {
  await session.visit(address);
  await untilLoaded(session.page);
  await playFrom(session.page, from_s);
  await until(session.page, 'the beginning', (now) => now.time_s > from_s + 0.5);
}

test('the end plays, also in an embed', async () => {
  for (const address of [`/v/${id}?t=0`, `/embed/${id}`]) {
    await openAndPlay(address, 0);
    await playFrom(session.page, SECONDS - 1);
    await session.page.waitForFunction(() => window.triton.video.ended);
  }
});

test('the page waits and says how long if the server is too slow', async () => {
  const { page } = session;
  await page.route(EARLY_SEGMENT, async (route) => {
    const response = await route.fetch();
    await sleep(3000);
    await route.fulfill({ response, headers: { ...response.headers(), 'server-timing': 'encode;dur=3000' } });
  });
  await session.visit(`/v/${id}?t=20`);
  await untilLoaded(page);
  await playFrom(page, 20);
  const note = page.getByText(/plays without stops: \d+ (sec|min) left/);
  await note.waitFor();
  const held = await playing(page);
  assert.ok(held.paused);
  await session.screenshot('watch-early-wait');
  await page.unrouteAll({ behavior: 'wait' });
  await until(page, 'playing on by itself', (now) => now.time_s > held.time_s + 1, 60_000);
  await note.waitFor({ state: 'detached' });
});

test('the player changes to the ladder without a stop when that arrives', async () => {
  const { page } = session;
  await openAndPlay(`/v/${id}?t=0`, 0);
  await pickQuality(page, 1);
  await page.getByText('This quality follows as soon as it is ready').waitFor();
  await page.evaluate(() => window.triton.video.pause());
  const isComplete = async (response) => response.url().endsWith('with-ladder') && !(await response.text()).includes('early');
  const complete = page.waitForResponse(isComplete, { timeout: 120_000 });
  await encoder.allowAll();
  await complete;
  const { time_s } = await playing(page);
  const ladder = page.waitForResponse(/\dp\/seg-/);
  await page.evaluate(() => {
    const { video } = window.triton;
    video.playbackRate = 4;
    video.addEventListener('emptied', () => (window.hasReloaded = true));
    return video.play();
  });
  await ladder;
  // By then, it has played all early segments in its buffer.
  await until(page, 'the ladder', (now) => now.time_s > time_s + 26, 60_000);
  const { hasReloaded, ranges } = await page.evaluate(() => ({
    hasReloaded: window.hasReloaded,
    ranges: window.triton.video.buffered.length,
  }));
  assert.deepEqual({ hasReloaded, ranges }, { hasReloaded: undefined, ranges: 1 });
});
