/** Resumable uploads by the tus protocol. An upload has the id of the video that it becomes. */

import { Upload, type DetailedError } from 'tus-js-client';
import { request, UPLOAD_PROTOCOL, UPLOADS, uploadUrl } from '../../api/client';
import { explain, noAnswer, parseProblem, RequestFailed, type Explanation } from '../../api/problem';
import type { Visibility } from '../../api/video';
import { formatBytes } from '../../utilities/format';
import { launchHeaders } from '../../utilities/routing/launch';
import { connection } from '../../api/offline/connection.svelte';
import { m } from '../../paraglide/messages';
import { blamesProxy, ChunkSize, isProxyLimit } from './chunk-size';
import { mayBeVideo } from './dropped-files';

/** Small enough that a proxy that buffers whole requests does no harm, large enough that the pauses between do not count. */
const CHUNK_BYTES = 32 * 1024 * 1024;

/** Tries again for a day. After that, the server has deleted the upload. */
const RETRY_DELAYS_MS = [0, 1_000, 2_000, 4_000, 8_000, 15_000, ...Array.from({ length: 2_880 }, () => 30_000)];

/** The server learns these before the first byte, so that nobody finds a private video in the meantime. */
export interface FirstDetails {
  title: string;
  visibility?: Visibility;
  collection?: string;
  /** With `false`, the video waits until somebody publishes it. */
  released?: string;
  /** The name of somebody who hands a video in. */
  from?: string;
  /** The id of the video whose file this one replaces. */
  replaces?: string;
  /** With `true`, attendance no longer counts the earlier files. */
  watch_again?: string;
}

/** Further headers of each request, such as the token of a hand-in link. */
type Credentials = Record<string, string>;

interface NewUpload {
  id: string;
  /** The server deletes the upload if it receives nothing for this long. */
  unused_max_ms: number;
}

/** Creates an empty upload. The file is sent later. */
export async function createUpload(file: File, details: FirstDetails, credentials: Credentials = {}): Promise<NewUpload> {
  const metadata = encodeMetadata({ filename: file.name, filetype: file.type, ...details });
  const headers = { ...UPLOAD_PROTOCOL, ...credentials, 'upload-length': String(file.size), 'upload-metadata': metadata };
  const { headers: answer } = await request(UPLOADS, { method: 'POST', headers });
  const time_ms = (name: string): number => Date.parse(answer.get(name) ?? '');
  return { id: answer.get('location')?.split('/').pop() ?? '', unused_max_ms: time_ms('upload-expires') - time_ms('date') };
}

/** The number of bytes that the server has. */
export async function findOffset(id: string, credentials: Credentials = {}): Promise<number> {
  const { headers } = await request(uploadUrl(id), { method: 'HEAD', headers: { ...UPLOAD_PROTOCOL, ...credentials } });
  return Number(headers.get('upload-offset') ?? 0);
}

export interface TransferEvents {
  onSent(bytes: number): void;
  /** A request failed, and another one will follow. */
  onSetback(error: RequestFailed): void;
  /** The upload continues in smaller requests because of a proxy. */
  onProxyLimit?(): void;
  onDone(): void;
  onError(error: RequestFailed): void;
}

export interface Transfer {
  pause(): void;
  /** Does not wait for the next retry. */
  retryNow(): void;
}

/** Sends the bytes that the server does not have yet. */
export function sendFile(id: string, file: File, events: TransferEvents, credentials: Credentials = {}): Transfer {
  const size = new ChunkSize(CHUNK_BYTES);
  const upload: Upload = new Upload(file, {
    uploadUrl: new URL(uploadUrl(id), location.href).href,
    headers: { ...launchHeaders(), ...credentials },
    chunkSize: size.bytes,
    retryDelays: RETRY_DELAYS_MS,
    storeFingerprintForResuming: false,
    onProgress: (bytes) => events.onSent(Math.min(file.size, bytes)),
    onChunkComplete: () => size.noteArrival(),
    onShouldRetry: (error) => {
      const refusal = refusalOf(error);
      // `onError` then continues at once, without the pause of a retry.
      if (error.originalRequest.getMethod() === 'PATCH' && size.shrinkAfter(refusal, Math.min(size.bytes, file.size))) return false;
      const isWorthIt = isWorthRetrying(refusal.problem.status);
      if (refusal.problem.status === 0) void connection.check();
      if (isWorthIt) events.onSetback(refusal);
      return isWorthIt;
    },
    onSuccess: () => events.onDone(),
    onError: (error) => {
      if (size.bytes === upload.options.chunkSize) return events.onError(refusalOf(error));
      if (blamesProxy(refusalOf(error))) events.onProxyLimit?.();
      upload.options.chunkSize = size.bytes;
      upload.start();
    },
  });
  upload.start();
  const pause = (): void => void upload.abort();
  return {
    pause,
    retryNow: () => {
      pause();
      upload.start();
    },
  };
}

