/** Follows the processing of any number of uploaded videos with a fixed number of requests. */

import { getVideo } from '../../../api/client';
import { followVideo } from '../../../api/live';
import { overload } from '../../../api/overload';
import { isGone } from '../../../api/problem';
import { repeat } from '../../../utilities/repeat';
import type { UploadItem } from '../upload-item.svelte';
import type { Video } from '../../../api/video';

/** The oldest videos report each change. The others are read in turns. */
const FOLLOWED_MAX = 2;
const READS_PER_ROUND = 10;
const ROUND_MS = 3_000;

/** The ids of the videos, oldest first. */
const active = new Map<UploadItem, string>();
const followed = new Map<UploadItem, () => void>();
let round: UploadItem[] = [];
let stopRounds: (() => void) | null = null;

export function followProcessing(item: UploadItem, id: string): void {
  active.set(item, id);
  adjust();
}

export function stopFollowing(item: UploadItem): void {
  followed.get(item)?.();
  followed.delete(item);
  // Waiting avoids a request for each video of a list that is being cleared.
  if (active.delete(item)) queueMicrotask(adjust);
}

function adjust(): void {
  for (const [item, id] of active) {
    if (followed.size >= FOLLOWED_MAX) break;
    if (followed.has(item)) continue;
    followed.set(item, followVideo(id, { onChange: ({ video }) => item.update(video), onDeleted: () => item.loseVideo() }));
  }
  if (active.size > FOLLOWED_MAX) {
    stopRounds ??= repeat(() => ROUND_MS, readSome);
  } else {
    stopRounds?.();
    stopRounds = null;
  }
}

async function readSome(): Promise<void> {
  if (document.hidden || overload.isQueued) return;
  round = round.filter((item) => active.has(item));
  if (round.length === 0) round = [...active.keys()].filter((item) => !followed.has(item));
  for (const item of round.splice(0, READS_PER_ROUND)) {
    const id = active.get(item);
    if (id) await read(item, id);
  }
}

async function read(item: UploadItem, id: string): Promise<void> {
  try {
    const video = await getVideo(id);
    if (active.get(item) === id) item.update(video);
  } catch (error) {
    if (!isGone(error)) throw error;
    if (active.get(item) === id) item.loseVideo();
  }
}

/** Estimates the time until all qualities of one video are ready, from its progress so far. */
export class ProcessingEstimate {
  #since: { at_ms: number; progress: number } | null = null;

  /** Returns milliseconds, or null while there is too little to tell. */
  update({ state, progress }: Video): number | null {
    const now_ms = performance.now();
    this.#since = state === 'processing' ? (this.#since ?? { at_ms: now_ms, progress }) : null;
    if (!this.#since) return null;
    const gained = progress - this.#since.progress;
    return gained > 0.02 ? ((1 - progress) * (now_ms - this.#since.at_ms)) / gained : null;
  }
}
