/** The collections into which this visit uploads. */

import { SvelteMap } from 'svelte/reactivity';
import { changeVideos, createCollection, getCollection, listCollectionVideos, type Collection } from '../../api/collections';
import { TITLE_CHARS_MAX, type Video } from '../../api/video';
import { titleFromFileName } from '../../lib/format';
import { m } from '../../paraglide/messages';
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

/** The home of an upload as it is now. Its video only knows how it was at the end of the upload. */
export function homeOf({ collection, video }: UploadItem): Video['home'] {
  const home = collection ? destinations.get(collection) : undefined;
  if (!home) return null;
  return { title: home.title, visibility: home.visibility, shared_with: home.shared_with, has_links: video?.home?.has_links ?? null };
}

/** Returns a test for files that the collection has already, by their title and their exact size. */
export async function filesIn(id: string): Promise<(file: File) => boolean> {
  const videos: Video[] = [];
  let cursor: string | undefined;
  do {
    const page = await listCollectionVideos(id, { cursor });
    videos.push(...page.items.filter(({ state }) => state !== 'uploading'));
    cursor = page.next_cursor ?? undefined;
  } while (cursor);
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
