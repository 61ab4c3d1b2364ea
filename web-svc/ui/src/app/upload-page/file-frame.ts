/** A picture from a video file, drawn by the browser, because the server has none during the upload. */

import { oneAtATime } from '../../utilities/one-at-a-time';

const WIDTH_PX = 320;
const STEP_TIMEOUT_MS = 5_000;

const inOrder = oneAtATime();

/** Null if the browser cannot play the file. One file at a time, because each one needs a decoder. */
export function frameOf(file: File, signal: AbortSignal): Promise<ImageBitmap | null> {
  return inOrder(async () => (signal.aborted ? null : draw(file))).catch(() => null);
}

async function draw(file: File): Promise<ImageBitmap | null> {
  const video = document.createElement('video');
  const url = URL.createObjectURL(file);
  try {
    video.muted = true;
    video.preload = 'auto';
    video.src = url;
    await next(video, 'loadeddata');
    if (video.videoWidth === 0) return null;
    // Many videos begin in the dark.
    video.currentTime = Math.min(5, video.duration / 10);
    await next(video, 'seeked');
    return await createImageBitmap(video, { resizeWidth: WIDTH_PX, resizeQuality: 'medium' });
  } finally {
    video.removeAttribute('src');
    video.load();
    URL.revokeObjectURL(url);
  }
}

function next(video: HTMLVideoElement, event: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(reject, STEP_TIMEOUT_MS);
    const end = (settle: () => void) => (): void => {
      clearTimeout(timer);
      settle();
    };
    video.addEventListener(event, end(resolve), { once: true });
    video.addEventListener('error', end(reject), { once: true });
  });
}
