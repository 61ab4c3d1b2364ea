/** Finds the position at which a video continues. */

import { localPosition } from '../../api/library/local-positions';
import { isEncoded, type Video } from '../../api/video';

/** Videos that somebody has hardly begun or almost finished start at the beginning. The server counts in the same way. */
const BEGUN = 0.05;
const BEGUN_MS = 30_000;
const FINISHED = 0.95;

export function isBegun(position_ms: number, duration_ms: number): boolean {
  return position_ms >= Math.min(duration_ms * BEGUN, BEGUN_MS) && position_ms <= duration_ms * FINISHED;
}

export function isFinished({ position_ms, duration_ms }: Pick<Video, 'position_ms' | 'duration_ms'>): boolean {
  return (position_ms ?? 0) > (duration_ms ?? 0) * FINISHED;
}

/** Returns 0 if the video starts at the beginning. The browser's own positions belong to people without an account. */
export function resumeAt_s(video: Video, isSignedOut: boolean): number {
  const position_ms = video.position_ms ?? (isSignedOut ? localPosition(video.id) : null);
  return position_ms && video.duration_ms && isBegun(position_ms, video.duration_ms) ? position_ms / 1000 : 0;
}

/** The time in a link, or 0 if that is after the end, as in an old link to a video that was cut. */
export function linkedStart_s(video: Video, start_s: number): number {
  const isAfterEnd = isEncoded(video) && !video.live && start_s * 1000 >= (video.duration_ms ?? Infinity);
  return isAfterEnd ? 0 : start_s;
}
