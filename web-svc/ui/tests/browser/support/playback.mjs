/** Reads the state of the player on the watch page from the media element and the player that the page exposes. */

import { expect } from '@playwright/test';

/** @typedef {import('@playwright/test').Page} Page */

/**
 * @typedef {object} Playing
 * @property {number} time_s
 * @property {number} duration_s
 * @property {number} played_s the length of the parts that have played
 * @property {number} height
 * @property {number} framesDecoded
 * @property {boolean} paused
 * @property {boolean} isWaiting
 * @property {boolean} isMarked see `markPlayer`
 * @property {boolean} muted
 * @property {number} volume
 * @property {boolean} fullScreen
 * @property {number[]} heights of the video tracks on offer
 */

/** @param {Page} page @returns {Promise<Playing>} */
export function playing(page) {
  return page.evaluate(() => {
    const { player, video, isMarked = false } = /** @type {any} */ (window).triton;
    const parts_s = Array.from(video.played, (_, i) => video.played.end(i) - video.played.start(i));
    /** @type {number[]} */
    const heights = player.getVariantTracks().map((/** @type {any} */ track) => track.height);
    return {
      time_s: video.currentTime,
      duration_s: video.duration,
      played_s: parts_s.reduce((sum, part_s) => sum + part_s, 0),
      height: video.videoHeight,
      framesDecoded: video.getVideoPlaybackQuality().totalVideoFrames,
      paused: video.paused,
      isWaiting: video.readyState < video.HAVE_FUTURE_DATA,
      isMarked,
      muted: video.muted,
      volume: video.volume,
      fullScreen: document.fullscreenElement !== null,
      heights: [...new Set(heights)].sort((a, b) => a - b),
    };
  });
}

/**
 * Waits until the state of the player satisfies the condition, and returns that state.
 * @param {Page} page @param {string} what @param {(now: Playing) => boolean} condition
 */
export async function expectPlayer(page, what, condition) {
  let now;
  await expect(async () => {
    now = await playing(page);
    if (!condition(now)) throw new Error(`${what}: the player says ${JSON.stringify(now)}`);
  }).toPass({ intervals: [100] });
  return now;
}

/** Waits until the video has begun to play. That stays true after a short clip has ended. @param {Page} page @param {string} what */
export function expectStart(page, what) {
  return expectPlayer(page, what, (now) => now.played_s > 0);
}

/** Waits until the video has played for some more time. @param {Page} page */
export function expectProgress(page, length_s = 1) {
  let from_s = Infinity;
  return expectPlayer(page, `${length_s} s more`, ({ time_s }) => {
    // A video that loops begins again.
    from_s = Math.min(from_s, time_s);
    return time_s > from_s + length_s;
  });
}

/**
 * Chromium treats the script of a test like a click, so a page that has just loaded may or may not play by itself.
 * After this call, it plays only after a real click or key press, as it does for people.
 * @param {Page} page
 */
export function countOnlyRealClicks(page) {
  return page.addInitScript(() => {
    let hasBeenActive = false;
    for (const name of ['pointerdown', 'keydown']) addEventListener(name, () => (hasBeenActive = true), { capture: true });
    Object.defineProperty(navigator.userActivation, 'hasBeenActive', { get: () => hasBeenActive });
  });
}

/** Sets `isMarked`, which a new load of the video or of the page removes. @param {Page} page */
export function markPlayer(page) {
  return page.evaluate(() => void (window.triton.isMarked = true));
}

/** Keeps a short clip from ending while a slow test is still at work. @param {Page} page */
export function loop(page) {
  return page.evaluate(() => void (window.triton.video.loop = true));
}

/** At a tenth of the speed, a video plays but stays near its position. @param {Page} page @param {number} rate */
export function setSpeed(page, rate) {
  return page.evaluate((rate) => void (window.triton.video.playbackRate = rate), rate);
}

/** @param {Page} page @param {number} time_s */
export function seekTo(page, time_s) {
  return page.evaluate((time_s) => void (window.triton.video.currentTime = time_s), time_s);
}

/** @param {Page} page @param {number} time_s */
export async function pauseAt(page, time_s) {
  await page.evaluate(() => window.triton.video.pause());
  await seekTo(page, time_s);
  await expect(page.locator('media-controller video')).toHaveJSProperty('seeking', false);
}

