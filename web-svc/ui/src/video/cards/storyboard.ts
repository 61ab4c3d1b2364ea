/** The frames of a storyboard: parts of one image, listed in a WebVTT file. */

import { addressForElement, launchHeaders } from '../../utilities/routing/launch';

export interface Frame {
  start_s: number;
  image: string;
  x: number;
  y: number;
  width: number;
  height: number;
}

export interface Storyboard {
  frames: Frame[];
  /** The size of the image that contains all frames. */
  width: number;
  height: number;
}

const FRAME = /^(\d+):(\d\d):(\d\d\.\d{3}) --> .*\n(\S+)#xywh=(\d+),(\d+),(\d+),(\d+)\s*$/gm;

export function readFrames(webvtt: string, base: URL): Frame[] {
  return [...webvtt.matchAll(FRAME)].map(([, hours, minutes, seconds, image = '', x, y, width, height]) => ({
    start_s: Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds),
    image: new URL(image, base).href,
    x: Number(x),
    y: Number(y),
    width: Number(width),
    height: Number(height),
  }));
}

/** Returns at most `count` frames, spread over the whole video. */
export function spreadFrames(frames: Frame[], count: number): Frame[] {
  const step = Math.max(1, frames.length / count);
  return Array.from({ length: Math.min(count, frames.length) }, (_, i) => frames[Math.floor(i * step)]).filter((frame) => frame !== undefined);
}

/** Returns null if there are no frames. */
export async function loadStoryboard(address: string, signal: AbortSignal): Promise<Storyboard | null> {
  const response = await fetch(address, { signal, headers: launchHeaders() });
  if (!response.ok) throw new Error(`the storyboard answered ${response.status}`);
  const frames = readFrames(await response.text(), new URL(address, location.href));
  if (!frames[0]) return null;
  const image = new Image();
  image.src = await addressForElement(frames[0].image);
  await image.decode();
  return { frames: frames.map((frame) => ({ ...frame, image: image.src })), width: image.naturalWidth, height: image.naturalHeight };
}

/** Loads a storyboard for a component that also works without it. Returns a function that cancels this. */
export function followStoryboard(address: string, onLoad: (storyboard: Storyboard | null) => void): () => void {
  const abort = new AbortController();
  loadStoryboard(address, abort.signal).then(onLoad, () => undefined);
  return () => abort.abort();
}
