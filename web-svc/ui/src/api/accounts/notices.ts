/** The notices under the bell. */

import { language } from '../../utilities/language.svelte';
import { api, bodyOf } from '../operations';
import type { components } from '../schema';

export type Notice = components['schemas']['Notice'];

export async function countUnread(signal: AbortSignal): Promise<number> {
  return (await bodyOf(api.GET('/api/v1/notifications', { params: { query: { unread: true } }, signal }))).unread;
}

/** The server writes the sentences, so it has to know the language of the page. */
export async function listNotices(): Promise<Notice[]> {
  return (await bodyOf(api.GET('/api/v1/notifications', { headers: { 'accept-language': language.current } }))).items;
}

export async function markRead(until: string): Promise<void> {
  await api.POST('/api/v1/notifications/read', { body: { until } });
}
