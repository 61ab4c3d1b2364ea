/** One file on its way to the server, and then the video that it has become. */

import { deleteUpload, getVideo, retryVideo } from '../../api/client';
import { type NewCaption } from '../../api/library/captions-and-poster';
import { explain, isGone, RequestFailed, statusOf, type Explanation } from '../../api/problem';
import { isActive, type Video } from '../../api/video';
import { titleFromFileName } from '../../video/file-sender/file-title';
import { session } from '../../api/session.svelte';
import { findDuplicate, sendCaptions } from './after-upload';
import { addSample, rateOf, type Sample } from '../../video/file-sender/transfer';
import { forgetUpload, hashStart, hasOtherDate, isSameFile, rememberUpload, type UnfinishedUpload } from '../../video/file-sender/unfinished-uploads';
import { createUpload, explainUpload, sendFile, type Transfer } from '../../video/file-sender/upload-request';
import { publishLater } from './publish-later.svelte';
import { VideoDraft } from './video-draft.svelte';
import { oneAtATime } from '../../utilities/one-at-a-time';
import type { Folder } from './collect/folder';
import { findCopies, replacesUpload } from './queue/copies';
import type { Candidate } from './queue/intake';
import { followProcessing, ProcessingEstimate, stopFollowing } from './queue/processing';
import { outcomeOf, type Outcome } from './queue/tally';
import { untilAnswered } from './queue/until-answered';

/** `stopped` has an error. `interrupted` needs the file again. */
export type UploadStage = 'waiting' | 'sending' | 'paused' | 'received' | 'stopped' | 'interrupted';

/** Why the file is needed again. `unreadable` files were moved, changed or unplugged. */
export type Interruption = 'closed' | 'unreadable' | 'not-begun';

