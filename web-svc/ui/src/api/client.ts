/** Typed requests to web-svc on the same origin. */

import { launch, launchHeaders } from '../utilities/routing/launch';
import { takeEarlyResponse } from './early-answer';
import { whileBusy } from './overload';
import { noAnswer, parseProblem, RequestFailed } from './problem';
import type { components, paths } from './schema';
import { generationOf, textsOf, type Caption, type TextKind, type Video, type VideoPage, type VideoPatch } from './video';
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
    const response = await request(VIDEOS + suffix, { signal });
    return (await response.json()) as VideoPage;
  } catch (error) {
    // Until a cluster has accounts, it lists unlisted and private videos only for operators with its secret.
    const isRefused = error instanceof RequestFailed && error.problem.status === 401;
    if (query.all && isRefused) return listVideos({ ...query, all: false }, signal);
    // During an upgrade, an older web service may answer, which does not know this order.
    const isUnknown = error instanceof RequestFailed && error.problem.status === 400;
    if (query.sort === 'published' && !query.channel && !query.followed && isUnknown) return listVideos({ ...query, sort: undefined }, signal);
    throw error;
  }
}

/** A video with the entity tag of its state. */
export interface TaggedVideo {
  video: Video;
  tag: string | null;
}

/** `collection` is the one through which the person came. */
export async function getVideo(id: string, signal?: AbortSignal, collection?: string): Promise<TaggedVideo> {
  const suffix = collection ? `?${new URLSearchParams({ collection })}` : '';
  return tagged(await request(videoUrl(id) + suffix, { signal }));
}

/** Changes the state that the tag stands for; fails with status 412 where there is another one by now. */
export async function changeVideo(id: string, changes: VideoPatch, tag: string | null, generation?: number): Promise<TaggedVideo> {
  const headers: Record<string, string> = { 'content-type': 'application/json' };
  if (tag) headers['if-match'] = tag;
  const changed = await tagged(await request(forVersion(videoUrl(id), generation), { method: 'PATCH', headers, body: JSON.stringify(changes) }));
  announce(changed.video);
  return changed;
}

const changeListeners: ((video: Video) => void)[] = [];

/** Calls `listener` with every video that this page has changed. */
export function whenVideoChanges(listener: (video: Video) => void): void {
  changeListeners.push(listener);
}

/** Tells the listeners of `whenVideoChanges` about a change. */
export function announce(video: Video): void {
  for (const listener of changeListeners) listener(video);
}

async function tagged(response: Response): Promise<TaggedVideo> {
  const video = (await response.json()) as Video;
  // A proxy that compresses changes the header, but an older web service sends nothing else.
  return { video, tag: video.etag ?? response.headers.get('etag') };
}

/** The server waits five minutes for a picture, and needs up to 45 seconds for it. */
const PICTURE_TIMEOUT_MS = 345_000;

/** A picture, or the time of a frame of the video. */
export type PosterChoice = Blob | components['schemas']['PosterTime'];

/** Chooses the picture that people see before they play the video. Null stands for the automatic one. */
export async function choosePoster(id: string, choice: PosterChoice | null, generation?: number): Promise<Video> {
  const url = forVersion(`${videoUrl(id)}/poster`, generation);
  const isPicture = choice instanceof Blob;
  const headers = { 'content-type': isPicture ? choice.type : 'application/json' };
  const body = isPicture ? choice : JSON.stringify(choice);
  const response = await request(url, choice ? { method: 'PUT', headers, body } : { method: 'DELETE' }, PICTURE_TIMEOUT_MS);
  const video = (await response.json()) as Video;
  announce(video);
  return video;
}

/** Moves a video to the trash, where it stays for 30 days. */
export async function deleteVideo(id: string): Promise<void> {
  await request(videoUrl(id), { method: 'DELETE' });
}

export async function deleteVideoForGood(id: string): Promise<void> {
  await request(`${videoUrl(id)}?now=true`, { method: 'DELETE' });
}

/** Takes a video out of the trash. */
export async function restoreVideo(id: string): Promise<void> {
  await request(videoUrl(id, 'restore'), { method: 'POST' });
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
  const { video } = await getVideo(id);
  await (video.state === 'uploading' ? deleteUpload(id) : deleteVideo(id));
}

export interface NewCaption {
  /** The default is `captions`. Descriptions have neither a label nor a kind. */
  of?: TextKind;
  language: string;
  label?: string | null;
  kind?: Caption['kind'];
  file: Blob;
  /** The version of the video whose times the file has. */
  generation?: number;
}

/**
 * Adds captions. The answer has warnings about everything that was left out or guessed. With `etag`, it replaces only that
 * version, and otherwise fails with status 412.
 */
export async function putCaption(id: string, caption: NewCaption, etag?: string): Promise<Caption> {
  const { of = 'captions', language, kind = 'subtitles', label } = caption;
  const params = new URLSearchParams({ kind });
  if (label) params.set('label', label);
  const url = captionUrl(id, language, of) + (of === 'captions' ? `?${params}` : '');
  const response = await request(forVersion(url, caption.generation), { method: 'PUT', headers: ifMatch(etag), body: caption.file });
  return (await response.json()) as Caption;
}

/** The captions of one language at one moment. */
export interface CaptionVersion {
  video: Video;
  /** Undefined if they do not exist, or no longer. */
  caption: Caption | undefined;
  /** The WebVTT file. It is never older than `caption.etag`. */
  file: string;
  /** The version of the video whose times the file has. */
  generation: number | undefined;
}

export async function getCaptionVersion(id: string, language: string, of: TextKind = 'captions'): Promise<CaptionVersion> {
  const { video } = await getVideo(id);
  const caption = textsOf(video, of).find((one) => one.language === language);
  return { video, caption, generation: generationOf(video), file: caption ? await (await request(caption.url, {})).text() : '' };
}

export async function deleteCaption(id: string, language: string, etag?: string, of: TextKind = 'captions'): Promise<void> {
  await request(captionUrl(id, language, of), { method: 'DELETE', headers: ifMatch(etag) });
}

/** During an upgrade, an older web service may answer, which sends no tags for captions. */
function ifMatch(etag: string | undefined): Record<string, string> {
  return etag ? { 'if-match': etag } : {};
}

function captionUrl(id: string, language: string, of: TextKind): string {
  return `${videoUrl(id)}/${of}/${encodeURIComponent(language)}`;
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
