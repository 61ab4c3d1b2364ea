/** E-mail: the test, forgotten passwords, reminders, and the links in mails. */

import { language } from '../../utilities/language.svelte';
import { api, bodyOf, patiently } from '../operations';
import { RequestFailed } from '../problem';
import type { components } from '../schema';

type Schemas = components['schemas'];

export type MailNotices = Schemas['MailNotices'];
export type MailTestResult = Schemas['MailTestResult'];
export type Reminded = Schemas['Reminded'];

export const ADDRESS_CHARS_MAX = 254;

export function testMail(to: string): Promise<MailTestResult> {
  return bodyOf(api.POST('/api/v1/mail/test', { body: { to } }));
}

/** The mail is in the language of the page, if the account has none yet. */
export async function resetPassword(name: string): Promise<void> {
  await api.POST('/api/v1/password-resets', { body: { name }, headers: { 'accept-language': language.current } });
}

export async function mailPasswordLink(id: string): Promise<void> {
  await api.POST('/api/v1/users/{id}/password-link/mail', { params: { path: { id } } });
}

export async function confirmEmail(token: string): Promise<void> {
  await api.POST('/api/v1/email-confirmations/{token}', { params: { path: { token } } });
}

export async function unsubscribe(token: string): Promise<void> {
  await api.POST('/api/v1/unsubscriptions/{token}', { params: { path: { token } } });
}

export function remindToHandIn(id: string, link_id: string): Promise<Reminded> {
  return bodyOf(
    api.POST('/api/v1/collections/{id}/hand-in-links/{link_id}/reminders', { params: { path: { id, link_id } }, fetch: patiently }),
  );
}

export function remind(id: string): Promise<Reminded> {
  return bodyOf(api.POST('/api/v1/collections/{id}/reminders', { params: { path: { id } }, fetch: patiently }));
}

export function hasStatus(error: unknown, status: number): boolean {
  return error instanceof RequestFailed && error.problem.status === status;
}