let lastKey = 0;
/** Uploads are created one after the other, because that is their order in a collection. */
export const betweenCreations = oneAtATime();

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
  hasMetProxyLimit = $state(false);
  error: Explanation | null = $state.raw(null);
  /** True if the server has refused the file itself, so that another try cannot help. */
  isRefused: boolean = $state(false);
  video: Video | null = $state.raw(null);
  /** The server's last answer about the video, also after an edit and while the file is on its way. */
  latest: Video | null = $state.raw(null);
  /** Milliseconds until all qualities are ready. */
  processing_ms: number | null = $state(null);
  file: File | null = $state.raw(null);
  modified_ms: number | undefined;
  /** The id of the video's home. */
  collection: string | null = $state(null);
  /** The chosen folder that decides the collection. */
  folder: Folder | null = null;
  /** They are sent after the video. */
  captions: NewCaption[] = [];
  captionProblems: string[] = $state.raw([]);
  /** The id of another video with the same file. */
  duplicateOf: string | null = $state(null);
  /** True if the server had this file already. `id` then names that video. */
  wasThere: boolean = $state(false);
  /** True while a file of the same name and size waits to be compared with this one. */
  isCompared = false;
  isDiscarded = false;

  #startHash: number | null | undefined;
  #allowsCopy = false;
  /** The collection that the person chose, in which alone a copy counts. */
  #wantedCollection: string | null = null;
  #creation: Promise<string> | null = null;
  /** The server deletes the upload if it has received nothing by this time. */
  #expiresAt_ms = Infinity;
  #attempts = 0;
  #transfer: Transfer | null = null;
  #freeSlot: (() => void) | null = null;
  #samples: Sample[] = [];
  readonly #estimate = new ProcessingEstimate();

  constructor(name: string, size_bytes: number) {
    this.name = name;
    this.size_bytes = size_bytes;
    this.draft = new VideoDraft(titleFromFileName(name));
  }

  static of(candidate: Candidate): UploadItem {
    const item = new UploadItem(candidate.file.name, candidate.file.size);
    item.take(candidate);
    return item;
  }

  /** An upload of an earlier visit. */
  static interrupted(upload: UnfinishedUpload, sent_bytes: number, video: Video): UploadItem {
    const item = new UploadItem(upload.name, upload.size_bytes);
    item.#startHash = upload.start_hash;
    item.id = upload.id;
    item.#creation = Promise.resolve(upload.id);
    item.sent_bytes = sent_bytes;
    if (sent_bytes === 0) item.interruption = 'not-begun';
    item.collection = video.collection ?? null;
    item.latest = video;
    item.draft.load(video);
    if (video.state === 'uploading' && sent_bytes < upload.size_bytes) item.stage = 'interrupted';
    else item.#receive(video);
    return item;
  }

  /** A row of an earlier visit. It has an `id` if its file has arrived; `reload` then reads the video. */
  static remembered(name: string, size_bytes: number, id: string | null): UploadItem {
    const item = new UploadItem(name, size_bytes);
    item.id = id;
    item.stage = id ? 'received' : 'interrupted';
    item.interruption = 'not-begun';
    return item;
  }

  static refused(name: string, size_bytes: number, error: Explanation): UploadItem {
    const item = new UploadItem(name, size_bytes);
    item.stage = 'stopped';
    item.isRefused = true;
    item.error = error;
    return item;
  }

  /** Not derived, because Svelte is slow to connect thousands of derived values to one list. */
  get outcome(): Outcome {
    return outcomeOf(this);
  }

  get needsFile(): boolean {
    return this.stage === 'interrupted' || this.stage === 'stopped';
  }

  /** True while the upload needs this tab. */
  get isUnfinished(): boolean {
    return this.stage === 'waiting' || this.stage === 'sending' || this.stage === 'paused';
  }

  /** Returns true if the file has arrived, and its audience cannot watch it until its maker publishes it. */
  get awaitsPublishing(): boolean {
    return !this.wasThere && this.video?.state !== 'failed' && this.video?.audience?.withheld === 'draft';
  }

  get isOffline(): boolean {
    return this.setback?.problem.status === 0;
  }

  get share(): number {
    return this.size_bytes > 0 ? this.sent_bytes / this.size_bytes : 1;
  }

  /** Returns true if this file fits to the upload that the server has begun. */
  async canContinueWith(file: File): Promise<boolean> {
    if (this.#startHash === undefined && hasOtherDate(file, this.modified_ms)) return false;
    return isSameFile(file, { name: this.name, size_bytes: this.size_bytes, start_hash: this.#startHash });
  }

  take({ file, captions, collection, folder }: Candidate): void {
    this.file = file;
    this.modified_ms = file.lastModified;
    this.stage = 'waiting';
    this.error = null;
    this.isRefused = false;
    if (captions.length > 0) this.captions = captions;
    if (this.id) return;
    this.folder = folder;
    folder?.items.push(this);
    if (!this.collection && (collection || folder)) this.draft.becomePrivate();
    this.collection ??= collection;
  }

  /** Returns an item that sends the file although the server has it already. */
  secondCopy(): UploadItem | null {
    const { file, captions, folder } = this;
    if (!file || !this.wasThere) return null;
    const item = UploadItem.of({ file, captions, folder, collection: this.#wantedCollection });
    item.#allowsCopy = true;
    return item;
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
    const file = this.file;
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
          onProxyLimit: () => (this.hasMetProxyLimit = true),
          onDone: resolve,
          onError: reject,
        });
      });
      if (!isCurrent()) return;
      const video = await untilAnswered(() => getVideo(id), this);
      if (this.captions.length > 0) this.captionProblems = await sendCaptions(video, this.captions);
      if (!isCurrent()) return;
      this.#receive(video);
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
      this.#receive(await getVideo(this.id));
    } catch (error) {
      this.error = explain(error);
    }
  }

  /** Reads the video of a file that has arrived. */
  async reload(): Promise<void> {
    const { id } = this;
    if (!id || this.stage !== 'received') return;
    try {
      const video = await untilAnswered(() => getVideo(id));
      if (!this.video) this.draft.load(video);
      this.collection = video.collection ?? null;
      this.#receive(video);
    } catch (error) {
      if (isGone(error)) this.loseVideo();
    }
  }

  /** Somebody has deleted the video, or the server has refused it after all. */
  loseVideo(): void {
    void this.#stop(new RequestFailed({ type: 'about:blank', title: '', status: 404 }));
  }

  /** Stops all work on this item. The server keeps what it has. */
  close(): void {
    this.pause();
    stopFollowing(this);
  }

  /** Deletes what the server has received. Without an answer, the upload expires there. */
  async discard(): Promise<void> {
    this.isDiscarded = true;
    const id = await this.#creation?.catch(() => null);
    if (!id || this.wasThere) return;
    forgetUpload(id);
    // The row may come from a frozen tab, which has finished the upload since.
    if (!this.file && (await getVideo(id).catch(() => null))?.state !== 'uploading') return;
    await deleteUpload(id).catch(() => undefined);
  }

  #create(): Promise<string> {
    if (this.#creation) return this.#creation;
    const creation = betweenCreations(() => this.#createOnce());
    creation.catch(() => (this.#creation = null));
    return (this.#creation = creation);
  }

  async #createOnce(): Promise<string> {
    const file = this.file;
    if (!file) throw new DOMException('The file is missing.', 'AbortError');
    const copy = this.#allowsCopy ? null : await this.#takeCopy(file);
    if (copy) return copy;
    const { folder } = this;
    if (folder && !this.collection) await untilAnswered(() => folder.assignCollection(), this);
    this.#startHash = await hashStart(file);
    const { title, visibility } = this.draft.details;
    const details = { title: title.trim() || titleFromFileName(this.name), visibility };
    const target = { collection: this.collection ?? '', released: publishLater.isOn ? 'false' : '' };
    const { id, unused_max_ms } = await untilAnswered(() => createUpload(file, { ...details, ...target }), this);
    const { name, size_bytes } = this;
    rememberUpload({ id, name, size_bytes, start_hash: this.#startHash, person: session.user?.id ?? null });
    this.id = id;
    this.#expiresAt_ms = Date.now() + unused_max_ms;
    this.draft.attach(id, details);
    return id;
  }

  /** Returns the id of the video that has this file already, which this item then shows. */
  async #takeCopy(file: File): Promise<string | null> {
    this.#wantedCollection = this.folder ? null : this.collection;
    const copies = await findCopies(file, this);
    const copy = copies.find((video) => replacesUpload(video, this.#wantedCollection));
    if (!copy || this.isDiscarded) return null;
    this.captionProblems = await sendCaptions(copy, this.captions);
    this.wasThere = true;
    this.id = copy.id;
    this.collection = copy.collection ?? null;
    // These choices were meant for a new video. They must not widen the audience of an old one.
    this.draft.edits = {};
    this.draft.load(copy);
    this.#receive(copy);
    return copy.id;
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
      this.#haltUnreadable();
    }
  }

  #haltUnreadable(): void {
    this.interruption = 'unreadable';
    this.#halt('interrupted');
  }

  #receive(video: Video): void {
    this.stage = 'received';
    this.sent_bytes = this.size_bytes;
    this.error = null;
    forgetUpload(video.id);
    if (isActive(video)) followProcessing(this, video.id);
    this.update(video);
    void this.draft.save();
  }

  /** Takes a newer state of the video. */
  update(video: Video): void {
    if (video.deleted_at) return this.loseVideo();
    this.video = video;
    this.latest = video;
    if (!isActive(video)) stopFollowing(this);
    this.processing_ms = this.#estimate.update(video);
  }

  async #stop(error: unknown): Promise<void> {
    // Only reading the file throws this kind of error.
    if (error instanceof DOMException) return this.#haltUnreadable();
    const status = statusOf(error);
    // Other uploads have used the person's space, or the person is no longer signed in.
    if (this.isUnfinished && [401, 403, 404, 507].includes(status ?? 0)) await session.load();
    stopFollowing(this);
    const isOverdue = this.sent_bytes === 0 && Date.now() > this.#expiresAt_ms;
    // The answer to the last bytes was lost, and the server has forgotten the upload since.
    const isUncertain = this.isOffline && this.sent_bytes === this.size_bytes;
    // Uploads of an earlier visit have no file that could be sent again.
    this.#halt(this.file ? 'stopped' : 'interrupted');
    const { quota_bytes = null, used_bytes = 0 } = session.user ?? {};
    this.error = explainUpload(error, this, quota_bytes === null ? null : Math.max(0, quota_bytes - used_bytes));
    this.isRefused = status !== null && [413, 415, 422].includes(status);
    if (!this.isRefused && !isGone(error)) return;
    if (this.id) forgetUpload(this.id);
    this.id = null;
    this.video = null;
    this.wasThere = false;
    this.#expiresAt_ms = Infinity;
    this.sent_bytes = 0;
    this.#creation = null;
    this.draft.detach();
    if (!(isOverdue || isUncertain) || this.isRefused || !this.file) return;
    // Nobody has deleted this upload, so it starts again. If the file has arrived, the search for a copy finds it.
    this.stage = 'waiting';
    this.error = null;
  }
}
