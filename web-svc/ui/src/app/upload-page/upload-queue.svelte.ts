/** All files of this visit. Lives as long as the tab, so that uploads continue while people look at other pages. */

import { isOwnerSignedIn } from '../../api/offline/kept-work';
import { formatNumber } from '../../utilities/format';
import { oneAtATime } from '../../utilities/one-at-a-time';
import { toaster } from '../../utilities/toast.svelte';
import { m } from '../../paraglide/messages';
import type { Dropped } from '../../video/file-sender/dropped-files';
import { groupFiles } from './collect/file-groups';
import { hasFile, sortIn, type Match } from './queue/intake';
import { saveList, takeEarlierItems } from './queue/saved-list';
import { connectToTab } from './queue/tab-events.svelte';
import { tallyOf, type Tally } from './queue/tally';
import { UploadItem } from './upload-item.svelte';

/** The browser's storage has room for the names of about so many files. */
export const ITEMS_MAX = 20_000;
const SENDING_MAX = 2;
/** So many of the next files get their address early. The server limits unfinished uploads, and lets them expire. */
const CREATED_MAX = 20;
const SAVE_PAUSE_MS = 5_000;

type Choice = Pick<Dropped, 'files'> & Partial<Dropped>;

function refusedRow(name: string, what: string, todo: string, collection: string | null): UploadItem {
  return Object.assign(UploadItem.refused(name, 0, { what, why: null, todo, reference: null }), { collection });
}

function tooManyRow(count: number, collection: string | null): UploadItem {
  return refusedRow(m.upload_choice({ count }), m.upload_too_many({ max: formatNumber(ITEMS_MAX) }), m.upload_too_many_hint(), collection);
}

export class UploadQueue {
  items: UploadItem[] = $state.raw([]);
  /** The first file of the last choice. */
  newest: UploadItem | null = $state.raw(null);
  /** The paths of the chosen files that get no row. */
  leftOut: { captions: string[]; others: string[] } = $state.raw({ captions: [], others: [] });
  /** The number of choices whose files are not in the list yet. */
  reading: number = $state(0);
  /** The number of files that may be in the list already, and wait for their comparison. */
  comparing: number = $state(0);
  /** False if the list would not survive a reload. */
  isSaved: boolean = $state(true);

  readonly tally: Tally = $derived(tallyOf(this.items));
  readonly unfinished: UploadItem[] = $derived(this.tally.waiting.filter((item) => item.isUnfinished));
  /** Only these make progress, so a chunk of one file need not touch the whole list. */
  readonly begun: UploadItem[] = $derived(this.unfinished.filter((item) => item.id !== null || item.stage === 'sending'));
  readonly isPaused: boolean = $derived(this.unfinished.length > 0 && this.unfinished.every((item) => item.stage === 'paused'));

  readonly #unfinished_bytes: number = $derived(sizeOf(this.unfinished));
  readonly #arrived_bytes: number = $derived(sizeOf(this.tally.arrived));
  /** The bytes that had arrived when the current progress began. */
  #earlier_bytes: number = $state(0);
  #isCreating = false;
  #restored: Promise<void> | null = null;
  #saveTimer: ReturnType<typeof setTimeout> | undefined;
  readonly #inOrder = oneAtATime();

  /** True while the list needs this tab. */
  get isBusy(): boolean {
    return this.unfinished.length + this.reading + this.comparing > 0;
  }

  /** The share of all bytes that has been sent. */
  get share(): number {
    const total_bytes = Math.max(0, this.#arrived_bytes - this.#earlier_bytes) + this.#unfinished_bytes;
    return total_bytes > 0 ? 1 - this.rest_bytes / total_bytes : 0;
  }

  get rest_bytes(): number {
    return this.begun.reduce((rest, item) => rest - item.sent_bytes, this.#unfinished_bytes);
  }

  get bytes_per_s(): number {
    return this.begun.reduce((sum, item) => sum + (item.bytes_per_s ?? 0), 0);
  }

  /** Without a `collection` for all files, each folder becomes one. */
  async add(choice: Choice | Promise<Choice>, collection: string | null = null): Promise<void> {
    if (!this.isBusy) this.#earlier_bytes = this.#arrived_bytes;
    this.reading += 1;
    try {
      // The files may belong to interrupted uploads.
      await this.restore();
      await this.#inOrder(async () => this.#addNow(await choice, collection));
    } finally {
      this.reading -= 1;
    }
  }

  async #addNow({ files, paths, unreadable = [] }: Choice, collection: string | null): Promise<void> {
    const { groups, strayCaptions, others } = groupFiles(files, paths);
    const { added, continued, similar } = await sortIn(groups, this.items, collection);
    // People could not tell which files a partly taken choice lacks.
    const fits = added.length === 0 || this.items.length + added.length <= ITEMS_MAX;
    for (const { item, candidate } of continued) if (item.needsFile) item.take(candidate);

    const takenPaths = fits ? files.map((file) => paths?.get(file) ?? file.webkitRelativePath) : [];
    this.#removeUnreadableRows(new Set([...unreadable, ...takenPaths]));
    const unreadableRows = unreadable.map((path) => refusedRow(path, m.upload_not_read(), m.upload_not_read_hint(), collection));
    this.items = this.items.concat(unreadableRows, fits ? added : [tooManyRow(added.length, collection)]);

    if (fits && added[0]) this.newest = added[0];
    this.leftOut = { captions: union(this.leftOut.captions, strayCaptions), others: union(this.leftOut.others, others) };
    if (groups.length === 0 && (paths || files.length > 0)) toaster.show(m.collect_no_videos());

    void this.#compare(similar);
    this.start();
  }

  /** Removes the rows of an earlier drop that could not read these paths. */
  #removeUnreadableRows(paths: Set<string>): void {
    this.items = this.items.filter((item) => !(item.isRefused && item.size_bytes === 0 && paths.has(item.name)));
  }

