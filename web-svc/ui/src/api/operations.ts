/** Calls of web-svc whose paths, parameters, bodies and responses get their types from its OpenAPI document. */

import createClient from 'openapi-fetch';
import { request } from './client';
import { learnFrom } from './known-records';
import type { paths } from './schema';

/** Every call has the time limit of `request`, and throws a `RequestFailed` if it fails. So a result never has an `error`. */
export const api = createClient<paths>({ fetch: (prepared) => request(prepared, { signal: prepared.signal }) });

/** The time limit for calls that change thousands of records, or that a whole class sends at once. */
export const PATIENCE_MS = 600_000;

/** Pass this as `fetch` to give a call the longer time limit. */
export const patiently = (prepared: Request): Promise<Response> => request(prepared, {}, PATIENCE_MS);

/** Returns the body of the response to a call of `api`. */
export async function bodyOf<T>(call: Promise<{ data?: T; response: Response }>): Promise<T> {
  const began_ms = performance.now();
  const { data, response } = await call;
  if (data === undefined) throw new Error(`The response from ${response.url} is empty.`);
  learnFrom(data, began_ms);
  return data;
}
