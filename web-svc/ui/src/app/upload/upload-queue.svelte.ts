/** All files of this visit. Lives as long as the tab, so that uploads continue while people look at other pages. */

import { getVideo, whenVideoChanges } from '../../api/client';
import { explain, RequestFailed } from '../../api/problem';
import { launch } from '../../lib/routing/launch';
import { session } from '../../api/session.svelte';
import { toaster } from '../../lib/toast.svelte';
import { m } from '../../paraglide/messages';
import { createDestination, filesIn } from './collect/destinations.svelte';
import { groupFiles, type ChosenVideo, type FileGroup } from './collect/file-groups';
import { keepScreenOn } from '../../video/transfer/wake-lock';
import { answerOtherTabs, forgetUpload, idsInOtherTabs, listUploads, type UnfinishedUpload } from '../../video/transfer/unfinished-uploads';
import { UploadItem } from './upload-item.svelte';
import { findOffset } from '../../video/transfer/upload-request';
import { uploadStatus } from '../../video/transfer/upload-status.svelte';

/** More files than this at once are a mistake. */
export const ITEMS_MAX = 100;
const SENDING_MAX = 2;

interface Choice {
  /** The paths of dropped files. */
  paths?: Map<File, string>;
  /** The collection for all files. Without one, each folder becomes a collection. */
  collection?: string;
}

/** The numbers of files that were not added: they are in the list, are in the collection, or do not fit. */
interface Skipped {
  known: number;
  present: number;
  leftOut: number;
}

class UploadQueue {
  items: UploadItem[] = $state.raw([]);
  /** The items of the current progress: those since nothing was left to send. */
  #batch: UploadItem[] = $state.raw([]);
  #isCreating = false;
  #restored: Promise<void> | null = null;

  get unfinished(): UploadItem[] {
    return this.items.filter((item) => item.isUnfinished);
  }

  get isPaused(): boolean {
    return this.unfinished.length > 0 && this.unfinished.every((item) => item.stage === 'paused');
  }

  /** The share of all bytes that has been sent. */
  get share(): number {
    const counted = this.#batch.filter((item) => item.isUnfinished || item.stage === 'received');
    const total_bytes = counted.reduce((sum, item) => sum + item.size_bytes, 0);
    return total_bytes > 0 ? counted.reduce((sum, item) => sum + item.sent_bytes, 0) / total_bytes : 1;
  }

  get rest_bytes(): number {
    return this.unfinished.reduce((sum, item) => sum + item.size_bytes - item.sent_bytes, 0);
  }

  get bytes_per_s(): number {
    return this.items.reduce((sum, item) => sum + (item.bytes_per_s ?? 0), 0);
  }

  /** `unreadable` is the number of other files and folders that the browser could not read. */
  async add(files: File[], unreadable = 0, { paths, collection }: Choice = {}): Promise<void> {
    // The files may belong to interrupted uploads.
    await this.restore();
    const { groups, strayCaptions } = groupFiles(files, paths);
    const skipped: Skipped = { known: 0, present: 0, leftOut: 0 };
    let failure = '';
    try {
      for (const group of groups) await this.#addGroup(group, collection ?? null, skipped);
    } catch (error) {
      failure = m.collect_failed({ reason: explain(error).what });
    }
    // The page shows one message at a time.
    const notes = [
      failure,
      skipped.leftOut > 0 && m.upload_left_out({ count: skipped.leftOut, max: ITEMS_MAX }),
      skipped.known > 0 && m.upload_known({ count: skipped.known }),
      skipped.present > 0 && m.collect_present({ count: skipped.present }),
      strayCaptions > 0 && m.collect_stray_captions({ count: strayCaptions }),
      unreadable > 0 && m.upload_not_read({ count: unreadable }),
    ].filter(Boolean);
    if (notes.length > 0) toaster.show(notes.join(' '));
    else if (groups.length === 0 && (paths || files.length > 0)) toaster.show(m.collect_no_videos());
  }

