/** Calls of web-svc whose paths, parameters, bodies and responses get their types from its OpenAPI document. */

import createClient from 'openapi-fetch';
import { request } from './client';
import { RequestFailed } from './problem';
import type { paths } from './schema';

/** Every call has the time limit of `request`, and throws a `RequestFailed` if it fails. So a result never has an `error`. */
export const api = createClient<paths>({ fetch: (prepared) => request(prepared, { signal: prepared.signal }) });

/** The time limit for calls that change thousands of records, or that a whole class sends at once. */
export const PATIENCE_MS = 600_000;

/** Pass this as `fetch` to give a call the longer time limit. */
export const patiently = (prepared: Request): Promise<Response> => request(prepared, {}, PATIENCE_MS);

/** The server's `Retry-After`. */
const BUSY_PAUSE_MS = 2_000;
/** An attempt waits up to ten seconds at the server. */
const BUSY_ATTEMPTS_MAX = 20;

/** Pass this as `fetch` to repeat a call while too many people ask at once. */
export async function whileBusy(prepared: Request): Promise<Response> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await request(prepared.clone(), { signal: prepared.signal });
    } catch (error) {
      const isBusy = error instanceof RequestFailed && error.problem.busy;
      if (!isBusy || attempt === BUSY_ATTEMPTS_MAX) throw error;
    }
    // The random part keeps a class from returning at the same moment.
    await new Promise((resolve) => setTimeout(resolve, BUSY_PAUSE_MS * (1 + Math.random())));
  }
}

/** Returns the body of the response to a call of `api`. */
export async function bodyOf<T>(call: Promise<{ data?: T; response: Response }>): Promise<T> {
  const { data, response } = await call;
  if (data === undefined) throw new Error(`The response from ${response.url} is empty.`);
  return data;
}
