/** Collections, the videos in them, and their hand-in links. */

import { ifMatch, reloadVideo } from '../client';
import { knownCollections, knownVideos } from '../known-records';
import { api, bodyOf } from '../operations';
import type { components, paths } from '../schema';
import type { Video, VideoPage, VideoPatch } from '../video';

type Schemas = components['schemas'];

export type Collection = Schemas['Collection'];
export type CollectionOrder = Schemas['CollectionOrder'];
export type CollectionPage = Schemas['Page_Collection'];
export type CollectionPatch = Schemas['CollectionPatch'];
export type NewCollection = Schemas['NewCollection'];
export type ChangedVideos = Schemas['ChangedVideos'];
export type HandInLink = Schemas['HandInLink'];
export type ListedHandInLink = Schemas['ListedHandInLink'];
export type MissingHandIns = Schemas['MissingHandIns'];
export type MissingPerson = Schemas['MissingPerson'];
export type OwnHandIn = Schemas['OwnHandIn'];
export type NewHandInLink = Schemas['NewHandInLink'];
export type CollectionQuery = NonNullable<paths['/api/v1/collections']['get']['parameters']['query']>;
export type EntryQuery = NonNullable<paths['/api/v1/collections/{id}/videos']['get']['parameters']['query']>;

/** The server's limit for the videos of one change. */
export const SELECTION_MAX = 1_000;

/** The address of the small preview image. Null if no video of the collection plays. */
export function coverUrl({ poster }: Collection): string | null {
  return poster ? `${poster}&small=true` : null;
}

/** The server's count includes the hand-ins that wait in their assignments. */
export function shownCount({ video_count, unreleased_count, can_manage, is_saved }: Collection): number {
  return can_manage && !is_saved ? video_count - unreleased_count : video_count;
}

export function listCollections(query: CollectionQuery, signal?: AbortSignal): Promise<CollectionPage> {
  return bodyOf(api.GET('/api/v1/collections', { params: { query }, signal }));
}

/** All collections of a list, each one once. */
export async function listOwnCollections(query: CollectionQuery): Promise<Collection[]> {
  const listed = await listAll((cursor) => listCollections({ ...query, cursor, limit: 100 }));
  return [...new Map(listed.map((collection) => [collection.id, collection])).values()];
}

/** The share dialog saves while it closes, so the next page could otherwise show the former audience. */
let lastChange: Promise<unknown> = Promise.resolve();

export async function getCollection(id: string, signal?: AbortSignal): Promise<Collection> {
  await lastChange;
  return readCollection(id, signal);
}

function readCollection(id: string, signal?: AbortSignal): Promise<Collection> {
  return bodyOf(api.GET('/api/v1/collections/{id}', { params: { path: { id } }, signal }));
}

/** The collection with the person's saved videos. */
export function getSaved(signal?: AbortSignal): Promise<Collection> {
  return bodyOf(api.GET('/api/v1/saved', { signal }));
}

export function createCollection(collection: NewCollection): Promise<Collection> {
  return bodyOf(api.POST('/api/v1/collections', { body: collection }));
}

/** Fails with status 412 unless the server still has the page's copy. A form names the `tag` with which it began. */
export function changeCollection(id: string, body: CollectionPatch, tag?: string | null): Promise<Collection> {
  const headers = (): Record<string, string> => ifMatch(tag ?? knownCollections.get(id)?.etag);
  const send = (): Promise<Collection> =>
    bodyOf(api.PATCH('/api/v1/collections/{id}', { params: { path: { id } }, headers: headers(), body }));
  const changed = knownCollections.change([id], send, readCollection);
  lastChange = changed.catch(() => undefined);
  return changed;
}

export async function deleteCollection({ id, etag }: Collection): Promise<void> {
  await knownCollections.change(
    [id],
    () => api.DELETE('/api/v1/collections/{id}', { params: { path: { id } }, headers: ifMatch(etag) }),
    readCollection,
  );
}

export async function pinCollection(id: string, isPinned: boolean): Promise<void> {
  const options = { params: { path: { id } } };
  await (isPinned ? api.PUT('/api/v1/collections/{id}/pin', options) : api.DELETE('/api/v1/collections/{id}/pin', options));
}

