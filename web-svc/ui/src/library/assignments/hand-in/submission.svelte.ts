/** Everything that somebody hands in through one link. It lives as long as the tab, so that uploads go on. */

import { api, bodyOf } from '../../../api/operations';
import { explain, type Explanation, isGone } from '../../../api/problem';
import type { components } from '../../../api/schema';
import { session } from '../../../api/session.svelte';
import { toaster } from '../../../utilities/toast.svelte';
import { m } from '../../../paraglide/messages';
import { listUploads } from '../../../video/file-sender/unfinished-uploads';
import { keepScreenOn } from '../../../video/file-sender/wake-lock';
import { HandedFile, senderOf, type Stage } from './handed-file.svelte';

export const FILES_MAX = 100;

export class Submission {
  /** The names of the files that did not fit into the list. */
  leftOut: string[] = $state([]);
  link: components['schemas']['OpenHandInLink'] | null = $state.raw(null);
  hasEnded: boolean = $state(false);
  error: Explanation | null = $state.raw(null);
  files: HandedFile[] = $state.raw([]);
  /** The name that somebody without an account has typed. */
  from: string = $state('');
  isSending: boolean = $state(false);

  readonly #token: string;

  constructor(token: string) {
    this.#token = token;
    this.files = listUploads(senderOf(token)).map((upload) => new HandedFile(token, upload));
    for (const file of this.files) void file.lookUp();
    addEventListener('online', () => this.files.forEach((file) => file.reconnect()));
    addEventListener('beforeunload', (event) => {
      if (this.isSending) event.preventDefault();
    });
  }

  at(...stages: Stage[]): HandedFile[] {
    return this.files.filter((file) => stages.includes(file.stage));
  }

  /** Returns false if the link has too little space left for a file that has not reserved any. */
  fits(file: HandedFile): boolean {
    return file.id !== null || file.size_bytes <= (this.link?.bytes_left ?? Infinity);
  }

  async load(): Promise<void> {
    try {
      this.link = await bodyOf(api.GET('/api/v1/hand-in-links/{token}', { params: { path: { token: this.#token } } }));
      this.error = null;
      this.hasEnded = false;
    } catch (error) {
      this.hasEnded = isGone(error);
      this.error = explain(error);
    }
  }

  /** Interrupted uploads continue at once. New files wait for `submit`, because nobody can take them back. */
  async add(chosen: File[]): Promise<void> {
    this.leftOut = this.leftOut.filter((name) => !chosen.some((file) => file.name === name));
    for (const file of chosen) {
      const matches = await Promise.all(this.files.map((known) => known.isOf(file)));
      const known = this.files[matches.indexOf(true)];
      if (known && ['interrupted', 'failed'].includes(known.stage)) known.takeFile(file);
      else if (known) toaster.show(m.upload_known({ count: 1 }));
      else if (this.files.length >= FILES_MAX) this.leftOut.push(file.name);
      else this.files = [...this.files, new HandedFile(this.#token, file)];
    }
    await this.#sendAll();
  }

  async submit(files: HandedFile[]): Promise<void> {
    for (const file of files) file.stage = 'waiting';
    const sending = this.#sendAll();
    for (const file of files) await file.reserve(this.from.trim());
    await sending;
  }

  /** A new upload needs the sender's name, which this visit may not have asked for yet. */
  async retry(file: HandedFile): Promise<void> {
    file.error = null;
    if (file.id || this.from.trim() || session.hasAccount) await this.submit([file]);
    else file.stage = 'chosen';
  }

  async remove(file: HandedFile): Promise<void> {
    this.files = this.files.filter((other) => other !== file);
    await file.cancel();
    await this.load();
  }

  /** One file at a time, so that as many as possible are complete if the connection or the link ends. */
  async #sendAll(): Promise<void> {
    if (this.isSending || this.at('waiting').length === 0) return;
    this.isSending = true;
    const letScreenSleep = keepScreenOn();
    for (let [next] = this.at('waiting'); next; [next] = this.at('waiting')) {
      await next.send(this.from.trim());
      await this.load();
    }
    letScreenSleep();
    this.isSending = false;
  }
}

const submissions: Record<string, Submission> = Object.create(null) as Record<string, Submission>;

export function submissionFor(token: string): Submission {
  return (submissions[token] ??= new Submission(token));
}
