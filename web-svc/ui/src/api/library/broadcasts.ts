/** Videos that are still being sent. */

import { request, videoUrl } from '../client';
import { api, bodyOf } from '../operations';
import type { components } from '../schema';
import type { Video } from '../video';

type Schemas = components['schemas'];

export type BroadcastStatus = Schemas['LiveStatus'];
export type BroadcastReason = Schemas['LiveReason'];

/** The server's limit. */
export const SLICE_BYTES_MAX = 4 * 1024 * 1024;

export function beginBroadcast(broadcast: Schemas['NewBroadcast']): Promise<Video> {
  return bodyOf(api.POST('/api/v1/broadcasts', { body: broadcast }));
}

/** A repeat with the same bytes is harmless. Fails with status 409 after the end of the broadcast. */
export async function putSlice(id: string, number: number, body: ArrayBuffer, timeout_ms: number): Promise<void> {
  const headers = { 'content-type': 'application/octet-stream' };
  await request(`${videoUrl(id)}/slices/${number}`, { method: 'PUT', headers, body }, timeout_ms);
}

/** Also answers after the end. */
export function getBroadcastStatus(id: string, signal?: AbortSignal): Promise<BroadcastStatus> {
  return bodyOf(api.GET('/api/v1/videos/{id}/live', { params: { path: { id } }, signal }));
}

export function switchLiveCaptions(id: string, live_captions: boolean): Promise<BroadcastStatus> {
  return bodyOf(api.PATCH('/api/v1/videos/{id}/live', { params: { path: { id } }, body: { live_captions } }));
}

/** Works while the page is being closed. */
export async function endBroadcast(id: string): Promise<void> {
  await request(`${videoUrl(id)}/end`, { method: 'POST', keepalive: true });
}
