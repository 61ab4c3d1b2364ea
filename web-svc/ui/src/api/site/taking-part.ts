/** Requests for accounts, likes and reports. */

import { api, bodyOf } from '../operations';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type AccountRequest = Schemas['Page_AccountRequest']['items'][number];
export type ContentReport = Schemas['Page_ContentReport']['items'][number];
export type Likes = Schemas['Likes'];

export const MESSAGE_CHARS_MAX = 500;

export async function requestAccount(body: Schemas['NewAccountRequest']): Promise<void> {
  await api.POST('/api/v1/account-requests', { body, parseAs: 'text' });
}

export async function listAccountRequests(): Promise<AccountRequest[]> {
  return (await bodyOf(api.GET('/api/v1/account-requests'))).items;
}

export function approveRequest(id: string): Promise<Schemas['Invitation']> {
  return bodyOf(api.POST('/api/v1/account-requests/{id}/approval', { params: { path: { id } } }));
}

export async function declineRequest(id: string): Promise<void> {
  await api.DELETE('/api/v1/account-requests/{id}', { params: { path: { id } } });
}

export function getLikes(id: string): Promise<Likes> {
  return bodyOf(api.GET('/api/v1/videos/{id}/like', { params: { path: { id } } }));
}

export function setLike(id: string, isLiked: boolean): Promise<Likes> {
  const options = { params: { path: { id } } };
  return bodyOf(isLiked ? api.PUT('/api/v1/videos/{id}/like', options) : api.DELETE('/api/v1/videos/{id}/like', options));
}

export async function sendReport(id: string, body: Schemas['NewContentReport']): Promise<void> {
  await api.POST('/api/v1/videos/{id}/reports', { params: { path: { id } }, body });
}

export async function listReports(): Promise<ContentReport[]> {
  return (await bodyOf(api.GET('/api/v1/reports'))).items;
}

export async function settleReport(id: string): Promise<void> {
  await api.DELETE('/api/v1/reports/{id}', { params: { path: { id } } });
}

export async function removeReported(id: string): Promise<void> {
  await api.POST('/api/v1/reports/{id}/removal', { params: { path: { id } } });
}
