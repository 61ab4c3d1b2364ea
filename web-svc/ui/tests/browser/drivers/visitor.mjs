/** A person who uses the page with a mouse, in any browser. Elements are named by XPath, which can also match their text. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { expect } from '@playwright/test';

/**
 * @typedef {object} Driver
 * @property {(url: string) => Promise<unknown>} visit
 * @property {(script: Function, argument?: unknown) => Promise<any>} evaluate
 * @property {(position: { x: number, y: number }) => Promise<unknown>} point
 * @property {(position: { x: number, y: number }) => Promise<unknown>} click
 * @property {(xpath: string, text: string) => Promise<unknown>} enter
 * @property {(xpath: string, file: string) => Promise<unknown>} chooseFile
 * @property {() => Promise<Buffer>} [screenshot]
 * @property {() => Promise<unknown>} close
 */

export const STEP_MS = 60_000;
export const WINDOW = { width: 1280, height: 800 };
const POLL_MS = 100;

export class Visitor {
  /** @param {Driver} driver */
  constructor(driver) {
    this.driver = driver;
  }

  /** Waits until the element is in the document. */
  async find(xpath) {
    try {
      return await waitFor(xpath, () => this.driver.evaluate(locate, xpath), Boolean);
    } catch (cause) {
      // These browsers leave neither a trace nor a screenshot.
      const shown = await this.driver.evaluate(() => `${location.href}\n${document.body.innerText}`).catch(String);
      throw new Error(`${xpath} is missing on ${shown}`, { cause });
    }
  }

  /** Clicks the centre of the element, as soon as it is uncovered and has stopped moving. */
  async click(xpath) {
    let earlier = null;
    const approach = async () => {
      const place = await this.find(xpath);
      // The controls of the player appear when the pointer moves over them.
      if (place.isInWindow) await this.driver.point({ x: place.x + 1, y: place.y });
      const isResting = isDeepStrictEqual(place, earlier);
      earlier = place;
      return { ...place, isResting };
    };
    const place = await waitFor(`a click on ${xpath}`, approach, ({ isOnTop, isResting }) => isOnTop && isResting);
    await this.driver.click(place);
  }

  async enter(xpath, text) {
    await this.find(xpath);
    await this.driver.enter(xpath, text);
  }

  async chooseFile(xpath, file) {
    await this.find(xpath);
    await this.driver.chooseFile(xpath, file);
  }

  /** Takes a screenshot, if screenshots are requested and the browser can. */
  async screenshot(name) {
    const folder = process.env.TRITON_SCREENSHOTS;
    if (folder && this.driver.screenshot) await writeFile(path.join(folder, `${name}.png`), await this.driver.screenshot());
  }

  /** Waits until the state of the video satisfies the condition, and returns that state. */
  until(what, condition) {
    const read = () => this.driver.evaluate(readVideo);
    return waitFor(what, read, (video) => video !== null && condition(video));
  }

  /** Waits until the video has played for another second. */
  async playsOn() {
    let from_s = Infinity;
    await this.until('the time goes on', ({ time_s, isPlaying }) => {
      // A video that loops begins again.
      from_s = Math.min(from_s, time_s);
      return isPlaying && time_s > from_s + 1;
    });
  }
}

async function waitFor(what, read, condition) {
  let state;
  await expect(async () => {
    state = await read();
    if (!condition(state)) throw new Error(`${what}: the page says ${JSON.stringify(state)}`);
  }).toPass({ timeout: STEP_MS, intervals: [POLL_MS] });
  return state;
}

/** Runs in the browser. */
function locate(xpath) {
  const element = document.evaluate(xpath, document, null, XPathResult.FIRST_ORDERED_NODE_TYPE).singleNodeValue;
  if (!element) return null;
  const box = element.getBoundingClientRect();
  const x = Math.round(box.left + box.width / 2);
  const y = Math.round(box.top + box.height / 2);
  const top = document.elementFromPoint(x, y);
  return { x, y, isInWindow: top !== null, isOnTop: element.contains(top) };
}

/** Runs in the browser. */
function readVideo() {
  const video = window.triton?.video;
  if (!video) return null;
  return {
    time_s: video.currentTime,
    isPlaying: !video.paused && !video.seeking && video.readyState >= video.HAVE_FUTURE_DATA,
    paused: video.paused,
    seeking: video.seeking,
    readyState: video.readyState,
    buffered_s: Array.from(video.buffered, (_, i) => [video.buffered.start(i), video.buffered.end(i)]),
    height: video.videoHeight,
    error: video.error?.message,
  };
}
