/** Draws the camera into a corner of the screen, because a recording has only one video track. */

import { startClock } from './clock';
import { FRAMES_PER_S } from './devices';

/** The diameter of the camera's circle and its distance from the edges, as shares of the shorter side. */
const DIAMETER_SHARE = 0.28;
const MARGIN_SHARE = 0.03;

export interface Combined {
  track: MediaStreamTrack;
  close(): void;
}

/** The result has a constant frame rate. It keeps the size that the screen has now, also if somebody resizes the shared window. */
export async function withCameraInset(screen: MediaStreamTrack, camera: MediaStreamTrack | null): Promise<Combined> {
  const [back, front] = [play(screen), camera && play(camera)];
  const canvas = document.createElement('canvas');
  const context = canvas.getContext('2d', { alpha: false });
  const [track] = canvas.captureStream().getVideoTracks();
  if (!context || !track) throw new DOMException('This browser cannot record a canvas.', 'NotSupportedError');
  // The track's settings can still name the requested size.
  await back.started;
  // Encoders need even sizes.
  canvas.width = Math.max(2, back.video.videoWidth & ~1);
  canvas.height = Math.max(2, back.video.videoHeight & ~1);
  track.contentHint = 'detail';
  const stop = startClock(1000 / FRAMES_PER_S, () => {
    drawScreen(context, back.video);
    if (front && camera?.readyState === 'live') drawCamera(context, front.video);
  });
  return {
    track,
    close: () => {
      stop();
      track.stop();
      back.video.srcObject = null;
      if (front) front.video.srcObject = null;
    },
  };
}

/** `started` settles with the first frame, or when the track ends without one. */
function play(track: MediaStreamTrack): { video: HTMLVideoElement; started: Promise<unknown> } {
  const video = Object.assign(document.createElement('video'), { muted: true, playsInline: true, srcObject: new MediaStream([track]) });
  const ended = new Promise((resolve) => track.addEventListener('ended', resolve));
  return { video, started: Promise.race([video.play().catch(() => undefined), ended]) };
}

function drawScreen(context: CanvasRenderingContext2D, video: HTMLVideoElement): void {
  const { width, height } = context.canvas;
  const scale = Math.min(width / video.videoWidth, height / video.videoHeight);
  const [shown_width, shown_height] = [video.videoWidth * scale, video.videoHeight * scale];
  context.fillRect(0, 0, width, height);
  context.drawImage(video, (width - shown_width) / 2, (height - shown_height) / 2, shown_width, shown_height);
}

function drawCamera(context: CanvasRenderingContext2D, video: HTMLVideoElement): void {
  const { width, height } = context.canvas;
  const side = Math.min(video.videoWidth, video.videoHeight);
  if (side === 0) return;
  const diameter = Math.min(width, height) * DIAMETER_SHARE;
  const margin = Math.min(width, height) * MARGIN_SHARE;
  const [left, top] = [width - margin - diameter, height - margin - diameter];
  context.save();
  context.beginPath();
  context.arc(left + diameter / 2, top + diameter / 2, diameter / 2, 0, 2 * Math.PI);
  context.clip();
  context.drawImage(video, (video.videoWidth - side) / 2, (video.videoHeight - side) / 2, side, side, left, top, diameter, diameter);
  context.restore();
}
