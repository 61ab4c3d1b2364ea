/** Invitations: addresses with which people create their own account. */

import { m } from '../../paraglide/messages';
import type { Role } from './accounts';
import { api, bodyOf } from '../operations';
import { explain, RequestFailed, type Explanation } from '../problem';
import type { components } from '../schema';

type Schemas = components['schemas'];

export type Invitation = Schemas['Invitation'];
/** An invitation as the invited person sees it. */
export type InvitationView = Schemas['OpenInvitation'];
export type NewAccount = Schemas['AcceptedInvitation'];

export const MAIL_CHECK_MS = 2000;

export async function listInvitations(): Promise<Invitation[]> {
  return (await bodyOf(api.GET('/api/v1/invitations'))).items;
}

export function addInvitation(role: Role, groups: string[], uses_max: number, email?: string): Promise<Invitation> {
  return bodyOf(api.POST('/api/v1/invitations', { body: { role, groups, uses_max, email } }));
}

export async function withdrawInvitation(id: string): Promise<void> {
  await api.DELETE('/api/v1/invitations/{token}', { params: { path: { token: id } } });
}

export function getInvitation(token: string): Promise<InvitationView> {
  return bodyOf(api.GET('/api/v1/invitations/{token}', { params: { path: { token } } }));
}

/** The same user name if nobody has it, or else a similar one. */
export async function findFreeName(token: string, name: string): Promise<string> {
  const invitation = await bodyOf(api.GET('/api/v1/invitations/{token}', { params: { path: { token }, query: { name } } }));
  return invitation.free_name ?? name;
}

/** Returns true if the state of its mail can still change. */
export function isUnsent({ mail_state }: Invitation): boolean {
  return mail_state === 'waiting' || mail_state === 'failed';
}

/** Says what has become of its mail. The text is empty if there is none. */
export function describeMail({ email: address, mail_state }: Invitation): string {
  if (!address) return '';
  if (mail_state === 'waiting') return m.mail_invitation_waiting({ address });
  return mail_state === 'failed' ? m.mail_invitation_failed({ address }) : m.mail_invitation_sent({ address });
}

export function isEnded(error: unknown): boolean {
  return error instanceof RequestFailed && error.problem.status === 404;
}

export function explainJoining(error: unknown): Explanation {
  if (isEnded(error)) {
    return { what: m.account_invitation_ended(), why: null, todo: m.account_invitation_ended_hint(), reference: null };
  }
  return explain(error);
}
