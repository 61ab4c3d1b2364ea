/** Videos that are lent to other collections than their home, and copies of collections. */

import { api, bodyOf } from '../operations';
import type { components } from '../schema';

type Schemas = components['schemas'];

export type Loan = Schemas['Loan'];
export type NamedVideo = Schemas['NamedVideo'];
export type CopiedCollection = Schemas['CopiedCollection'];

/** Lends videos to a collection, and puts them before another one, or at the end. Shortcuts become loans. */
export async function lendVideos(id: string, ids: string[], before?: string): Promise<void> {
  await api.POST('/api/v1/collections/{id}/videos', { params: { path: { id } }, body: { ids, before, lend: true } });
}

/** Null lets the audience of the collection watch at once. */
export async function scheduleLoan(id: string, video_id: string, available_from: string | null): Promise<void> {
  await api.PATCH('/api/v1/collections/{id}/videos/{video_id}', { params: { path: { id, video_id } }, body: { available_from } });
}

/** For the people who manage both the video and the collection. */
export async function allowLentDownload(id: string, video_id: string, allow_download: boolean): Promise<void> {
  await api.PATCH('/api/v1/collections/{id}/videos/{video_id}', { params: { path: { id, video_id } }, body: { allow_download } });
}

/** For the people who manage the video. Editors of the collection use `removeEntry`. */
export async function endLoan(id: string, collection_id: string): Promise<void> {
  await api.DELETE('/api/v1/videos/{id}/loans/{collection_id}', { params: { path: { id, collection_id } } });
}

export function copyCollection(id: string, title: string, allowsDownload: boolean): Promise<CopiedCollection> {
  // An older web service refuses the field.
  const body = { title, allow_download: allowsDownload || undefined };
  return bodyOf(api.POST('/api/v1/collections/{id}/copy', { params: { path: { id } }, body }));
}
