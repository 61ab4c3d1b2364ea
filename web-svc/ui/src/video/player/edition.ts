/** Notices that a video has been cut or replaced while it plays, and finds the same moment in the new version. */

import type { TimeRange } from '../../api/library/editing';
import { isActive, isGrowing, isMendedSound, noticesOf, pendingEdit, type Video } from '../../api/video';

export interface Edition {
  /** Null while the video grows, because its length is then an estimate. */
  duration_ms: number | null;
  /** Null while cuts are pending, because the server then names those instead of the ones that play. */
  keep: TimeRange[] | null;
  /** Only the people who manage the video learn this, and not while a change is pending. */
  isSoundMended?: boolean;
}

const EVERYTHING = [{ start_ms: 0, end_ms: Number.MAX_SAFE_INTEGER }];
/** Players do not start at the very end. */
const LAST_MS = 1_000;
/** No cut is made within a shorter pause. */
const PAUSE_MIN_MS = 2_000;

/** The final encoding of a broadcast has a slightly different length, which is no reason to interrupt the live one. */
export function editionOf(video: Video, wasLive = false): Edition {
  const keep = video.cuts?.pending ? null : (video.cuts?.keep ?? EVERYTHING);
  const isEstimate = isGrowing(video) || (wasLive && isActive(video) && !pendingEdit(video));
  const sound = noticesOf(video).find(({ kind }) => isMendedSound(kind) || kind === 'sound-as-recorded');
  return { duration_ms: isEstimate ? null : (video.duration_ms ?? null), keep, isSoundMended: sound && isMendedSound(sound.kind) };
}

/** Returns true if the player has to load the video again. */
export function differs(loaded: Edition, latest: Edition): boolean {
  if (loaded.duration_ms === null || latest.duration_ms === null || latest.keep === null) return false;
  if (latest.isSoundMended !== undefined && loaded.isSoundMended === !latest.isSoundMended) return true;
  return loaded.duration_ms !== latest.duration_ms || (loaded.keep !== null && JSON.stringify(loaded.keep) !== JSON.stringify(latest.keep));
}

/** Calls `renew` when playback resumes, because the buffer may have a part that was removed meanwhile. Returns a function that stops this. */
export function renewAfterPauses(media: HTMLMediaElement, autoplay: boolean, renew: () => unknown): () => void {
  const stop = new AbortController();
  let paused_ms = autoplay ? Infinity : performance.now();
  media.addEventListener('pause', () => (paused_ms = performance.now()), stop);
  media.addEventListener('play', () => performance.now() - paused_ms > PAUSE_MIN_MS && renew(), stop);
  return () => stop.abort();
}

/** A moment that has been removed becomes the place of its cut. */
export function matchingTime_s(time_s: number, from: Edition, to: Edition): number {
  let rest_ms = time_s * 1000;
  let original_ms = 0;
  for (const { start_ms, end_ms } of from.keep ?? EVERYTHING) {
    if (rest_ms >= 0) original_ms = Math.min(end_ms, start_ms + rest_ms);
    rest_ms -= end_ms - start_ms;
  }
  const before_ms = (to.keep ?? EVERYTHING).map(({ start_ms, end_ms }) => Math.max(0, Math.min(original_ms, end_ms) - start_ms));
  const time_ms = before_ms.reduce((sum, part_ms) => sum + part_ms, 0);
  return Math.max(0, Math.min(time_ms, (to.duration_ms ?? Infinity) - LAST_MS)) / 1000;
}
