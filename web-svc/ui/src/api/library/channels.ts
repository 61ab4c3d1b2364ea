/** Channels: the public names under which people publish. */

import { request } from '../client';
import { api, bodyOf } from '../operations';
import type { components, paths } from '../schema';

type Schemas = components['schemas'];

export type Channel = Schemas['Channel'];
export type ChannelName = Schemas['ChannelName'];
export type ChannelDetails = Schemas['ChannelDetails'];
export type UpcomingStream = Schemas['UpcomingStream'];
export type ChannelQuery = NonNullable<paths['/api/v1/channels']['get']['parameters']['query']>;

/** The server waits five minutes for a picture, and needs up to 45 seconds for it. */
const PICTURE_TIMEOUT_MS = 345_000;

export function listChannels(query: ChannelQuery, signal?: AbortSignal): Promise<Schemas['Page_Channel']> {
  return bodyOf(api.GET('/api/v1/channels', { params: { query }, signal }));
}

export function getChannel(handle: string, signal?: AbortSignal): Promise<Channel> {
  return bodyOf(api.GET('/api/v1/channels/{handle}', { params: { path: { handle } }, signal }));
}

export async function followChannel(handle: string, follows: boolean): Promise<void> {
  const options = { params: { path: { handle } } };
  await (follows ? api.PUT('/api/v1/channels/{handle}/follow', options) : api.DELETE('/api/v1/channels/{handle}/follow', options));
}

export function getChannelOf(id: string): Promise<Channel> {
  return bodyOf(api.GET('/api/v1/users/{id}/channel', { params: { path: { id } } }));
}

export function saveChannel(id: string, body: ChannelDetails): Promise<Channel> {
  return bodyOf(api.PUT('/api/v1/users/{id}/channel', { params: { path: { id } }, body }));
}

export async function removeChannel(id: string): Promise<void> {
  await api.DELETE('/api/v1/users/{id}/channel', { params: { path: { id } } });
}

/** Null removes the picture. */
export async function changeChannelPicture(id: string, picture: Blob | null): Promise<Channel> {
  const init = picture ? { method: 'PUT', body: picture } : { method: 'DELETE' };
  return (await (await request(`/api/v1/users/${encodeURIComponent(id)}/channel/picture`, init, PICTURE_TIMEOUT_MS)).json()) as Channel;
}
