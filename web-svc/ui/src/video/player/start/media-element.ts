/**
 * The one video element of a visit. Safari allows sound for each element separately, so a new one would play the next video muted.
 * A player must remove its listeners when it goes.
 */

import type { Video } from '../../../api/video';
import { isIsolated } from '../../../utilities/routing/isolation';
import { readChoice } from '../../../utilities/storage';
import { rememberedSpeed, setSpeed } from '../device/speed';

let media: HTMLVideoElement | undefined;
let closing: Promise<unknown> = Promise.resolve();

/** Returns the element with the speed and the volume for this video. Wait for `enginesClosed` first. */
export function takeMedia(video: Video): HTMLVideoElement {
  media ??= Object.assign(document.createElement('video'), { slot: 'media', preload: 'metadata' });
  media.toggleAttribute('playsinline', true);
  // Otherwise, an isolated player has neither captions nor preview pictures.
  if (isIsolated) media.crossOrigin = 'anonymous';
  setSpeed(media, video.live ? 1 : rememberedSpeed());
  // Media Chrome restores these choices, too, but the first player can be heard before that.
  media.muted = readChoice('media-chrome-pref-muted') === 'true';
  const volume = Number(readChoice('media-chrome-pref-volume') ?? 1);
  if (volume >= 0 && volume <= 1) media.volume = volume;
  return media;
}

export function noteClosingEngine(closed: Promise<void>): void {
  closing = Promise.allSettled([closing, closed]);
}

/** Until then, the element has the source, the position and the events of the former video. */
export function enginesClosed(): Promise<unknown> {
  return closing;
}

/** Returns true if the browser would refuse sound, or if the sender's microphone would pick up the sound of the preview. */
export function beginsSilenced(video: Video, autoplay: boolean): boolean {
  return (autoplay && !navigator.userActivation?.hasBeenActive) || (Boolean(video.live) && video.can_manage);
}
