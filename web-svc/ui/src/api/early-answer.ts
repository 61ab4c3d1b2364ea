/** The request that a visit of a video has sent before the page's code arrived. */

import type { Video } from './video';

/** Null stands for a request that failed or was not sent. */
interface EarlyAnswer {
  address: string;
  response: Promise<Response | null>;
  video: Promise<Video | null>;
  manifest: Promise<string | null>;
}

declare global {
  interface Window {
    /** Set by early-requests.js. */
    headStart?: {
      /** Resolves when these groups of files have arrived. */
      preload(...groups: ('engine' | 'page' | 'controls')[]): Promise<unknown>;
      /** Requests a video or a list that begins with one, and sets `answer`. */
      ask(address: string, init?: RequestInit): void;
      answer?: EarlyAnswer;
    };
  }
}

/** After this time, the answer may be out of date, and the time limit of its request is near. */
const FRESH_MS = 15_000;

let isTaken = false;

/** Returns the response for the page's first request to the same address. */
export function takeEarlyResponse(url: string | Request): Promise<Response | null> | undefined {
  const answer = isTaken || typeof window === 'undefined' ? undefined : window.headStart?.answer;
  if (!answer || performance.now() > FRESH_MS) return undefined;
  isTaken = typeof url === 'string' ? url === answer.address : url.url === location.origin + answer.address;
  return isTaken ? answer.response : undefined;
}
