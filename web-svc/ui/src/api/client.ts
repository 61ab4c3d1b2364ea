/** Typed requests to web-svc on the same origin. */

import { launch, launchHeaders } from '../utilities/routing/launch';
import { takeEarlyResponse } from './early-answer';
import { knownVideos, learnFrom } from './known-records';
import { whileBusy } from './overload';
import { noAnswer, parseProblem, RequestFailed, statusOf } from './problem';
import type { paths } from './schema';
import type { Video, VideoPage, VideoPatch } from './video';
import { connection } from './offline/connection.svelte';

/** Metadata requests are small: one that takes longer than this counts as unanswered. */
const TIMEOUT_MS = 20_000;
/** A proxy sends these while it cannot reach the server. */
const GATEWAY_STATUSES = [502, 504];

export type VideoQuery = NonNullable<paths['/api/v1/videos']['get']['parameters']['query']>;

export const VIDEOS = '/api/v1/videos';

export function videoUrl(id: string, action?: 'events' | 'retry' | 'restore'): string {
  const url = `${VIDEOS}/${encodeURIComponent(id)}`;
  return action ? `${url}/${action}` : url;
}

/** Names the version of the video that the times of a request mean. The server converts them. */
export function forVersion(url: string, generation: number | undefined): string {
  return generation ? `${url}${url.includes('?') ? '&' : '?'}generation=${generation}` : url;
}

export async function listVideos(query: VideoQuery, signal?: AbortSignal): Promise<VideoPage> {
  const params = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) if (value) params.set(name, String(value));
  const suffix = params.size > 0 ? `?${params}` : '';
  try {
    return await read<VideoPage>(VIDEOS + suffix, signal);
  } catch (error) {
    // Until a cluster has accounts, it lists unlisted and private videos only for operators with its secret.
    const isRefused = error instanceof RequestFailed && error.problem.status === 401;
    if (query.all && isRefused) return listVideos({ ...query, all: false }, signal);
    throw error;
  }
}

/** `collection` is the one through which the person came. */
export function getVideo(id: string, signal?: AbortSignal, collection?: string): Promise<Video> {
  return read(videoUrl(id) + (collection ? `?${new URLSearchParams({ collection })}` : ''), signal);
}

async function read<T>(url: string, signal?: AbortSignal): Promise<T> {
  const began_ms = performance.now();
  const answer = (await (await request(url, { signal })).json()) as T;
  learnFrom(answer, began_ms);
  return answer;
}

/** Lets the views show the present state of a video, or its end. */
export async function reloadVideo(id: string): Promise<void> {
  try {
    await getVideo(id);
  } catch (error) {
    if (statusOf(error) === 404) announceDeletion(id);
  }
}

function announceDeletion(id: string): void {
  const video = knownVideos.get(id);
  if (video && !video.deleted_at) knownVideos.announce({ ...video, etag: undefined, deleted_at: new Date().toISOString() });
}

/** Sends a change whose answer is the video. It fails with status 412 unless the server still has the page's copy, or else `tag`. */
export function alterVideo(id: string, send: (headers: Record<string, string>) => Promise<Video>, tag?: string | null): Promise<Video> {
  const alter = async (): Promise<Video> => {
    const video = await send(ifMatch(tag ?? knownVideos.get(id)?.etag));
    knownVideos.announce(video);
    return video;
  };
  return knownVideos.change([id], alter, reloadVideo);
}

export async function sendForVideo(url: string, init: RequestInit, timeout_ms?: number): Promise<Video> {
  return (await (await request(url, init, timeout_ms)).json()) as Video;
}

/** A form names the `tag` with which it began. */
export function changeVideo(id: string, changes: VideoPatch, tag?: string | null, generation?: number): Promise<Video> {
  const [url, body] = [forVersion(videoUrl(id), generation), JSON.stringify(changes)];
  return alterVideo(id, (headers) => sendForVideo(url, { method: 'PATCH', headers: { ...headers, 'content-type': 'application/json' }, body }), tag);
}

/** Moves a video to the trash, where it stays for 30 days. */
export function deleteVideo(id: string): Promise<void> {
  const send = async (): Promise<void> => {
    await request(videoUrl(id), { method: 'DELETE', headers: ifMatch(knownVideos.get(id)?.etag) });
    announceDeletion(id);
  };
  return knownVideos.change([id], send, reloadVideo);
}

