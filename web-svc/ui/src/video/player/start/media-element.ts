/** Creates the video element of a player. */

import type { Video } from '../../../api/video';
import { isIsolated } from '../../../utilities/routing/isolation';
import { readChoice } from '../../../utilities/storage';
import { rememberedSpeed, setSpeed } from '../device/speed';

export function createMedia(video: Video): HTMLVideoElement {
  const media = Object.assign(document.createElement('video'), { slot: 'media', preload: 'metadata' });
  media.toggleAttribute('playsinline', true);
  // Otherwise, an isolated player has neither captions nor preview pictures.
  if (isIsolated) media.crossOrigin = 'anonymous';
  if (!video.live) setSpeed(media, rememberedSpeed());
  // Media Chrome restores these choices, too, but the first player can be heard before that.
  media.muted = readChoice('media-chrome-pref-muted') === 'true';
  const volume = Number(readChoice('media-chrome-pref-volume') ?? 1);
  if (volume >= 0 && volume <= 1) media.volume = volume;
  return media;
}

/** Returns true if the browser would refuse sound, or if the sender's microphone would pick up the sound of the preview. */
export function beginsSilenced(video: Video, autoplay: boolean): boolean {
  return (autoplay && !navigator.userActivation?.hasBeenActive) || (Boolean(video.live) && video.can_manage);
}