/** `Upload-Metadata`: names and base64 values. Empty values are left out. */
export function encodeMetadata(pairs: Record<string, string>): string {
  const encode = (text: string): string => btoa(String.fromCharCode(...new TextEncoder().encode(text)));
  const filled = Object.entries(pairs).filter(([, value]) => value !== '');
  return filled.map(([name, value]) => `${name} ${encode(value)}`).join(',');
}

/** No answer, a request that a proxy has cut, a server that cannot answer now, or an offset that another request moved. Other errors are final. */
export function isWorthRetrying(status: number | null): boolean {
  return status !== null && ([0, 200, 408, 409, 429, 499].includes(status) || (status >= 500 && status !== 507));
}

export function refusalOf(error: Error | DetailedError): RequestFailed {
  const response = 'originalResponse' in error ? error.originalResponse : null;
  if (!response) return noAnswer();
  const type = response.getHeader('content-type') ?? null;
  return new RequestFailed(parseProblem(response.getStatus(), type, response.getBody()));
}

/** Explains why an upload waits before it tries again by itself. */
export function explainSetback(error: RequestFailed): string {
  if (error.problem.status === 0) return m.upload_offline();
  return inOneLine({ ...explain(error), todo: m.upload_tries_again() });
}

/** Joins the parts of an explanation. Titles and some of the server's reasons have no full stop. */
export function inOneLine({ what, why, todo }: Explanation): string {
  return [`${what}.`, why?.replace(/[^.!?]$/, '$&.'), todo].filter(Boolean).join(' ');
}

/** Why a file was not uploaded, and what helps. `free_bytes` is the person's own space, or null without a limit. */
export function explainUpload(error: unknown, file: { name: string; size_bytes: number }, free_bytes: number | null): Explanation {
  const explanation = explain(error);
  const status = error instanceof RequestFailed ? error.problem.status : null;
  if (file.size_bytes === 0) return { ...explanation, what: m.upload_empty_file(), why: null, todo: m.upload_empty_file_hint() };
  if (status === 404 || status === 410) return { ...explanation, what: m.upload_gone(), why: null, todo: m.upload_gone_hint() };
  if (isProxyLimit(error)) return { ...explanation, what: m.upload_proxy_limit(), why: null, todo: m.upload_proxy_limit_hint() };
  if (status === 415 || status === 422) {
    // The server's reason helps with damaged videos.
    if (mayBeVideo(file.name)) return { ...explanation, what: m.upload_unusable(), why: explanation.why ?? translateFault(error) };
    const isSlides = /\.(pptx?|key|odp)$/i.test(file.name);
    return { ...explanation, what: m.upload_not_a_video(), why: null, todo: isSlides ? m.upload_slides_hint() : m.upload_not_a_video_hint() };
  }
  if (status === 507 && free_bytes !== null && file.size_bytes > free_bytes) {
    const why = m.upload_quota_why({ free: formatBytes(free_bytes), size: formatBytes(file.size_bytes) });
    return { ...explanation, what: m.upload_quota(), why, todo: m.upload_quota_hint() };
  }
  return explanation;
}

/** All faults of a file have the same code, so only the English text tells the usual ones apart. */
function translateFault(error: unknown): string {
  const detail = error instanceof RequestFailed ? error.message : '';
  if (detail.includes('damaged or incomplete')) return m.upload_damaged();
  return detail.includes('not a video') ? m.upload_not_a_video() : m.errors_video_file();
}
