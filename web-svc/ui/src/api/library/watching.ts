/** Watch positions, and the search. */

import { forVersion, request, VIDEOS } from '../client';
import { api, bodyOf } from '../operations';
import type { components, paths } from '../schema';
import { forgetReport, sendReport } from '../offline/reports';

type Schemas = components['schemas'];

export type FoundVideo = Schemas['Page_FoundVideo']['items'][number];
export type SeenVideo = Schemas['Page_WatchedVideo']['items'][number];
export type Sentence = Schemas['Sentence'];

type PageQuery = paths['/api/v1/history']['get']['parameters']['query'];
type SearchQuery = paths['/api/v1/search']['get']['parameters']['query'];

/** Lists may wait this long for a position that is being saved. */
const SAVE_WAIT_MS = 1_000;
let saving: Promise<unknown> = Promise.resolve();

/** Waits until the server knows the position in the video that somebody has just left. */
export function positionSaved(): Promise<unknown> {
  return Promise.race([saving, new Promise((resolve) => setTimeout(resolve, SAVE_WAIT_MS))]);
}

/** Videos that the person has begun and not finished, including the one just left. */
export async function listContinue(query: PageQuery, signal?: AbortSignal): Promise<Schemas['Page_WatchedVideo']> {
  await positionSaved();
  return bodyOf(api.GET('/api/v1/continue', { params: { query }, signal }));
}

export function listHistory(query: PageQuery, signal?: AbortSignal): Promise<Schemas['Page_WatchedVideo']> {
  return bodyOf(api.GET('/api/v1/history', { params: { query }, signal }));
}

/** The server's limit, in characters as it counts them (Unicode scalar values). */
export const QUESTION_CHARS_MAX = 500;

export function isTooLong(q: string): boolean {
  return [...q].length > QUESTION_CHARS_MAX;
}

/** The best videos and their best moments come first. */
export function searchVideos(query: SearchQuery, signal?: AbortSignal): Promise<Schemas['Page_FoundVideo']> {
  const time_zone = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  return bodyOf(api.GET('/api/v1/search', { params: { query: { ...query, time_zone, match: 'best' } }, signal }));
}

export async function savePosition(id: string, position_ms: number, generation?: number): Promise<void> {
  const url = forVersion(`${VIDEOS}/${encodeURIComponent(id)}/position`, generation);
  const body: Schemas['NewPosition'] = { position_ms: Math.round(position_ms) };
  const saved = sendReport({ url, method: 'PUT', body }, `position:${id}`);
  saving = saved.catch(() => undefined);
  await saved;
}

/** Removes a video from the person's history. */
export async function deletePosition(id: string): Promise<void> {
  forgetReport(`position:${id}`);
  await request(`${VIDEOS}/${encodeURIComponent(id)}/position`, { method: 'DELETE' });
}