  async #addGroup({ folder, videos }: FileGroup, chosen: string | null, skipped: Skipped): Promise<void> {
    let collection = chosen;
    const unknown: ChosenVideo[] = [];
    for (const video of videos) {
      const known = await this.#continueKnown(video, skipped);
      if (!known) unknown.push(video);
      // A folder that comes again continues its collection.
      else if (folder !== null) collection ??= known.collection;
    }
    const isPresent = collection && unknown.length > 0 ? await filesIn(collection) : () => false;
    const fresh = unknown.filter(({ file }) => !isPresent(file));
    const fitting = fresh.slice(0, Math.max(0, ITEMS_MAX - this.items.length));
    skipped.present += unknown.length - fresh.length;
    skipped.leftOut += fresh.length - fitting.length;
    // A launch cannot create collections.
    if (folder !== null && fitting.length > 0 && !launch.token) collection ??= await createDestination(folder);
    const added = fitting.map(({ file, captions }) => Object.assign(UploadItem.of(file), { captions }));
    if (collection) for (const item of added) item.enter(collection);
    this.items = [...this.items, ...added];
    this.#start(added);
  }

  /** Returns the item that has this file already. If its upload has stopped, it continues. */
  async #continueKnown({ file, captions }: ChosenVideo, skipped: Skipped): Promise<UploadItem | null> {
    const same = await filterLater(this.items, (item) => item.isOf(file));
    // Files can begin alike, and the name then tells them apart.
    same.sort((a, b) => Number(b.name === file.name) - Number(a.name === file.name));
    const stopped = same.find(({ stage, isRefused }) => stage === 'interrupted' || (stage === 'stopped' && !isRefused));
    if (stopped) {
      if (captions.length > 0) stopped.captions = captions;
      this.#continueWith(stopped, file);
      return stopped;
    }
    const uploaded = same.find((item) => item.id !== null && item.name === file.name);
    if (!uploaded || (await this.#clearIfDeleted(uploaded))) return null;
    skipped.known += 1;
    return uploaded;
  }

  /** Continues an interrupted upload if its file is among these. */
  async resume(item: UploadItem, files: File[]): Promise<void> {
    const [own] = item.interruption === 'expired' ? files : await filterLater(files, (file) => item.isOf(file));
    if (!own) return toaster.show(m.upload_other_file({ name: item.name }));
    this.#continueWith(item, own);
    // The other files most likely come from the same folder.
    await this.add(files.filter((file) => file !== own), 0, { collection: item.collection ?? undefined });
  }

  pauseAll(): void {
    for (const item of this.unfinished) item.pause();
  }

  /** Continues paused uploads, and tries stopped ones again. */
  continue(items: UploadItem[]): void {
    for (const item of items) item.stage = 'waiting';
    this.#start(items);
  }

  /** Hides the item at once. The server keeps its bytes until it is too late to undo. */
  cancel(item: UploadItem): void {
    const index = this.items.indexOf(item);
    const { stage } = item;
    item.close();
    this.items = this.items.filter((other) => other !== item);
    const undo = (): Promise<void> => {
      this.items = this.items.toSpliced(index, 0, item);
      if (stage === 'waiting' || stage === 'sending') this.continue([item]);
      return Promise.resolve();
    };
    const end = (): void => {
      if (!this.items.includes(item)) void item.discard();
    };
    toaster.show(m.upload_cancelled({ title: item.draft.details.title }), undo, end);
  }

  /** Takes items off the list that need nothing more. */
  clear(items: UploadItem[]): void {
    for (const item of items) item.close();
    this.items = this.items.filter((item) => !items.includes(item));
  }

  /** Lists the uploads that were interrupted when the browser was closed. */
  restore(): Promise<void> {
    return (this.#restored ??= this.#restoreNow());
  }

  async #restoreNow(): Promise<void> {
    const uploads = listUploads(session.user?.id ?? null);
    if (uploads.length === 0) return;
    const elsewhere = await idsInOtherTabs();
    const isMissing = ({ id }: UnfinishedUpload): boolean => !elsewhere.has(id) && !this.items.some((item) => item.id === id);
    try {
      const found = await Promise.all(uploads.filter(isMissing).slice(0, ITEMS_MAX).map(findInterrupted));
      this.items = [...this.items, ...found];
    } catch {
      // The next visit of the page tries again.
      this.#restored = null;
    }
  }

  /** Returns true if somebody has deleted the video in the meantime. Its file can then be uploaded again. */
  async #clearIfDeleted(item: UploadItem): Promise<boolean> {
    if (item.stage !== 'received' || !item.id) return false;
    const isDeleted = await getVideo(item.id).then(({ video }) => video.deleted_at !== null, isGone);
    if (isDeleted) this.clear([item]);
    return isDeleted;
  }

  #continueWith(item: UploadItem, file: File): void {
    item.takeFile(file);
    this.#start([item]);
  }

  #start(items: UploadItem[]): void {
    const others = this.#batch.filter((item) => !items.includes(item));
    this.#batch = others.some((item) => item.isUnfinished) ? [...others, ...items] : items;
    this.#fill();
    void this.#createAll();
  }

  #fill(): void {
    while (this.items.filter((item) => item.stage === 'sending').length < SENDING_MAX) {
      const next = this.items.find((item) => item.stage === 'waiting');
      if (!next) return;
      void next.send().then(() => this.#fill());
    }
  }

  /** Gives every file its address at once, also those that have to wait. A reload then forgets none of them. */
  async #createAll(): Promise<void> {
    if (this.#isCreating) return;
    this.#isCreating = true;
    for (;;) {
      const next = this.items.find((item) => item.stage === 'waiting' && item.id === null);
      if (!next) break;
      await next.create();
    }
    this.#isCreating = false;
  }
}

async function filterLater<T>(items: T[], test: (item: T) => Promise<boolean>): Promise<T[]> {
  const results = await Promise.all(items.map(test));
  return items.filter((_, i) => results[i]);
}

function isGone(error: unknown): boolean {
  return error instanceof RequestFailed && [404, 410].includes(error.problem.status);
}

async function findInterrupted(upload: UnfinishedUpload): Promise<UploadItem> {
  try {
    const { video } = await getVideo(upload.id);
    // The server soon forgets the offset of a finished upload.
    const sent_bytes = video.state === 'uploading' ? await findOffset(upload.id) : upload.size_bytes;
    return UploadItem.interrupted(upload, sent_bytes, video);
  } catch (error) {
    if (!isGone(error)) throw error;
    forgetUpload(upload.id);
    return UploadItem.expired(upload);
  }
}

export const uploadQueue = new UploadQueue();

answerOtherTabs(() => uploadQueue.items.flatMap((item) => item.id ?? []));
whenVideoChanges((video) => {
  for (const item of uploadQueue.items) if (item.id === video.id) item.latest = video;
});
addEventListener('online', () => uploadQueue.items.forEach((item) => item.reconnect()));
// It is too late to undo, so cancelled uploads can be deleted.
addEventListener('pagehide', () => toaster.hide());
addEventListener('beforeunload', (event) => {
  if (uploadQueue.items.some((item) => item.id && !item.draft.isSaved)) event.preventDefault();
});

// Lives as long as the queue.
$effect.root(() => {
  const isSending = $derived(uploadQueue.unfinished.some((item) => item.stage !== 'paused'));
  $effect(() => {
    uploadStatus.sending = uploadQueue.unfinished.length > 0;
    uploadStatus.progress = uploadQueue.share;
  });
  $effect(() => (isSending ? keepScreenOn() : undefined));
});
