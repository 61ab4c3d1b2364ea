/** The requests that cut a video, change its file, and destroy it. */

import { alterVideo, ifMatch, reloadVideo, request, videoUrl } from '../client';
import { knownVideos } from '../known-records';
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
  return alterVideo(id, (headers) =>
    bodyOf(api.PUT('/api/v1/videos/{id}/cuts', { params: { path: { id }, query: { generation } }, body: { keep }, headers })),
  );
}

export function undoCuts(id: string): Promise<Video> {
  return alterVideo(id, (headers) => bodyOf(api.DELETE('/api/v1/videos/{id}/cuts', { params: { path: { id } }, headers })));
}

export function chooseSound(id: string, mended: boolean): Promise<Video> {
  return alterVideo(id, (headers) => bodyOf(api.PUT('/api/v1/videos/{id}/sound', { params: { path: { id } }, body: { mended }, headers })));
}

export function cancelReplacement(id: string): Promise<Video> {
  return alterVideo(id, (headers) => bodyOf(api.DELETE('/api/v1/videos/{id}/file', { params: { path: { id } }, headers })));
}

export function restoreFormerFile(id: string, file: string): Promise<Video> {
  return alterVideo(id, (headers) =>
    bodyOf(api.POST('/api/v1/videos/{id}/former-files/{file}/restore', { params: { path: { id, file } }, headers })),
  );
}

export function deleteFormerFile(id: string, file: string): Promise<Video> {
  return alterVideo(id, (headers) =>
    bodyOf(api.DELETE('/api/v1/videos/{id}/former-files/{file}', { params: { path: { id, file } }, headers })),
  );
}

/** Fails with status 412 if somebody has restored the video since the trash listed it. */
export async function deleteVideoForGood({ id, etag }: Video): Promise<void> {
  await knownVideos.change([id], () => request(`${videoUrl(id)}?now=true`, { method: 'DELETE', headers: ifMatch(etag) }), reloadVideo);
}
