/**
 * Sends a recording with tus while it grows. tus-js-client cannot do this job: it waits for full chunks, forgets the bytes that it has
 * sent, and relies on timers, which hidden tabs slow down. Here, the owner calls `tick`.
 */

import {
  cancelUpload,
  deleteUpload,
  deleteVideo,
  getVideo,
  request,
  UPLOAD_PROTOCOL,
  UPLOADS,
  uploadUrl,
  videoUrl,
} from '../../api/client';
import { noAnswer, RequestFailed } from '../../api/problem';
import { ChunkSize } from '../../video/file-sender/chunk-size';
import { encodeMetadata, isWorthRetrying } from '../../video/file-sender/upload-request';
import { Pieces } from './pieces';

/** The server ends a recording after five minutes of silence, so a pause sends empty chunks. */
const HEARTBEAT_MS = 10_000;
const RETRY_MS = 2_000;
/** Limits the requests that catch up after an outage. */
const CHUNK_BYTES_MAX = 4 * 1024 * 1024;
/** A request counts as unanswered after this time, plus the time of its bytes on a slow connection. */
const TIMEOUT_MS = 20_000;
const SLOW_BYTES_PER_MS = 50;

export interface UploadEvents {
  /** The pairs of `Upload-Metadata`. */
  metadata(): Record<string, string>;
  /** Runs before a new upload gets any bytes. If it rejects, the upload is not used. */
  check(id: string): Promise<void>;
  /** The video has its address. After a long outage, this happens again with another one. */
  onCreated(id: string, metadata: Record<string, string>): void;
  onDone(id: string): void;
  /** The server accepts no more bytes. `id` is the video with those that have arrived, if there is one. */
  onRefused(error: unknown, id: string | null): void;
  /** The browser has lost a piece. The upload finishes with those before it. */
  onUnreadable(): void;
  onDiscarded(): void;
}

export class LiveUpload {
  id: string | null = $state(null);
  /** Uploads with the beginning of this recording, which the server ended during long outages. */
  earlierIds: string[] = $state.raw([]);
  recorded_bytes: number = $state(0);
  sent_bytes: number = $state(0);
  /** The failure of the last request, while the upload tries again by itself. */
  setback: RequestFailed | null = $state.raw(null);

  readonly #pieces: Pieces;
  readonly #size = new ChunkSize(CHUNK_BYTES_MAX);
  /** The longest of the earlier uploads. It has the bytes that this tab has dropped. */
  #beginning = { id: '', len_bytes: 0 };
  readonly #events: UploadEvents;
  #goal: 'grow' | 'finish' | 'discard' | 'none' = 'grow';
  /** An error that ends the upload, unless the server has just ended the recording itself. */
  #refusal: unknown = null;
  #isOffsetKnown = true;
  #running: AbortController | null = null;
  #lastRequest_ms = 0;

