/** The requests that begin, read and end a session. Every page loads them, so they are apart from the other code for accounts. */

import { api, bodyOf, patiently } from '../operations';
import type { SessionState } from './accounts';
import type { NewAccount } from './invitations';

export function getSession(): Promise<SessionState> {
  return bodyOf(api.GET('/api/v1/session'));
}

export function signIn(name: string, password: string, code?: string): Promise<SessionState> {
  return bodyOf(api.POST('/api/v1/session', { body: { name, password, code } }));
}

/** Returns the page at which the person signs out of the identity provider, too, if there is one. */
export async function signOut(): Promise<string | null> {
  const { response } = await api.DELETE('/api/v1/session');
  return response.headers.get('provider-sign-out');
}

/** Creates the first administrator. Without a token, the server accepts this only from its own machine. */
export function setUp(name: string, password: string, token: string | null): Promise<SessionState> {
  return bodyOf(api.POST('/api/v1/setup', { body: token ? { token, name, password } : { name, password } }));
}

/** Creates the account and signs in. */
export function acceptInvitation(token: string, account: NewAccount): Promise<SessionState> {
  return bodyOf(api.POST('/api/v1/invitations/{token}', { params: { path: { token } }, body: account, fetch: patiently }));
}
