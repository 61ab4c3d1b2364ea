/** Lists the videos that somebody has begun, and saves the position at which they stop watching. */

import { listLocalPositions, saveLocalPosition } from '../../api/library/local-positions';
import type { Video } from '../../api/video';
import { listContinue, savePosition, type SeenVideo } from '../../api/library/watching';
import { isBegun } from './resume-point';

/** The video that somebody has watched last in this tab. */
let lastWatched: SeenVideo | null = null;

/** More of them are hardly on one page. */
const BEGUN_VIDEOS = 100;

/** Returns the positions of the videos that somebody has begun, by the id of the video. */
export async function begunPositions(isSignedIn: boolean): Promise<Map<string, number>> {
  if (isSignedIn) return new Map((await listContinue({ limit: BEGUN_VIDEOS })).items.map(({ video, position_ms }) => [video.id, position_ms]));
  const begun = listLocalPositions().filter(({ position_ms, duration_ms }) => isBegun(position_ms, duration_ms));
  return new Map(begun.map(({ id, position_ms }) => [id, position_ms]));
}

/** Returns the video from which somebody comes to a list, once. Its position may not have reached the server yet. */
export function takeLastWatched(): SeenVideo | null {
  const taken = lastWatched;
  lastWatched = null;
  return taken;
}

/** People without an account continue in this browser only. */
export function storePosition(video: Video, isSignedIn: boolean, position_s: number, generation?: number): void {
  // A broadcast starts at its edge, and each of its many viewers would add commits.
  if (video.live) return;
  lastWatched = { video, position_ms: position_s * 1000, watched_at: new Date().toISOString() };
  // After a failure, the position is sent again later.
  if (isSignedIn) void savePosition(video.id, position_s * 1000, generation).catch(() => undefined);
  else if (video.duration_ms) saveLocalPosition(video.id, position_s * 1000, video.duration_ms);
}