/** Takes a video out of the trash. */
export async function restoreVideo(id: string): Promise<void> {
  // The page may know it only from before its deletion.
  const tag = knownVideos.get(id)?.deleted_at ? undefined : '*';
  await alterVideo(id, (headers) => sendForVideo(videoUrl(id, 'restore'), { method: 'POST', headers }), tag);
}

export async function retryVideo(id: string): Promise<void> {
  await request(videoUrl(id, 'retry'), { method: 'POST' }, 600_000); // The server may have to read the whole file.
}

export const UPLOADS = '/api/v1/uploads';
export const UPLOAD_PROTOCOL = { 'tus-resumable': '1.0.0' };

export function uploadUrl(id: string): string {
  return `${UPLOADS}/${encodeURIComponent(id)}`;
}

/** Deletes an upload, or the video that it has become. Works while the page is being closed. */
export async function deleteUpload(id: string, headers: Record<string, string> = {}): Promise<void> {
  await request(uploadUrl(id), { method: 'DELETE', headers: { ...UPLOAD_PROTOCOL, ...headers }, keepalive: true });
}

/** Cancels an upload. If it has become a video meanwhile, the video goes to the trash. */
export async function cancelUpload(id: string): Promise<void> {
  const video = await getVideo(id);
  await (video.state === 'uploading' ? deleteUpload(id) : deleteVideo(id));
}

export function ifMatch(etag: string | null | undefined): Record<string, string> {
  return etag ? { 'if-match': etag } : {};
}

/** True when the request ended because its caller gave up, which is no error to show. */
export function isAborted(error: unknown): boolean {
  return error instanceof DOMException && error.name === 'AbortError';
}

let onSignedOut = (): void => undefined;

/** Calls `listener` when the server refuses a request because nobody is signed in. */
export function whenSignedOut(listener: () => void): void {
  onSignedOut = listener;
}

/** Without `omit`, the browser could answer with the session that index.html has preloaded for the cookie. */
function launchCredentials(url: string | Request, init: RequestInit): RequestInit {
  if (!launch.token) return {};
  const given = new Headers(init.headers ?? (typeof url === 'string' ? {} : url.headers));
  return { headers: { ...launchHeaders(), ...Object.fromEntries(given) }, credentials: 'omit' };
}

/** Sends a request; an answer that is no success becomes a `RequestFailed`. */
export function request(url: string | Request, init: RequestInit, timeout_ms = TIMEOUT_MS): Promise<Response> {
  return whileBusy(() => requestOnce(typeof url === 'string' ? url : url.clone(), init, timeout_ms));
}

async function requestOnce(url: string | Request, init: RequestInit, timeout_ms: number): Promise<Response> {
  // AbortSignal.any does the same, but many people have browsers from before 2024.
  const stop = new AbortController();
  for (const signal of [init.signal, AbortSignal.timeout(timeout_ms)]) {
    if (signal?.aborted) stop.abort(signal.reason);
    signal?.addEventListener('abort', () => stop.abort(signal.reason));
  }
  let response: Response;
  try {
    const early = takeEarlyResponse(url);
    response = (early && (await early)) ?? await fetch(url, { ...init, ...launchCredentials(url, init), signal: stop.signal });
  } catch (error) {
    if (isAborted(error)) throw error;
    void connection.check();
    throw noAnswer();
  }
  explainBrokenBody(response);
  if (GATEWAY_STATUSES.includes(response.status)) void connection.check();
  if (response.status === 401) onSignedOut();
  if (response.ok) return response;
  const body = await response.text();
  throw new RequestFailed(parseProblem(response.status, response.headers.get('content-type'), body));
}

/** Browsers report a body that breaks off as a `TypeError`, which would look like a defect of this page. */
function explainBrokenBody(response: Response): void {
  const fail = (error: unknown): never => {
    throw error instanceof TypeError || (error instanceof DOMException && error.name === 'TimeoutError') ? noAnswer() : error;
  };
  for (const method of ['json', 'text', 'blob', 'arrayBuffer'] as const) {
    const read: () => Promise<unknown> = response[method].bind(response);
    Object.assign(response, { [method]: () => read().catch(fail) });
  }
}
