/** One file on its way to the server, and then the video that it has become. */

import { deleteUpload, getVideo, retryVideo, type NewCaption } from '../../api/client';
import { followVideo } from '../../api/live';
import { explain, RequestFailed, type Explanation } from '../../api/problem';
import { isActive, titleFromFileName, type Video } from '../../api/video';
import { session } from '../../api/session.svelte';
import { findDuplicate, sendCaptions } from './after-upload';
import { frameOf } from './file-frame';
import { addSample, rateOf, type Sample } from '../../video/transfer/transfer';
import { forgetUpload, hashStart, isSameFile, rememberUpload, type UnfinishedUpload } from '../../video/transfer/unfinished-uploads';
import { createUpload, explainUpload, isWorthRetrying, sendFile, type Transfer } from '../../video/transfer/upload-request';
import { VideoDraft } from './video-draft.svelte';

/** `stopped` has an error. `interrupted` needs the file again. */
export type UploadStage = 'waiting' | 'sending' | 'paused' | 'received' | 'stopped' | 'interrupted';

/** Why the file is needed again. `unreadable` files were moved, changed or unplugged. */
export type Interruption = 'closed' | 'unreadable' | 'expired';

const RETRY_MS = 5_000;

let lastKey = 0;
/** Uploads are created one after the other, because that is their order in a collection. */
let lastCreation: Promise<unknown> = Promise.resolve();

export class UploadItem {
  /** Names the row on the page; crypto.randomUUID is missing where the page comes over plain HTTP. */
  readonly key: number = (lastKey += 1);
  readonly name: string;
  readonly size_bytes: number;
  readonly draft: VideoDraft;

  stage: UploadStage = $state('waiting');
  interruption: Interruption = $state('closed');
  /** The id of the video, as soon as the server knows the upload. */
  id: string | null = $state(null);
  sent_bytes: number = $state(0);
  bytes_per_s: number | null = $state(null);
  /** Why the last request failed, while the upload tries again by itself. */
  setback: RequestFailed | null = $state.raw(null);
  error: Explanation | null = $state.raw(null);
  /** True if the server has refused the file itself, so that another try cannot help. */
  isRefused: boolean = $state(false);
  video: Video | null = $state.raw(null);
  /** The server's last answer about the video, also after an edit and while the file is on its way. */
  latest: Video | null = $state.raw(null);
  /** Milliseconds until all qualities are ready. */
  processing_ms: number | null = $state(null);
  /** From the file, until the server has a poster. */
  picture: ImageBitmap | null = $state.raw(null);
  /** The id of the video's home. */
  collection: string | null = $state(null);
  /** They are sent after the video. */
  captions: NewCaption[] = [];
  captionProblems: string[] = $state.raw([]);
  /** The id of another video with the same file. */
  duplicateOf: string | null = $state(null);

  #file: File | null = null;
  readonly #startHash: Promise<number | null | undefined>;
  #creation: Promise<string> | null = null;
  /** The server deletes the upload if it has received nothing by this time. */
  #expiresAt_ms = Infinity;
  #isDiscarded = false;
  #attempts = 0;
  #transfer: Transfer | null = null;
  #freeSlot: (() => void) | null = null;
  #samples: Sample[] = [];
  #processingSince: { at_ms: number; progress: number } | null = null;
  #unfollow: (() => void) | null = null;

  constructor(name: string, size_bytes: number, startHash: Promise<number | null | undefined>) {
    this.name = name;
    this.size_bytes = size_bytes;
    this.#startHash = startHash;
    this.draft = new VideoDraft(titleFromFileName(name));
  }

  static of(file: File): UploadItem {
    const item = new UploadItem(file.name, file.size, hashStart(file));
    item.takeFile(file);
    return item;
  }

  /** An upload of an earlier visit. */
  static interrupted(upload: UnfinishedUpload, sent_bytes: number, video: Video): UploadItem {
    const item = UploadItem.#earlier(upload);
    item.id = upload.id;
    item.#creation = Promise.resolve(upload.id);
    item.sent_bytes = sent_bytes;
    item.collection = video.collection ?? null;
    item.latest = video;
    item.draft.load(video);
    if (video.state === 'uploading' && sent_bytes < upload.size_bytes) item.stage = 'interrupted';
    else item.#receive(video);
    return item;
  }