export function listCollectionVideos(id: string, query: EntryQuery = {}, signal?: AbortSignal): Promise<VideoPage> {
  return bodyOf(api.GET('/api/v1/collections/{id}/videos', { params: { path: { id }, query }, signal }));
}

/** The items of all pages of a list. */
export async function listAll<Item>(list: (cursor?: string) => Promise<{ items: Item[]; next_cursor?: string | null }>): Promise<Item[]> {
  const items: Item[] = [];
  let cursor: string | undefined;
  do {
    const page = await list(cursor);
    items.push(...page.items);
    cursor = page.next_cursor ?? undefined;
  } while (cursor);
  return items;
}

/** Puts videos before another one, or at the end. Videos that are not in the collection yet become shortcuts. */
export function placeVideos(id: string, ids: string[], before?: string): Promise<Schemas['Placed']> {
  return bodyOf(api.POST('/api/v1/collections/{id}/videos', { params: { path: { id } }, body: { ids, before } }));
}

/** Removes a shortcut or a loan. */
export async function removeEntry(id: string, videoId: string): Promise<void> {
  await api.DELETE('/api/v1/collections/{id}/videos/{video_id}', { params: { path: { id, video_id: videoId } } });
}

/** Makes the same change to at most `SELECTION_MAX` videos. A dry run only checks it. */
export function changeVideos(ids: string[], set: VideoPatch, dry_run = false): Promise<ChangedVideos> {
  const send = (): Promise<ChangedVideos> => {
    const tags = ids.flatMap((id) => knownVideos.get(id)?.etag ?? []);
    return bodyOf(api.PATCH('/api/v1/videos', { body: { ids, set, dry_run, if_match: tags.length === ids.length ? tags : undefined } }));
  };
  return knownVideos.change(ids, send, reloadVideo);
}

/** Like `changeVideos`, for any number of videos. */
export async function changeAllVideos(videos: { id: string }[], set: VideoPatch): Promise<void> {
  const ids = videos.map(({ id }) => id);
  for (let start = 0; start < ids.length; start += SELECTION_MAX) await changeVideos(ids.slice(start, start + SELECTION_MAX), set);
}

/** Includes expired links, because people ask who is missing after the deadline. */
export async function listHandInLinks(id: string): Promise<HandInLink[]> {
  return (await bodyOf(api.GET('/api/v1/collections/{id}/hand-in-links', { params: { path: { id }, query: { expired: true } } }))).items;
}

/** Unlike the list, it has the instructions. */
export function getHandInLink(id: string, link_id: string): Promise<HandInLink> {
  return bodyOf(api.GET('/api/v1/collections/{id}/hand-in-links/{link_id}', { params: { path: { id, link_id } } }));
}

export function listMissingHandIns(id: string, link_id: string, group?: string): Promise<MissingHandIns> {
  return bodyOf(
    api.GET('/api/v1/collections/{id}/hand-in-links/{link_id}/missing', { params: { path: { id, link_id }, query: { group } } }),
  );
}

export function addHandInLink(id: string, link: NewHandInLink): Promise<HandInLink> {
  return bodyOf(api.POST('/api/v1/collections/{id}/hand-in-links', { params: { path: { id } }, body: link }));
}

export function changeHandInLink(id: string, link_id: string, body: Schemas['HandInLinkPatch']): Promise<HandInLink> {
  return bodyOf(api.PATCH('/api/v1/collections/{id}/hand-in-links/{link_id}', { params: { path: { id, link_id } }, body }));
}

/** The videos that have arrived through a link. Without a link, the waiting ones whose assignment is gone. */
export async function listHandIns(id: string, link?: string): Promise<Video[]> {
  const filter = link ? { hand_in_link: link } : { unreleased: true, without_assignment: true };
  const videos = await listAll((cursor) => listCollectionVideos(id, { ...filter, cursor }));
  // An older web service ignores the filter.
  return videos.filter(({ hand_in }) => hand_in && (!link || hand_in.link === link));
}

export async function endHandInLink(id: string, linkId: string): Promise<void> {
  await api.DELETE('/api/v1/collections/{id}/hand-in-links/{link_id}', { params: { path: { id, link_id: linkId } } });
}