  constructor(events: UploadEvents, kept_bytes_max?: number) {
    this.#events = events;
    this.#pieces = new Pieces(() => {
      this.recorded_bytes = this.#pieces.len_bytes;
      events.onUnreadable();
      this.finish();
    }, kept_bytes_max);
  }

  /** Gives the video its address. */
  async create(): Promise<void> {
    const metadata = this.#events.metadata();
    const headers = { ...UPLOAD_PROTOCOL, 'upload-defer-length': '1', 'upload-metadata': `recording,${encodeMetadata(metadata)}` };
    const answer = await request(UPLOADS, { method: 'POST', headers });
    const id = answer.headers.get('location')?.split('/').pop() ?? '';
    await this.#events.check(id);
    this.id = id;
    this.#lastRequest_ms = performance.now();
    this.#events.onCreated(this.id, metadata);
  }

  add(piece: Blob): void {
    this.#pieces.add(piece);
    this.recorded_bytes = this.#pieces.len_bytes;
    this.tick();
  }

  /** The file of a long recording lacks a part that the server has. */
  file(): Promise<Blob> {
    return this.#pieces.file();
  }

  /** Call it after the last piece. */
  finish(): void {
    if (this.#goal === 'grow') this.#goal = 'finish';
    this.tick();
  }

  /** Keeps trying, because the server would otherwise make a video of it. */
  discard(): void {
    this.#goal = 'discard';
    this.#running?.abort();
    this.tick();
  }

  /** The tab is closing. If this request does not arrive, the server finishes the recording later. */
  leave(): void {
    if (this.#goal === 'none') return;
    if (this.#goal === 'discard') for (const id of this.#ids) void deleteUpload(id).catch(() => undefined);
    // An unanswered request may have stored more than this page knows.
    else if (this.id && !this.#running && this.#isOffsetKnown) void this.#endAtOffset(this.id);
  }

  /** Sends the next request if one is due. */
  tick(): void {
    if (this.#running || this.#goal === 'none') return;
    const hasWork = this.#goal !== 'grow' || !this.id || !this.#isOffsetKnown || this.sent_bytes < this.recorded_bytes;
    const pause_ms = this.setback ? RETRY_MS : hasWork ? 0 : HEARTBEAT_MS;
    if (performance.now() - this.#lastRequest_ms >= pause_ms) void this.#run();
  }

  get #ids(): string[] {
    return this.id ? [this.id, ...this.earlierIds] : this.earlierIds;
  }

  async #run(): Promise<void> {
    const running = (this.#running = new AbortController());
    try {
      await this.#step(running.signal);
    } catch (error) {
      if (!running.signal.aborted) this.#fail(error);
    }
    this.#running = null;
    this.#lastRequest_ms = performance.now();
    this.tick();
  }

  async #step(signal: AbortSignal): Promise<void> {
    if (this.#goal === 'discard') return this.#delete();
    if (!this.id) return this.create();
    return this.#isOffsetKnown ? this.#append(this.id, signal) : this.#askOffset(this.id, signal);
  }

  async #append(id: string, signal: AbortSignal): Promise<void> {
    await this.#pieces.confirm(this.sent_bytes);
    const kept = await this.#pieces.read(this.sent_bytes, this.#size.bytes);
    const isDropped = kept.byteLength === 0 && this.sent_bytes < this.#beginning.len_bytes;
    const body = isDropped ? await this.#readBack(id, signal) : kept;
    const end = this.sent_bytes + body.byteLength;
    const isLast = this.#goal === 'finish' && end >= this.recorded_bytes;
    const headers = chunkHeaders(this.sent_bytes, isLast ? end : null);
    this.#isOffsetKnown = false;
    try {
      const answer = await request(uploadUrl(id), { method: 'PATCH', headers, body, signal }, timeoutMs(body.byteLength));
      // A proxy that has cut the request can answer with 200.
      if (answer.status !== 204) throw noAnswer();
    } catch (error) {
      if (!signal.aborted && this.#size.shrinkAfter(error, body.byteLength)) return;
      if (signal.aborted || isPassing(error)) throw error;
      this.#refusal = error;
      return;
    }
    this.#size.noteArrival();
    this.#isOffsetKnown = true;
    this.sent_bytes = end;
    this.setback = null;
    if (isLast) await this.#done(id);
  }

  /** Downloads the next chunk for the upload `id` from the video with the beginning. */
  async #readBack(id: string, signal: AbortSignal): Promise<ArrayBuffer> {
    // Without a session, the video seems to be gone. Only the upload answers 401.
    await request(uploadUrl(id), { method: 'HEAD', headers: UPLOAD_PROTOCOL, signal });
    const { id: source, len_bytes } = this.#beginning;
    const headers = { range: `bytes=${this.sent_bytes}-${Math.min(len_bytes, this.sent_bytes + this.#size.bytes) - 1}` };
    const answer = await request(`${videoUrl(source)}/download`, { headers, signal, cache: 'no-store' }, timeoutMs(CHUNK_BYTES_MAX));
    // An unanswered request may have stored one more chunk. Any other size means that the file was replaced.
    const extra_bytes = Number(answer.headers.get('content-range')?.split('/').pop()) - len_bytes;
    if (!(extra_bytes >= 0 && extra_bytes <= CHUNK_BYTES_MAX)) throw new RequestFailed({ type: 'about:blank', title: '', status: 410 });
    return answer.arrayBuffer().catch(() => Promise.reject(noAnswer()));
  }

  async #askOffset(id: string, signal: AbortSignal): Promise<void> {
    const answer = await request(uploadUrl(id), { method: 'HEAD', headers: UPLOAD_PROTOCOL, signal }).catch(async (error: unknown) => {
      // The server removes a recording of which nothing has arrived, and forgets a finished upload after an hour.
      const wasEmpty = this.sent_bytes === 0 && this.setback !== null && !this.#refusal;
      if (isGone(error) && (wasEmpty || (await hasBecomeVideo(id)))) return null;
      throw error;
    });
    if (answer) this.sent_bytes = Number(answer.headers.get('upload-offset'));
    const isEnded = !answer || answer.headers.get('upload-length') === String(this.sent_bytes);
    this.#isOffsetKnown = true;
    if (isEnded && this.#goal === 'finish' && this.sent_bytes >= this.recorded_bytes) return this.#done(id);
    if (isEnded) return this.#beginAgain(id);
    if (!this.#refusal) return;
    const hasVideo = this.sent_bytes > 0 && (await this.#endAtOffset(id));
    if (!signal.aborted) this.#refuse(this.#refusal, hasVideo ? id : null);
  }

  /** The server has ended the upload. Later bytes cannot play without the beginning, so all of them go into a new video. */
  #beginAgain(id: string): void {
    if (this.sent_bytes > this.#beginning.len_bytes) this.#beginning = { id, len_bytes: this.sent_bytes };
    this.earlierIds = [...this.earlierIds, id];
    this.id = this.#refusal = this.setback = null;
    this.sent_bytes = 0;
  }

  /** Returns false if the bytes that have arrived do not become a video. */
  async #endAtOffset(id: string): Promise<boolean> {
    const headers = chunkHeaders(this.sent_bytes, this.sent_bytes);
    return request(uploadUrl(id), { method: 'PATCH', headers, keepalive: true }).then(
      () => true,
      (error: unknown) => !isGone(error) && !hasStatus(error, [422]),
    );
  }

  async #delete(): Promise<void> {
    this.#refusal = null;
    for (const id of this.#ids) {
      // Without a session, a private video seems to be gone. Only the upload answers 401.
      if (!(await wasThere(deleteUpload(id)))) await wasThere(cancelUpload(id));
    }
    this.#goal = 'none';
    this.setback = null;
    this.#events.onDiscarded();
  }

  #fail(error: unknown): void {
    if (isPassing(error)) this.setback = error;
    else this.#refuse(this.#refusal ?? error, null);
  }

  async #done(id: string): Promise<void> {
    // The beginnings go to the trash, because a later choice of the audience and later cuts do not reach them.
    await Promise.allSettled(this.earlierIds.map(deleteVideo));
    if (this.#goal === 'discard') return;
    this.#goal = 'none';
    this.setback = null;
    this.#events.onDone(id);
  }

  #refuse(error: unknown, id: string | null): void {
    this.#goal = 'none';
    this.setback = null;
    this.#events.onRefused(error, id);
  }
}

function timeoutMs(len_bytes: number): number {
  return TIMEOUT_MS + Math.ceil(len_bytes / SLOW_BYTES_PER_MS);
}

function chunkHeaders(offset: number, len_bytes: number | null): Record<string, string> {
  const headers = { ...UPLOAD_PROTOCOL, 'content-type': 'application/offset+octet-stream', 'upload-offset': String(offset) };
  return len_bytes === null ? headers : { ...headers, 'upload-length': String(len_bytes) };
}

async function hasBecomeVideo(id: string): Promise<boolean> {
  try {
    const video = await getVideo(id);
    return video.state !== 'uploading' && !video.deleted_at;
  } catch (error) {
    if (isGone(error)) return false;
    throw error;
  }
}

/** Returns false if the subject of a deletion was already gone. */
async function wasThere(deletion: Promise<void>): Promise<boolean> {
  try {
    await deletion;
    return true;
  } catch (error) {
    if (isGone(error)) return false;
    throw error;
  }
}

/** People whose session has ended can sign in again while the recording goes on. */
function isPassing(error: unknown): error is RequestFailed {
  return error instanceof RequestFailed && (error.problem.status === 401 || isWorthRetrying(error.problem.status));
}

function isGone(error: unknown): boolean {
  return hasStatus(error, [404, 410]);
}

export function hasStatus(error: unknown, statuses: number[]): boolean {
  return error instanceof RequestFailed && statuses.includes(error.problem.status);
}
