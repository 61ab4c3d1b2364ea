/** A chosen folder. It becomes a collection only when one of its files has to be sent. */

import { listAll, listCollectionVideos, listOwnCollections, type Collection } from '../../../api/library/collections';
import { session } from '../../../api/session.svelte';
import { findCopies } from '../queue/copies';
import type { UploadItem } from '../upload-item.svelte';
import { createDestination, titleOfDestination } from './destinations.svelte';
import type { ChosenVideo } from './file-groups';

export class Folder {
  readonly items: UploadItem[] = [];
  /** The collections into which the list has sent files of this folder before. */
  readonly listedHomes = new Set<string>();

  readonly #name: string;
  readonly #videos: ChosenVideo[];
  #collection: string | undefined;

  constructor(name: string, videos: ChosenVideo[]) {
    this.#name = name;
    this.#videos = videos;
  }

  /** Gives the collection to all files that have no video yet. Calls must not overlap. */
  async assignCollection(): Promise<void> {
    this.#collection ??= (await this.#findEarlier()) ?? (await createDestination(this.#name));
    for (const item of this.items) if (!item.id) item.collection ??= this.#collection;
  }

  /** A folder that comes again continues its collection. In a later visit, new clips must not reach an audience without a question. */
  async #findEarlier(): Promise<string | undefined> {
    const whose = session.open ? { all: true } : { mine: true };
    for (const collection of await listOwnCollections({ ...whose, archived: false })) {
      const { id, title } = collection;
      if (title !== titleOfDestination(this.#name)) continue;
      if (this.listedHomes.has(id) || (!isShared(collection) && (await this.#hasFileIn(id)))) return id;
    }
    return undefined;
  }

  async #hasFileIn(collection: string): Promise<boolean> {
    const listed = await listAll((cursor) => listCollectionVideos(collection, { cursor, limit: 100 }));
    const sizes = new Set(listed.map((video) => video.original_bytes));
    for (const { file } of this.#videos) {
      const copies = sizes.has(file.size) ? await findCopies(file).catch(() => []) : [];
      if (copies.some((copy) => copy.collection === collection)) return true;
    }
    return false;
  }
}

function isShared({ visibility, shared_with, editors, has_links, course }: Collection): boolean {
  const namesPeople = [shared_with, editors].some((list) => list?.users?.length || list?.groups?.length);
  return visibility !== 'private' || namesPeople || Boolean(has_links || course);
}