/** Asserts that an action jumps to this time. The page notes the target, because the video plays on from there. */
export async function expectJump(page, action, time_s, tolerance_s = 0.5) {
  const targets_s = await page.evaluateHandle(() => {
    const { video } = window.triton;
    const times_s = [];
    video.addEventListener('seeking', () => times_s.push(video.currentTime));
    return times_s;
  });
  await action();
  await expect(async () => {
    const times_s = await targets_s.jsonValue();
    const hasArrived = times_s.some((target_s) => Math.abs(target_s - time_s) < tolerance_s);
    expect(hasArrived, `a jump to ${time_s} s is among [${times_s}]`).toBe(true);
  }).toPass();
}

/**
 * Notes elements that appear too briefly for a slow test. Returns a function that gives the texts of all matches so far.
 * @param {Page} page @param {string} selector
 */
export async function noteMatches(page, selector) {
  const noted = await page.evaluateHandle((selector) => {
    const texts = new Set();
    const note = () => document.querySelectorAll(selector).forEach((element) => texts.add(element.textContent));
    new MutationObserver(note).observe(document.body, { subtree: true, childList: true, attributes: true, characterData: true });
    return texts;
  }, selector);
  return () => noted.evaluate((texts) => [...texts]);
}

/** Waits until the page has a player with tracks and a first picture. @param {Page} page */
export async function untilLoaded(page) {
  await page.waitForFunction(() => /** @type {any} */ (window).triton?.video.readyState >= 2);
}

/**
 * Plays the video unless it has started by itself, because Chromium treats the script of a test like a click.
 * @param {Page} page
 */
export async function play(page) {
  if ((await playing(page)).paused) await page.keyboard.press('k');
}

/** @param {Page} page @param {number} from_s */
export async function playFrom(page, from_s) {
  await page.evaluate((time_s) => {
    const { video } = /** @type {any} */ (window).triton;
    video.currentTime = time_s;
    return video.play();
  }, from_s);
}

/**
 * Pauses as soon as the video has passed this time. A second call to the page could come much later.
 * @param {Page} page @param {number} end_s
 */
export async function pauseAfter(page, end_s) {
  await page.evaluate((time_s) => {
    const { video } = /** @type {any} */ (window).triton;
    const pauseIfDue = () => video.currentTime > time_s && video.pause();
    video.addEventListener('timeupdate', pauseIfDue);
    video.addEventListener('pause', () => video.removeEventListener('timeupdate', pauseIfDue), { once: true });
  }, end_s);
  await expectPlayer(page, `a pause after ${end_s} s`, (now) => now.paused && now.time_s > end_s);
}

/** Plays from the beginning, as a short clip may have ended in the meantime. @param {Page} page */
export async function playFromStart(page) {
  await page.keyboard.press('0');
  await play(page);
  return expectPlayer(page, 'playing from the start', (now) => !now.paused && now.time_s < now.duration_s / 2);
}

/**
 * Picks an entry of the quality menu with the mouse: 0 is automatic, then best first, -1 the least.
 * @param {Page} page @param {number} place
 */
export async function pickQuality(page, place) {
  await openSetting(page, 'Quality');
  await page.getByRole('menuitemradio').nth(place).click();
}

/** Opens the choices of a setting of the player. @param {Page} page @param {'Speed' | 'Quality' | 'Audio' | 'Captions'} name */
export async function openSetting(page, name) {
  await page.locator('media-controller').hover();
  await page.getByRole('button', { name: 'Quality and speed' }).click();
  await page.getByRole('menuitem', { name }).click();
  await expect(page.getByRole('menu', { name })).toBeVisible();
}

/** Leaves the choices of a setting, and then the menu. @param {Page} page */
export async function closeSetting(page) {
  await page.keyboard.press('Escape');
  await expect(page.getByRole('menu', { name: 'Quality and speed' })).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(page.getByRole('menu')).toHaveCount(0);
}

/** Picks an entry of the menu below the video. @param {Page} page @param {string} name */
export async function pickAction(page, name) {
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await page.getByRole('menuitem', { name }).click();
}
