/** The webhooks, which tell other programs about events. */

import { api, bodyOf, patiently } from '../operations';
import type { components } from '../schema';

type Schemas = components['schemas'];

export type Webhook = Schemas['Webhook'];
export type Delivery = Schemas['Delivery'];

export const WEBHOOKS_MAX = 20;

export async function listWebhooks(signal?: AbortSignal): Promise<Webhook[]> {
  return (await bodyOf(api.GET('/api/v1/webhooks', { signal }))).items;
}

export function addWebhook(body: Schemas['NewWebhook']): Promise<Webhook> {
  return bodyOf(api.POST('/api/v1/webhooks', { body }));
}

export async function pauseWebhook(id: string, paused: boolean): Promise<void> {
  await api.PATCH('/api/v1/webhooks/{id}', { params: { path: { id } }, body: { paused } });
}

export function testWebhook(id: string): Promise<Delivery> {
  return bodyOf(api.POST('/api/v1/webhooks/{id}/test', { params: { path: { id } }, fetch: patiently }));
}

export async function deleteWebhook(id: string): Promise<void> {
  await api.DELETE('/api/v1/webhooks/{id}', { params: { path: { id } } });
}
