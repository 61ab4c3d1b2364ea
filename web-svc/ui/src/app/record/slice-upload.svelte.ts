/** Sends a recording as the numbered slices of a broadcast. The owner calls `tick`, because hidden tabs slow timers down. */

import { beginBroadcast, endBroadcast, putSlice, SLICE_BYTES_MAX } from '../../api/library/broadcasts';
import { deleteVideo } from '../../api/client';
import { RequestFailed } from '../../api/problem';
import type { Visibility } from '../../api/video';
import { hasStatus, type UploadEvents } from './live-upload.svelte';
import { Pieces } from './pieces';
import { isWorthRetrying } from '../../video/file-sender/upload-request';

/** The server accepts about three slices per second. */
const APART_MS = 350;
const RETRY_MS = 1_000;
/** A request counts as unanswered after this time, plus the time of its bytes on a slow connection. */
const TIMEOUT_MS = 5_000;
const SLOW_BYTES_PER_MS = 50;
/** The server ends a broadcast after a minute without a slice, so a slow connection must not spend that long on one. */
const MERGED_BYTES_MAX = SLICE_BYTES_MAX / 4;

export interface BroadcastSetup {
  /** A stream decides the title and the audience. */
  stream?: string;
  /** Without it, the stream decides, or they are off. */
  live_captions?: boolean;
}

export class SliceUpload {
  id: string | null = $state(null);
  /** A broadcast never continues as another video. */
  readonly earlierIds: string[] = [];
  recorded_bytes: number = $state(0);
  sent_bytes: number = $state(0);
  /** The failure of the last request, while the upload tries again by itself. */
  setback: RequestFailed | null = $state.raw(null);

  readonly #events: UploadEvents;
  readonly #setup: BroadcastSetup;
  readonly #pieces: Pieces;
  #goal: 'grow' | 'finish' | 'discard' | 'none' = 'grow';
  #number = 0;
  /** The slice that has been tried. The server may have stored it, so it never changes. */
  #slice: ArrayBuffer | null = null;
  #isRunning = false;
  #next_ms = 0;

  constructor(events: UploadEvents, setup: BroadcastSetup) {
    this.#events = events;
    this.#setup = setup;
    this.#pieces = new Pieces(() => {
      this.recorded_bytes = this.#pieces.len_bytes;
      events.onUnreadable();
      this.finish();
    });
  }

  /** Gives the video its address. */
  async create(): Promise<void> {
    const metadata = this.#events.metadata();
    const details = { title: metadata.title, visibility: metadata.visibility as Visibility, collection: metadata.collection || undefined };
    const { stream, live_captions } = this.#setup;
    this.id = (await beginBroadcast(stream ? { stream, live_captions } : { ...details, live_captions })).id;
    this.#events.onCreated(this.id, metadata);
  }

  add(piece: Blob): void {
    this.#pieces.add(piece);
    this.recorded_bytes = this.#pieces.len_bytes;
    this.tick();
  }

  /** The file of a long broadcast lacks a part that the server has. */
  file(): Promise<Blob> {
    return this.#pieces.file();
  }

  /** Call it after the last piece. */
  finish(): void {
    if (this.#goal === 'grow') this.#goal = 'finish';
    this.tick();
  }

  /** Removes a broadcast that could not begin. */
  discard(): void {
    this.#goal = 'discard';
    this.tick();
  }

  /** The tab is closing. If this request does not arrive, the server ends the broadcast after a minute. */
  leave(): void {
    if (this.id && this.#goal !== 'none') void endBroadcast(this.id).catch(() => undefined);
  }

  /** Sends the next request if one is due. */
  tick(): void {
    const hasWork = this.#goal === 'grow' ? this.sent_bytes < this.recorded_bytes : this.#goal !== 'none';
    if (this.id && hasWork && !this.#isRunning && performance.now() >= this.#next_ms) void this.#run(this.id);
  }

  async #run(id: string): Promise<void> {
    this.#isRunning = true;
    this.#next_ms = performance.now() + APART_MS;
    try {
      await (this.#goal !== 'discard' && this.sent_bytes < this.recorded_bytes ? this.#send(id) : this.#end(id));
      this.setback = null;
    } catch (error) {
      this.#fail(error, id);
    }
    this.#isRunning = false;
    this.tick();
  }

  async #send(id: string): Promise<void> {
    const slice = this.#slice ?? (await this.#pieces.read(this.sent_bytes, MERGED_BYTES_MAX));
    // The next piece is unreadable, so the recording has ended before it.
    if (slice.byteLength === 0) return;
    this.#slice = slice;
    await putSlice(id, this.#number, slice, TIMEOUT_MS + Math.ceil(slice.byteLength / SLOW_BYTES_PER_MS));
    this.#slice = null;
    this.#number += 1;
    this.sent_bytes += slice.byteLength;
    await this.#pieces.confirm(this.sent_bytes);
  }

  async #end(id: string): Promise<void> {
    await endBroadcast(id).catch((error: unknown) => {
      // It has ended already, but everything has arrived.
      if (!hasStatus(error, [409])) throw error;
    });
    const isDiscarded = this.#goal === 'discard';
    if (isDiscarded) await deleteVideo(id).catch(() => undefined);
    this.#goal = 'none';
    if (isDiscarded) this.#events.onDiscarded();
    else this.#events.onDone(id);
  }

  #fail(error: unknown, id: string): void {
    this.setback = isPassing(error) ? error : null;
    this.#next_ms = performance.now() + RETRY_MS;
    if (this.setback) return;
    this.#goal = 'none';
    this.#events.onRefused(error, hasStatus(error, [404, 410]) ? null : id);
  }
}

/** People whose session has ended can sign in again. Status 409 says that the broadcast has ended. */
function isPassing(error: unknown): error is RequestFailed {
  if (!(error instanceof RequestFailed)) return false;
  const { status } = error.problem;
  return status === 401 || (status !== 409 && isWorthRetrying(status));
}
