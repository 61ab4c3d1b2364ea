/** Follows one video's changes: by server-sent events, or by polling when streams are scarce. */

import { launch } from '../utilities/routing/launch';
import { getVideo, isAborted, videoUrl } from './client';
import { learnFrom } from './known-records';
import { overload } from './overload';
import { RequestFailed } from './problem';
import type { VideoChange } from './video';

export interface Follower {
  onChange(change: VideoChange): void;
  onDeleted(): void;
}

/**
 * Browsers open six HTTP/1.1 connections to a server for all tabs together; each stream keeps one.
 * A tab therefore holds at most two and gives them up while it is hidden; other videos are polled.
 */
const STREAMS_MAX = 2;
const POLL_MS = 3_000;
let streams = 0;

/** Starts to follow; call the answer to stop. `collection` is as for `getVideo`. */
export function followVideo(id: string, follower: Follower, collection?: string): () => void {
  let stop: (() => void) | null = null;
  const start = (): void => {
    if (document.hidden || stop) return;
    // An EventSource cannot send the token of a launch.
    stop = streams < STREAMS_MAX && !launch.token ? stream(id, follower, fallBack, collection) : poll(id, follower, 0, collection);
  };
  const pause = (): void => {
    stop?.();
    stop = null;
  };
  function fallBack(): void {
    pause();
    stop = poll(id, follower, 0, collection);
  }
  const onVisibility = (): void => (document.hidden ? pause() : start());
  document.addEventListener('visibilitychange', onVisibility);
  start();
  return () => {
    document.removeEventListener('visibilitychange', onVisibility);
    pause();
  };
}

/** Like `followVideo`, for changes after a video is ready, when its events have ended. `collection` is as for `getVideo`. */
export function pollVideo(id: string, follower: Follower, collection?: string): () => void {
  return poll(id, follower, POLL_MS, collection);
}

function stream(id: string, follower: Follower, onRefused: () => void, collection?: string): () => void {
  streams += 1;
  const source = new EventSource(videoUrl(id, 'events') + (collection ? `?${new URLSearchParams({ collection })}` : ''));
  source.addEventListener('video', (event) => {
    const change = JSON.parse(event.data) as VideoChange;
    learnFrom(change, performance.now());
    follower.onChange(change);
  });
  source.addEventListener('deleted', () => {
    source.close();
    follower.onDeleted();
  });
  // A lost connection is retried by the browser itself; CLOSED means that the server said no.
  source.addEventListener('error', () => {
    if (source.readyState === EventSource.CLOSED) onRefused();
  });
  return () => {
    source.close();
    streams -= 1;
  };
}

function poll(id: string, follower: Follower, first_ms = 0, collection?: string): () => void {
  const abort = new AbortController();
  const ask = async (): Promise<void> => {
    try {
      const isDue = !document.hidden && !overload.isQueued;
      if (isDue) follower.onChange({ video: await getVideo(id, abort.signal, collection), waiting_for: null });
    } catch (error) {
      if (isAborted(error)) return;
      if (error instanceof RequestFailed && error.problem.status === 404) {
        follower.onDeleted();
        return;
      }
      // Unanswered or 5xx: the next round asks again, as the event stream would reconnect.
    }
    // The follower may have stopped following when it saw the change.
    if (!abort.signal.aborted) timer = setTimeout(ask, POLL_MS);
  };
  let timer = setTimeout(ask, first_ms);
  return () => {
    clearTimeout(timer);
    abort.abort();
  };
}
