/** The requests that cut a video and change its file. */

import { announce, request } from '../client';
import { api, bodyOf, PATIENCE_MS } from '../operations';
import type { components } from '../schema';
import type { Video } from '../video';

type Schemas = components['schemas'];

export type TimeRange = Schemas['TimeRange'];
export type Uncut = Schemas['Uncut'];
export type Waveform = Schemas['Waveform'];
export type FormerFile = Schemas['FormerFile'];

/** The server's limit for the kept parts of a video. */
export const PARTS_MAX = 200;

export function getUncut(id: string): Promise<Uncut> {
  return bodyOf(api.GET('/api/v1/videos/{id}/uncut', { params: { path: { id } } }));
}

/** The server decodes five minutes of sound for each piece, which can take long while it encodes other videos. */
export function getWaveform(id: string, piece: number, signal: AbortSignal): Promise<Waveform> {
  const fetch = (prepared: Request) => request(prepared, { signal }, PATIENCE_MS);
  return bodyOf(api.GET('/api/v1/videos/{id}/waveform', { params: { path: { id }, query: { piece } }, fetch }));
}

export function saveCuts(id: string, keep: TimeRange[], generation: number | undefined): Promise<Video> {
  return changed(api.PUT('/api/v1/videos/{id}/cuts', { params: { path: { id }, query: { generation } }, body: { keep } }));
}

export function undoCuts(id: string): Promise<Video> {
  return changed(api.DELETE('/api/v1/videos/{id}/cuts', { params: { path: { id } } }));
}

export function chooseSound(id: string, mended: boolean): Promise<Video> {
  return changed(api.PUT('/api/v1/videos/{id}/sound', { params: { path: { id } }, body: { mended } }));
}

export function cancelReplacement(id: string): Promise<Video> {
  return changed(api.DELETE('/api/v1/videos/{id}/file', { params: { path: { id } } }));
}

export function restoreFormerFile(id: string, file: string): Promise<Video> {
  return changed(api.POST('/api/v1/videos/{id}/former-files/{file}/restore', { params: { path: { id, file } } }));
}

export function deleteFormerFile(id: string, file: string): Promise<Video> {
  return changed(api.DELETE('/api/v1/videos/{id}/former-files/{file}', { params: { path: { id, file } } }));
}

async function changed(call: Promise<{ data?: Video; response: Response }>): Promise<Video> {
  const video = await bodyOf(call);
  announce(video);
  return video;
}