  /** Adds the files that differ from the row with their name and size. */
  async #compare(matches: Match[]): Promise<void> {
    for (const { item } of matches) item.isCompared = true;
    this.comparing += matches.length;
    let known = 0;
    for (const match of matches) {
      const { item, candidate } = match;
      if (await hasFile(match)) {
        known += 1;
      } else {
        await item.reload();
        // Somebody has deleted the video in the meantime.
        if (item.needsFile && !item.id && !item.isRefused) this.clear([item]);
        this.items = [...this.items, UploadItem.of(candidate)];
        this.start();
      }
      item.isCompared = false;
      this.comparing -= 1;
    }
    if (known > 0) toaster.show(m.upload_known({ count: known }));
    this.saveSoon();
  }

  /** Continues an interrupted upload if its file is among these. The others most likely come from the same folder. */
  async resume(item: UploadItem, files: File[]): Promise<void> {
    for (const file of files) {
      if (!(await item.canContinueWith(file))) continue;
      return this.add({ files }, item.collection);
    }
    toaster.show(m.upload_other_file({ name: item.name }));
  }

  pauseAll(): void {
    for (const item of this.unfinished) item.pause();
  }

  /** Continues paused uploads, and tries stopped ones again. */
  continue(items: UploadItem[]): void {
    for (const item of items) {
      item.stage = 'waiting';
      item.error = null;
    }
    this.start();
  }

  /** Sends the file of an item although the server has it already. */
  sendAnyway(item: UploadItem): void {
    const copy = item.secondCopy();
    if (!copy) return;
    item.close();
    this.items = this.items.map((other) => (other === item ? copy : other));
    this.start();
  }

  /** Hides the items at once. The server keeps their bytes until it is too late to undo. */
  cancel(items: UploadItem[]): void {
    const before = this.items;
    const running = items.filter(({ stage }) => stage === 'waiting' || stage === 'sending');
    let isUndone = false;
    this.clear(items);
    const undo = (): Promise<void> => {
      const wanted = new Set([...this.items, ...items]);
      this.items = union(before, this.items).filter((item) => wanted.has(item));
      isUndone = true;
      this.continue(running.filter((item) => item.stage === 'paused'));
      return Promise.resolve();
    };
    const end = (): void => {
      if (!isUndone) for (const item of items) if (item.stage !== 'received') void item.discard();
    };
    const title = items.length === 1 ? items[0]?.draft.details.title : undefined;
    toaster.show(title === undefined ? m.upload_removed({ count: items.length }) : m.upload_cancelled({ title }), undo, end);
  }

  /** Takes items off the list that need nothing more. */
  clear(items: UploadItem[]): void {
    const cleared = new Set(items);
    for (const item of cleared) item.close();
    this.items = this.items.filter((item) => !cleared.has(item));
    if (this.items.length === 0) this.leftOut = { captions: [], others: [] };
  }

  /** Lists the files of closed tabs, unless all of them had arrived. */
  restore(): Promise<void> {
    return (this.#restored ??= this.#restoreNow());
  }

  async #restoreNow(): Promise<void> {
    const earlier = await takeEarlierItems();
    this.items = [...earlier, ...this.items];
    this.save();
    void this.#readVideos(earlier);
  }

  async #readVideos(items: UploadItem[]): Promise<void> {
    for (const item of items) {
      if (item.video || item.stage !== 'received' || !this.items.includes(item)) continue;
      await item.reload();
      // The file had arrived, and somebody has deleted its video since.
      if (!item.id && !item.file) this.clear([item]);
    }
  }

  save(): void {
    clearTimeout(this.#saveTimer);
    this.#saveTimer = undefined;
    this.isSaved = saveList(this.items);
  }

  /** After a crash, the last arrivals count as missing until their files are chosen again. */
  saveSoon(): void {
    this.#saveTimer ??= setTimeout(() => this.save(), SAVE_PAUSE_MS);
  }

  /** Sends the next files. They wait while their owner is signed out, so that they never enter another account. */
  start(): void {
    while (isOwnerSignedIn() && this.begun.filter((item) => item.stage === 'sending').length < SENDING_MAX) {
      const next = this.unfinished.find((item) => item.stage === 'waiting');
      if (!next) break;
      void next.send().then(() => this.start());
    }
    void this.#createNext();
  }

  async #createNext(): Promise<void> {
    if (this.#isCreating) return;
    this.#isCreating = true;
    while (isOwnerSignedIn() && this.begun.length < CREATED_MAX) {
      const next = this.unfinished.find((item) => item.stage === 'waiting' && item.id === null);
      if (!next) break;
      await next.create();
    }
    this.#isCreating = false;
  }
}

function sizeOf(items: UploadItem[]): number {
  return items.reduce((sum, item) => sum + item.size_bytes, 0);
}

function union<T>(first: T[], second: T[]): T[] {
  return [...new Set(first.concat(second))];
}

export const uploadQueue = new UploadQueue();
connectToTab(uploadQueue);
