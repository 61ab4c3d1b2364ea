/** One file that somebody hands in. The link only permits uploading, so the video itself is never read. */

import { deleteUpload } from '../../../api/client';
import { isGone, statusOf, RequestFailed } from '../../../api/problem';
import { titleFromFileName } from '../../../video/file-sender/file-title';
import { addSample, rateOf, type Sample } from '../../../video/file-sender/transfer';
import { forgetUpload, hashStart, isSameFile, rememberUpload, type UnfinishedUpload } from '../../../video/file-sender/unfinished-uploads';
import { createUpload, findOffset, sendFile, type Transfer } from '../../../video/file-sender/upload-request';
import { haveSameBytes } from '../../../video/file-sender/file-content';

/** `interrupted` needs its file again. `failed` can be tried again, and `refused` cannot. */
export type Stage = 'chosen' | 'waiting' | 'sending' | 'done' | 'interrupted' | 'failed' | 'refused';

/** Stands for the person in the browser's list of unfinished uploads. */
export const senderOf = (token: string): string => `hand-in ${token}`;

export class HandedFile {
  readonly name: string;
  readonly size_bytes: number;
  stage: Stage = $state('chosen');
  sent_bytes: number = $state(0);
  bytes_per_s: number | null = $state(null);
  /** Why the last request failed, while the upload tries again by itself. */
  setback: RequestFailed | null = $state.raw(null);
  error: unknown = $state.raw(null);
  /** The id of the upload, as soon as the server knows it. */
  id: string | null = $state(null);

  readonly #token: string;
  readonly #headers: Record<string, string>;
  readonly #startHash: Promise<number | null | undefined>;
  #file: File | null = null;
  #transfer: Transfer | null = null;
  #endSending: (() => void) | null = null;
  #creation: Promise<string> | null = null;
  #isCancelled = false;
  #samples: Sample[] = [];

  /** Takes a file, or an upload of an earlier visit. */
  constructor(token: string, source: File | UnfinishedUpload) {
    this.#token = token;
    this.#headers = { 'hand-in-token': token };
    this.name = source.name;
    if (source instanceof File) {
      this.#file = source;
      this.size_bytes = source.size;
      this.#startHash = hashStart(source);
    } else {
      this.id = source.id;
      this.size_bytes = source.size_bytes;
      this.#startHash = Promise.resolve(source.start_hash);
      this.stage = 'interrupted';
    }
  }

  get share(): number {
    return this.size_bytes > 0 ? this.sent_bytes / this.size_bytes : 0;
  }

  async isOf(file: File): Promise<boolean> {
    // A match then means that the file is left out.
    if (this.#file && !['interrupted', 'failed'].includes(this.stage)) return haveSameBytes(this.#file, file);
    return isSameFile(file, { name: this.name, size_bytes: this.size_bytes, start_hash: await this.#startHash });
  }

  /** Asks how much of an interrupted upload has arrived. */
  async lookUp(): Promise<void> {
    try {
      if (this.id) this.sent_bytes = await findOffset(this.id, this.#headers);
      if (this.sent_bytes === this.size_bytes) this.#end('done');
    } catch (error) {
      if (statusOf(error) !== 0) this.#fail(error);
      if (this.stage === 'failed') this.stage = 'interrupted';
    }
  }

  /** Without an upload on the server, the file waits for the sender's name like a new one. */
  takeFile(file: File): void {
    this.#file = file;
    this.error = null;
    this.stage = this.id ? 'waiting' : 'chosen';
  }

  /** Begins the upload without sending bytes, so that it counts even if its turn comes after the date. */
  async reserve(from: string): Promise<void> {
    if (!this.#file || this.stage !== 'waiting') return;
    // After a failure, `send` tries again and reports the error.
    await this.#begin(this.#file, from).catch(() => undefined);
    if (this.#isCancelled) await this.cancel();
  }

  async send(from: string): Promise<void> {
    const file = this.#file;
    if (!file) return void (this.stage = 'interrupted');
    this.stage = 'sending';
    this.error = null;
    try {
      const id = await this.#begin(file, from);
      if (this.#isCancelled) return await this.cancel();
      await new Promise<void>((resolve, reject) => {
        this.#endSending = resolve;
        const onDone = (): void => resolve(this.#end('done'));
        const onSetback = (error: RequestFailed): void => void this.#onSetback(error, file);
        this.#transfer = sendFile(id, file, { onSent: (bytes) => this.#onSent(bytes), onSetback, onDone, onError: reject }, this.#headers);
      });
    } catch (error) {
      this.#fail(error);
    }
    this.setback = null;
  }

  /** Tries at once instead of at the next retry. */
  reconnect(): void {
    if (this.setback && this.stage === 'sending') this.#transfer?.retryNow();
  }

  /** Stops, and gives the reserved space back to the link. Without an answer, the upload expires on the server. */
  async cancel(): Promise<void> {
    const { id } = this;
    this.#isCancelled = true;
    this.#transfer?.pause();
    this.#end('refused');
    this.#endSending?.();
    if (id) await deleteUpload(id, this.#headers).catch(() => undefined);
  }

  async #begin(file: File, from: string): Promise<string> {
    try {
      return (this.id ??= await (this.#creation ??= this.#create(file, from)));
    } finally {
      this.#creation = null;
    }
  }

  async #create(file: File, from: string): Promise<string> {
    const { id } = await createUpload(file, { title: titleFromFileName(file.name), from }, this.#headers);
    rememberUpload({ id, name: this.name, size_bytes: file.size, start_hash: await this.#startHash, person: senderOf(this.#token) });
    return id;
  }

  #onSent(bytes: number): void {
    if (this.setback || bytes < this.sent_bytes) this.#samples = [];
    this.setback = null;
    this.sent_bytes = bytes;
    this.#samples = addSample(this.#samples, { at_ms: performance.now(), bytes });
    this.bytes_per_s = rateOf(this.#samples);
  }

  async #onSetback(error: RequestFailed, file: File): Promise<void> {
    this.setback = error;
    // Phones take a file away after a while. Browsers report this like a lost connection.
    if ((await hashStart(file)) !== null) return;
    this.#transfer?.pause();
    this.stage = 'interrupted';
    this.#endSending?.();
  }

  #fail(error: unknown): void {
    this.error = error;
    if ([413, 415, 422].includes(statusOf(error) ?? 0)) this.#end('refused');
    else if (isGone(error)) this.#end('failed');
    else this.stage = 'failed';
  }

  /** The upload on the server is over. */
  #end(stage: Stage): void {
    if (this.id) forgetUpload(this.id);
    this.id = null;
    this.sent_bytes = stage === 'done' ? this.size_bytes : 0;
    this.stage = stage;
  }
}
