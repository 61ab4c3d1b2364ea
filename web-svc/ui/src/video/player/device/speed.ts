/** The speed at which this browser plays videos. Live videos and editors begin at the normal speed. */

import { readChoice, saveChoice } from '../../../utilities/storage';

export const RATES = [0.5, 0.75, 1, 1.25, 1.5, 1.75, 2];

const KEY = 'tritontube-speed';

export function rememberedSpeed(): number {
  const rate = Number(readChoice(KEY));
  return RATES.includes(rate) ? rate : 1;
}

export function rememberSpeed(rate: number): void {
  saveChoice(KEY, rate === 1 ? null : String(rate));
}

export function setSpeed(media: HTMLMediaElement, rate: number): void {
  // Browsers return to the default speed when a video is loaded again.
  media.defaultPlaybackRate = rate;
  media.playbackRate = rate;
  // The browser's own event comes later. Until then, shaka would restore the former speed at the end of a wait for data.
  media.dispatchEvent(new Event('ratechange'));
}

/** The next speed of the menu. At its ends, the speed stays. */
export function neighbourSpeed(rate: number, step: 1 | -1): number {
  return (step > 0 ? RATES.find((other) => other > rate) : RATES.findLast((other) => other < rate)) ?? rate;
}
