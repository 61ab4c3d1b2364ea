/** Lets the server answer a repeated request with 304. The browser's own cache would keep private texts on the disk. */

import { request } from './client';
import { RequestFailed } from './problem';

/** The sender of a live video follows the discussions of several classes. */
const ADDRESSES_MAX = 32;

const lastAnswers = new Map<string, { tag: string; body: string }>();

/** Pass this as `fetch` to a GET that the page repeats. */
export async function revalidating(prepared: Request): Promise<Response> {
  const last = lastAnswers.get(prepared.url);
  if (last) prepared.headers.set('if-none-match', last.tag);
  try {
    const response = await request(prepared, { signal: prepared.signal });
    const tag = response.headers.get('etag');
    if (!last && lastAnswers.size >= ADDRESSES_MAX) lastAnswers.clear();
    if (!tag) return response;
    const body = await response.text();
    lastAnswers.set(prepared.url, { tag, body });
    return new Response(body);
  } catch (error) {
    if (last && error instanceof RequestFailed && error.problem.status === 304) return new Response(last.body);
    throw error;
  }
}
