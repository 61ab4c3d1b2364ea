/** Lists the videos that somebody has begun, and saves the position at which they stop watching. */

import { listLocalPositions, saveLocalPosition } from '../../api/library/local-positions';
import { loadedGenerations, type Video } from '../../api/video';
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

const SAVE_EVERY_MS = 60_000;
/** People often seek several times until they have found the place. */
const AFTER_SEEK_MS = 3_000;

/**
 * Saves the position on pause, after seeking, when somebody leaves, and once a minute. Each time is a commit on the server.
 * Call the answer when the page goes.
 */
export function keepPosition(media: HTMLVideoElement, save: (position_s: number, generation?: number) => void): () => void {
  const stop = new AbortController();
  const { signal } = stop;
  let position_s: number | null = null;
  let generation: number | undefined;
  let saved_s: number | null = null;
  let timer: ReturnType<typeof setTimeout> | undefined;

  const saveLater = (delay_ms: number): void => {
    clearTimeout(timer);
    timer = setTimeout(saveNow, delay_ms);
  };
  const saveNow = (): void => {
    clearTimeout(timer);
    if (position_s !== null && position_s !== saved_s) save(position_s, generation);
    saved_s = position_s;
    if (!media.paused && !signal.aborted) saveLater(SAVE_EVERY_MS);
  };
  const read = (): void => {
    // An element without a video says 0. Before the first picture plays, nobody has watched anything.
    if (media.readyState === 0 || media.played.length === 0) return;
    position_s = media.currentTime;
    generation = loadedGenerations.get(media);
  };

  if (!media.paused) saveLater(SAVE_EVERY_MS);
  media.addEventListener('timeupdate', read, { signal });
  media.addEventListener('playing', () => saveLater(SAVE_EVERY_MS), { signal });
  media.addEventListener('seeked', () => saveLater(AFTER_SEEK_MS), { signal });
  media.addEventListener('pause', () => (read(), saveNow()), { signal });
  document.addEventListener('visibilitychange', () => document.hidden && saveNow(), { signal });
  addEventListener('pagehide', saveNow, { signal });
  return () => {
    stop.abort();
    saveNow();
    clearTimeout(timer);
  };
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
