/** Decides when a player saves its position. */

import { loadedGenerations } from '../../api/video';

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
