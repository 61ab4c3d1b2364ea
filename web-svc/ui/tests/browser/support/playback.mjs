/** Reads the state of the player on the watch page from the media element and the player that the page exposes. */

import { expect } from '@playwright/test';

/** @typedef {import('@playwright/test').Page} Page */

/**
 * @typedef {object} Playing
 * @property {number} time_s
 * @property {number} duration_s
 * @property {number} height
 * @property {number} framesDecoded
 * @property {boolean} paused
 * @property {boolean} muted
 * @property {number} volume
 * @property {boolean} fullScreen
 * @property {number[]} heights of the video tracks on offer
 */

/** @param {Page} page @returns {Promise<Playing>} */
export function playing(page) {
  return page.evaluate(() => {
    const { player, video } = /** @type {any} */ (window).triton;
    /** @type {number[]} */
    const heights = player.getVariantTracks().map((/** @type {any} */ track) => track.height);
    return {
      time_s: video.currentTime,
      duration_s: video.duration,
      height: video.videoHeight,
      framesDecoded: video.getVideoPlaybackQuality().totalVideoFrames,
      paused: video.paused,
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
    return new Promise((resolve) => {
      video.addEventListener('pause', () => resolve(null), { once: true });
      video.addEventListener('timeupdate', () => video.currentTime > time_s && video.pause());
    });
  }, end_s);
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
  await page.getByRole('menu', { name }).waitFor();
}

/** Picks an entry of the menu below the video. @param {Page} page @param {string} name */
export async function pickAction(page, name) {
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await page.getByRole('menuitem', { name }).click();
}
