/** The collections into which this visit uploads. */

import { SvelteMap } from 'svelte/reactivity';
import { changeAllVideos, createCollection, getCollection, type Collection } from '../../../api/library/collections';
import { TITLE_CHARS_MAX } from '../../../api/video';
import { m } from '../../../paraglide/messages';
import { exceedsHome, isWithheld, type Shared } from '../../../video/audience/reach';
import { betweenCreations, type UploadItem } from '../upload-item.svelte';
import { compareNaturally } from './file-groups';

export const destinations = new SvelteMap<string, Collection>();

export async function loadDestination(id: string): Promise<Collection> {
  const collection = await getCollection(id);
  destinations.set(id, collection);
  return collection;
}

export function titleOfDestination(name: string): string {
  return [...name.trim()].slice(0, TITLE_CHARS_MAX).join('') || m.shell_untitled();
}

/** Creates a private collection, and returns its id. */
export async function createDestination(name: string): Promise<string> {
  const collection = await createCollection({ title: titleOfDestination(name) });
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

/** Moves uploads into a collection, in natural order. They become private, so that the collection decides. */
export function moveUploads(items: UploadItem[], collection: string): Promise<void> {
  return betweenCreations(async () => {
    // A file may have turned out to be there already, and that video keeps its audience.
    const moved = items.filter((item) => !item.collection && !item.wasThere).sort((a, b) => compareNaturally(a.name, b.name));
    for (const item of moved) await item.draft.save();
    const videos = moved.flatMap(({ id }) => (id ? [{ id }] : []));
    await changeAllVideos(videos, { collection, visibility: 'private', shared_with: { users: [], groups: [] } });
    for (const item of moved) item.enter(collection);
  });
}
