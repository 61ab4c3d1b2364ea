/** Streams: rooms that are set up once, and whose broadcasts become videos. */

import { listAll } from './collections';
import { ifMatch } from '../client';
import { api, bodyOf } from '../operations';
import type { components } from '../schema';

type Schemas = components['schemas'];

export type Stream = Schemas['Stream'];
export type NewStream = Schemas['NewStream'];
export type StreamPatch = Schemas['StreamPatch'];
export type StreamLink = Schemas['StreamLink'];
export type NewStreamLink = Schemas['NewStreamLink'];
/** A stream as a guest sees it. */
export type SharedStream = Schemas['SharedStream'];

export function listStreams(): Promise<Stream[]> {
  return listAll((cursor) => bodyOf(api.GET('/api/v1/streams', { params: { query: { cursor } } })));
}

/** The answer has the key. */
export function createStream(stream: NewStream): Promise<Stream> {
  return bodyOf(api.POST('/api/v1/streams', { body: stream }));
}

export function getStream(id: string, signal?: AbortSignal): Promise<Stream> {
  return bodyOf(api.GET('/api/v1/streams/{id}', { params: { path: { id } }, signal }));
}

/** Fails with status 412 if somebody has changed the stream since. */
export function changeStream({ id, etag }: Stream, changes: StreamPatch): Promise<Stream> {
  return bodyOf(api.PATCH('/api/v1/streams/{id}', { params: { path: { id } }, headers: ifMatch(etag), body: changes }));
}

/** The answer has the new key. */
export function replaceStreamKey(id: string): Promise<Stream> {
  return bodyOf(api.POST('/api/v1/streams/{id}/key', { params: { path: { id } } }));
}

export function reopenStream(id: string): Promise<Stream> {
  return bodyOf(api.POST('/api/v1/streams/{id}/reopen', { params: { path: { id } } }));
}

export async function deleteStream({ id, etag }: Stream): Promise<void> {
  await api.DELETE('/api/v1/streams/{id}', { params: { path: { id } }, headers: ifMatch(etag) });
}

export async function listStreamLinks(id: string): Promise<StreamLink[]> {
  return (await bodyOf(api.GET('/api/v1/streams/{id}/links', { params: { path: { id } } }))).items;
}

export function addStreamLink(id: string, link: NewStreamLink): Promise<StreamLink> {
  return bodyOf(api.POST('/api/v1/streams/{id}/links', { params: { path: { id } }, body: link }));
}

export async function endStreamLink(id: string, link_id: string): Promise<void> {
  await api.DELETE('/api/v1/streams/{id}/links/{link_id}', { params: { path: { id, link_id } } });
}

export function openStreamLink(token: string, password: string | null, signal: AbortSignal): Promise<SharedStream> {
  return bodyOf(api.POST('/api/v1/stream-links/{token}', { params: { path: { token } }, body: password ? { password } : {}, signal }));
}
