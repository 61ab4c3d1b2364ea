/** Finds the position at which a video continues. */

import { localPosition } from '../../api/library/local-positions';
import type { Video } from '../../api/video';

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