  /** An upload of an earlier visit that the server has deleted in the meantime. */
  static expired(upload: UnfinishedUpload): UploadItem {
    const item = UploadItem.#earlier(upload);
    item.stage = 'interrupted';
    item.interruption = 'expired';
    return item;
  }

  static #earlier({ name, size_bytes, start_hash }: UnfinishedUpload): UploadItem {
    return new UploadItem(name, size_bytes, Promise.resolve(start_hash));
  }

  /** True while the upload needs this tab. */
  get isUnfinished(): boolean {
    return this.stage === 'waiting' || this.stage === 'sending' || this.stage === 'paused';
  }

  get isOffline(): boolean {
    return this.setback?.problem.status === 0;
  }

  get share(): number {
    return this.size_bytes > 0 ? this.sent_bytes / this.size_bytes : 1;
  }

  /** Returns true if this upload is of the same file. */
  async isOf(file: File): Promise<boolean> {
    return isSameFile(file, { name: this.name, size_bytes: this.size_bytes, start_hash: await this.#startHash });
  }

  takeFile(file: File): void {
    this.#file = file;
    this.stage = 'waiting';
    this.error = null;
    if (!this.picture && file.size > 0) void frameOf(file).then((picture) => (this.picture = picture));
  }

  /** Call it before the upload is created, or after its video has been moved. */
  enter(collection: string): void {
    this.collection = collection;
    this.draft.becomePrivate();
  }

  /** Tells the server about the file, which gives the video its address. */
  async create(): Promise<void> {
    try {
      await this.#create();
    } catch (error) {
      await this.#stop(error);
    }
  }

  /** Sends the file. Returns when the next upload can begin. */
  async send(): Promise<void> {
    const file = this.#file;
    if (!file) return this.#halt('interrupted');
    this.stage = 'sending';
    this.error = null;
    const attempt = (this.#attempts += 1);
    // People can pause and continue during each `await`.
    const isCurrent = (): boolean => attempt === this.#attempts && this.stage === 'sending';
    try {
      const id = await this.#create();
      if (!isCurrent()) return;
      await new Promise<void>((resolve, reject) => {
        this.#freeSlot = resolve;
        this.#transfer = sendFile(id, file, {
          onSent: (bytes) => this.#onSent(bytes),
          onSetback: (error) => void this.#onSetback(error, file),
          onDone: resolve,
          onError: reject,
        });
      });
      if (!isCurrent()) return;
      const { video } = await this.#untilAnswered(() => getVideo(id));
      if (!isCurrent()) return;
      this.#receive(video);
      this.captionProblems = await sendCaptions(id, this.captions);
      this.duplicateOf = await findDuplicate(id);
    } catch (error) {
      await this.#stop(error);
    }
  }

  pause(): void {
    if (!this.isUnfinished) return;
    this.#halt('paused');
  }

  /** Tries at once instead of at the next retry. */
  reconnect(): void {
    if (this.isOffline && this.stage === 'sending') this.#transfer?.retryNow();
  }

  /** Processes a failed video again. */
  async retryProcessing(): Promise<void> {
    if (!this.id) return;
    try {
      await retryVideo(this.id);
      this.#receive((await getVideo(this.id)).video);
    } catch (error) {
      this.error = explain(error);
    }
  }

  /** Stops all work on this item. The server keeps what it has. */
  close(): void {
    this.pause();
    this.#unfollow?.();
  }

  /** Deletes what the server has received. Without an answer, the upload expires there. */
  async discard(): Promise<void> {
    this.#isDiscarded = true;
    const id = await this.#creation?.catch(() => null);
    if (!id) return;
    forgetUpload(id);
    await deleteUpload(id).catch(() => undefined);
  }

  #create(): Promise<string> {
    if (this.#creation) return this.#creation;
    const creation = lastCreation.then(() => this.#createOnce());
    lastCreation = creation.catch(() => (this.#creation = null));
    return (this.#creation = creation);
  }

  async #createOnce(): Promise<string> {
    const file = this.#file;
    if (!file) throw new DOMException('The file is missing.', 'AbortError');
    const { title, visibility } = this.draft.details;
    const details = { title: title.trim() || titleFromFileName(this.name), visibility };
    const { id, unused_max_ms } = await this.#untilAnswered(() => createUpload(file, { ...details, collection: this.collection ?? '' }));
    const { name, size_bytes } = this;
    rememberUpload({ id, name, size_bytes, start_hash: await this.#startHash, person: session.user?.id ?? null });
    this.id = id;
    this.#expiresAt_ms = Date.now() + unused_max_ms;
    this.draft.attach(id, details);
    return id;
  }

  /** Repeats a request until the server is there again. */
  async #untilAnswered<T>(send: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        const answer = await send();
        this.setback = null;
        return answer;
      } catch (error) {
        if (this.#isDiscarded || !(error instanceof RequestFailed) || !isWorthRetrying(error.problem.status)) throw error;
        this.setback = error;
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      }
    }
  }

  #halt(stage: UploadStage): void {
    this.stage = stage;
    this.setback = null;
    this.bytes_per_s = null;
    this.#samples = [];
    this.#transfer?.pause();
    this.#transfer = null;
    this.#freeSlot?.();
  }

  #onSent(bytes: number): void {
    // After a break, the count continues from the bytes that the server has. That is no speed.
    if (this.setback || bytes < this.sent_bytes) this.#samples = [];
    this.setback = null;
    this.sent_bytes = bytes;
    this.#samples = addSample(this.#samples, { at_ms: performance.now(), bytes });
    this.bytes_per_s = rateOf(this.#samples);
  }

  async #onSetback(error: RequestFailed, file: File): Promise<void> {
    this.setback = error;
    try {
      await file.slice(this.sent_bytes, this.sent_bytes + 1).arrayBuffer();
    } catch {
      // Browsers report this like a lost connection.
      this.interruption = 'unreadable';
      this.#halt('interrupted');
    }
  }

  #receive(video: Video): void {
    this.stage = 'received';
    this.sent_bytes = this.size_bytes;
    this.error = null;
    this.processing_ms = null;
    this.#processingSince = null;
    forgetUpload(video.id);
    this.#update(video);
    void this.draft.save();
    this.#unfollow?.();
    if (!isActive(video)) return;
    this.#unfollow = followVideo(video.id, {
      onChange: (change) => this.#update(change.video),
      onDeleted: () => void this.#stop(new RequestFailed({ type: 'about:blank', title: '', status: 404 })),
    });
  }

  #update(video: Video): void {
    this.video = video;
    this.latest = video;
    if (!isActive(video)) this.#unfollow?.();
    if (video.state !== 'processing') return;
    const now_ms = performance.now();
    this.#processingSince ??= { at_ms: now_ms, progress: video.progress };
    const { at_ms, progress } = this.#processingSince;
    const gained = video.progress - progress;
    if (gained > 0.02) this.processing_ms = ((1 - video.progress) * (now_ms - at_ms)) / gained;
  }

  async #stop(error: unknown): Promise<void> {
    const status = statusOf(error);
    // Other uploads have used the person's space, or the person is no longer signed in.
    if (status === 507 || status === 401) await session.load();
    this.#unfollow?.();
    const isOverdue = this.sent_bytes === 0 && Date.now() > this.#expiresAt_ms;
    // Uploads of an earlier visit have no file that could be sent again.
    this.#halt(this.#file ? 'stopped' : 'interrupted');
    const { quota_bytes = null, used_bytes = 0 } = session.user ?? {};
    this.error = explainUpload(error, this, quota_bytes === null ? null : Math.max(0, quota_bytes - used_bytes));
    this.isRefused = status !== null && [413, 415, 422].includes(status);
    const isGone = this.isRefused || status === 404 || status === 410;
    if (!isGone) return;
    if (this.id) forgetUpload(this.id);
    this.id = null;
    this.video = null;
    this.sent_bytes = 0;
    this.#creation = null;
    this.draft.detach();
    if (!isOverdue || this.isRefused || !this.#file) return;
    // The upload expired while it waited for the files before it, so it starts again.
    this.stage = 'waiting';
    this.error = null;
  }
}

/** The status of an answer, 0 without one, and null for defects of this page. */
function statusOf(error: unknown): number | null {
  return error instanceof RequestFailed ? error.problem.status : null;
}
