/** The collections into which this visit uploads. */

import { SvelteMap } from 'svelte/reactivity';
import {
  changeVideos,
  createCollection,
  getCollection,
  listAll,
  listCollectionVideos,
  type Collection,
} from '../../../api/library/collections';
import { TITLE_CHARS_MAX, titleFromFileName } from '../../../api/video';
import { m } from '../../../paraglide/messages';
import { exceedsHome, isWithheld, type Shared } from '../../../video/audience/reach';
import type { UploadItem } from '../upload-item.svelte';
import { compareNaturally } from './file-groups';

export const destinations = new SvelteMap<string, Collection>();

export async function loadDestination(id: string): Promise<Collection> {
  const collection = await getCollection(id);
  destinations.set(id, collection);
  return collection;
}

/** Creates a private collection, and returns its id. */
export async function createDestination(name: string): Promise<string> {
  const title = [...name.trim()].slice(0, TITLE_CHARS_MAX).join('') || m.shell_untitled();
  const collection = await createCollection({ title });
  destinations.set(collection.id, collection);
  return collection.id;
}

export function homeOf({ collection }: UploadItem): Collection | undefined {
  return collection ? destinations.get(collection) : undefined;
}

/** The thing that says who can watch an upload. That is its home, unless the video admits further people. */
export function sharedOf(item: UploadItem): Shared {
  const [home, { visibility }] = [homeOf(item), item.draft.details];
  const isCurrent = item.latest?.id === item.id && item.latest?.visibility === visibility;
  const own: Shared = (isCurrent && item.latest) || { visibility, home, can_manage: true };
  return home && visibility === 'private' && !exceedsHome(own) && !isWithheld(own) ? home : own;
}

/** Returns a test for files that the collection has already, by their title and their exact size. */
export async function filesIn(id: string): Promise<(file: File) => boolean> {
  const listed = await listAll((cursor) => listCollectionVideos(id, { cursor }));
  const videos = listed.filter(({ state }) => state !== 'uploading');
  return (file) => videos.some(({ title, original_bytes }) => original_bytes === file.size && title === titleFromFileName(file.name));
}

/** Moves uploads into a collection, in natural order. They become private, so that the collection decides. */
export async function moveUploads(items: UploadItem[], collection: string): Promise<void> {
  for (const item of items) {
    if (item.isUnfinished) await item.create();
    await item.draft.save();
  }
  const ids = items.toSorted((a, b) => compareNaturally(a.name, b.name)).flatMap((item) => item.id ?? []);
  if (ids.length > 0) await changeVideos(ids, { collection, visibility: 'private', shared_with: { users: [], groups: [] } });
  for (const item of items) item.enter(collection);
}
