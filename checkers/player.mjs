/** Chromium with a player of other people on an empty page of the server's own address. */

import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { chromium } from 'playwright-core';
import { CHROMIUM, FLAGS } from '../web-svc/ui/tests/browser/support/chromium.mjs';
import { FRAMES, MEDIA, READY_MS, SECONDS } from './video.mjs';

const ARGS = [...FLAGS, '--autoplay-policy=no-user-gesture-required'];
const require = createRequire(import.meta.url);

/** The code that starts each player in the page. `window.failed` receives its errors. */
const PLAYERS = {
  'hls.js': { script: 'hls.js', manifest: 'master.m3u8', begin: beginHls },
  shaka: { script: 'shaka-player/dist/shaka-player.compiled.js', manifest: 'manifest.mpd', begin: beginShaka },
  'shaka, HLS': { script: 'shaka-player/dist/shaka-player.compiled.js', manifest: 'master.m3u8', begin: beginShaka },
};

/** @param {string} manifest */
async function beginHls(manifest) {
  const { Hls, video, failed } = /** @type {any} */ (window);
  // From the beginning, also where the end is not known yet.
  const hls = new Hls({ startPosition: 0 });
  hls.on(Hls.Events.ERROR, (/** @type {unknown} */ _, /** @type {any} */ data) => {
    if (data.fatal) failed.push(data.details);
  });
  hls.loadSource(manifest);
  hls.attachMedia(video);
  await video.play();
}

/** @param {string} manifest */
async function beginShaka(manifest) {
  const { shaka, video, failed } = /** @type {any} */ (window);
  const player = new shaka.Player();
  await player.attach(video);
  player.addEventListener('error', (/** @type {any} */ event) => failed.push(String(event.detail)));
  await player.load(manifest, 0);
  await video.play();
}

/**
 * Plays from the beginning to the end, and fails where the player complains or has shown too little.
 * Returns the number of buffered ranges, and the times to which the player has jumped.
 * @param {keyof typeof PLAYERS} name
 */
export async function playToTheEnd(name, { media, frames, seconds, onPlaying } = { media: MEDIA, frames: FRAMES, seconds: SECONDS }) {
  const { script, manifest, begin } = PLAYERS[name];
  const profile = await mkdtemp(path.join(tmpdir(), 'triton-checkers-'));
  const context = await chromium.launchPersistentContext(profile, { executablePath: CHROMIUM, args: ARGS });
  try {
    const page = context.pages()[0] ?? (await context.newPage());
    // Scripts of the checkers under the server's own address, so that the players need no permission of it.
    const address = new URL('/checkers/', media).href;
    await page.route(address, (route) =>
      route.fulfill({ contentType: 'text/html', body: '<!doctype html><video muted width="320"></video>' }),
    );
    await page.goto(address);
    await page.addScriptTag({ content: await readFile(require.resolve(script), 'utf8') });
    await page.evaluate(() => {
      const [video, jumps_s] = [document.querySelector('video'), []];
      video.addEventListener('seeking', () => jumps_s.push(video.currentTime));
      Object.assign(window, { video, jumps_s, failed: [] });
    });
    await page.evaluate(begin, `${media}/${manifest}`);
    await onPlaying?.();
    const over = () => /** @type {any} */ (window).video.ended || /** @type {any} */ (window).failed.length > 0;
    await page.waitForFunction(over, null, { timeout: READY_MS, polling: 100 });
    const played = await page.evaluate(() => {
      const { video, failed, jumps_s } = /** @type {any} */ (window);
      const frames = video.getVideoPlaybackQuality().totalVideoFrames;
      return { failed, frames, jumps_s, buffered: video.buffered.length, time_s: video.currentTime, duration_s: video.duration };
    });
    assert.deepEqual(played.failed, []);
    const isWhole = (/** @type {number} */ time_s) => Math.abs(time_s - seconds) < 0.1;
    assert.ok(isWhole(played.time_s) && isWhole(played.duration_s), JSON.stringify(played));
    // A busy machine may leave some out; a change of quality decodes some twice.
    assert.ok(played.frames > frames * 0.9, JSON.stringify(played));
    return played;
  } finally {
    await context.close();
    await rm(profile, { recursive: true, force: true });
  }
}
