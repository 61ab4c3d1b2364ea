/** Uploads the file that replaces a video. The upload goes on while people visit other pages. */

import { SvelteMap } from 'svelte/reactivity';
import { deleteUpload } from '../../api/client';
import type { Explanation } from '../../api/problem';
import { toaster } from '../../utilities/toast.svelte';
import { m } from '../../paraglide/messages';
import { createUpload, explainSetback, explainUpload, sendFile, type Transfer } from '../../video/file-sender/upload-request';
import { keepScreenOn } from '../../video/file-sender/wake-lock';

/** The running and the failed uploads, by the id of the video that they replace. */
export const replacements = new SvelteMap<string, Replacement>();

export class Replacement {
  readonly file: File;
  sent_bytes: number = $state(0);
  /** The reason why the upload waits. */
  setback: string | null = $state(null);
  error: Explanation | null = $state.raw(null);

  readonly #videoId: string;
  readonly #ended = new AbortController();
  #uploadId: string | null = null;
  #transfer: Transfer | null = null;

  constructor(videoId: string, file: File) {
    this.#videoId = videoId;
    this.file = file;
  }

  /** `onSent` runs when the server has the whole file. */
  async start(onSent: () => Promise<unknown>, watchAgain = false): Promise<void> {
    const { signal } = this.#ended;
    replacements.set(this.#videoId, this);
    signal.addEventListener('abort', keepScreenOn());
    addEventListener('beforeunload', (event) => event.preventDefault(), { signal });
    addEventListener('online', () => this.#transfer?.retryNow(), { signal });
    // No page continues this upload, so its placeholder would stay among the person's videos for a day.
    addEventListener('pagehide', () => this.cancel(), { signal });
    try {
      const details = { title: this.file.name, replaces: this.#videoId, watch_again: watchAgain ? 'true' : '' };
      this.#uploadId = (await createUpload(this.file, details)).id;
      if (signal.aborted) return this.#end();
      await this.#send(this.#uploadId);
    } catch (error) {
      this.error = explainUpload(error, { name: this.file.name, size_bytes: this.file.size }, null);
      // The person may be on another page.
      if (this.#transfer) toaster.show(m.replace_not_uploaded({ name: this.file.name }));
      return this.#end();
    }
    this.#uploadId = null;
    this.#end();
    await onSent();
    this.#forget();
  }

  cancel(): void {
    this.#transfer?.pause();
    this.#end();
    this.#forget();
  }

  #send(id: string): Promise<void> {
    return new Promise((onDone, onError) => {
      const onSent = (bytes: number): void => void ([this.sent_bytes, this.setback] = [bytes, null]);
      this.#transfer = sendFile(id, this.file, { onSent, onSetback: (error) => (this.setback = explainSetback(error)), onDone, onError });
    });
  }

  #end(): void {
    this.#ended.abort();
    // If this fails, the server deletes the upload after a day.
    if (this.#uploadId) deleteUpload(this.#uploadId).catch(() => undefined);
    this.#uploadId = null;
  }

  #forget(): void {
    if (replacements.get(this.#videoId) === this) replacements.delete(this.#videoId);
  }
}
