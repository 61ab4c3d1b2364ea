/** Accounts: people, their sessions, and API tokens. */

import { m } from '../../paraglide/messages';
import { api, bodyOf, patiently } from '../operations';
import { explain, RequestFailed, tooManyTries, type Explanation } from '../problem';
import type { components } from '../schema';

type Schemas = components['schemas'];

export type Role = Schemas['Role'];
export type User = Schemas['User'];
export type SessionState = Schemas['SessionInfo'];
export type NewUser = Schemas['NewUser'];
export type UserPatch = Schemas['UserPatch'];
/** A browser or program in which a person is signed in. */
export type Session = Schemas['Page_Session']['items'][number];
export type Scope = Schemas['Scope'];
export type Token = Schemas['Token'];
export type NewToken = Schemas['NewToken'];

export const PASSWORD_CHARS_MIN = 8;
export const NAME_CHARS_MAX = 64;
export const GROUP_CHARS_MAX = 512;

export const ROLES: { value: Role; name(): string; explanation(): string }[] = [
  { value: 'viewer', name: m.people_viewer, explanation: m.people_viewer_hint },
  { value: 'creator', name: m.people_creator, explanation: m.people_creator_hint },
  { value: 'admin', name: m.people_admin, explanation: m.people_admin_hint },
];

export const SCOPES: { value: Scope; name(): string }[] = [
  { value: 'read', name: m.account_scope_read },
  { value: 'upload', name: m.account_scope_upload },
  { value: 'manage', name: m.account_scope_manage },
  { value: 'admin', name: m.account_scope_admin },
];

export async function listSessions(): Promise<Session[]> {
  return (await bodyOf(api.GET('/api/v1/sessions'))).items;
}

/** Signs out a browser. It does not matter if that has happened in the meantime. */
export async function endSession(id: string): Promise<void> {
  try {
    await api.DELETE('/api/v1/sessions/{id}', { params: { path: { id } } });
  } catch (error) {
    if (!(error instanceof RequestFailed && error.problem.status === 404)) throw error;
  }
}

export async function listUsers(q = '', limit?: number): Promise<User[]> {
  return (await bodyOf(api.GET('/api/v1/users', { params: { query: { q: q || undefined, limit } } }))).items;
}

export function addUser(user: NewUser): Promise<User> {
  return bodyOf(api.POST('/api/v1/users', { body: user }));
}

export function changeUser(id: string, changes: UserPatch): Promise<User> {
  return bodyOf(api.PATCH('/api/v1/users/{id}', { params: { path: { id } }, body: changes }));
}

export async function removeUser(id: string, body: Schemas['Removal']): Promise<void> {
  await api.POST('/api/v1/users/{id}/removal', { params: { path: { id } }, body, fetch: patiently });
}

/** The address of the ZIP file with a person's data. */
export const exportPath = (id: string): string => `/api/v1/users/${id}/export`;

export async function listTokens(): Promise<Token[]> {
  return (await bodyOf(api.GET('/api/v1/tokens'))).items;
}

/** The answer is the only one that contains the secret. */
export function addToken(token: NewToken): Promise<Schemas['CreatedToken']> {
  return bodyOf(api.POST('/api/v1/tokens', { body: token }));
}

export async function revokeToken(id: string): Promise<void> {
  await api.DELETE('/api/v1/tokens/{id}', { params: { path: { id } } });
}

export function roleName(role: Role): string {
  return ROLES.find(({ value }) => value === role)?.name() ?? role;
}

/** 16 letters and digits that are hard to confuse, so that every random byte gives one without a bias. */
const LETTERS = 'acefhkmprtwxy347';

/** A first password such as `k7mp-x3ca-4wfe-ythr`, which can be read aloud. */
export function generatePassword(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  const text = Array.from(bytes, (byte) => LETTERS[byte % LETTERS.length]).join('');
  return text.replace(/(.{4})(?=.)/g, '$1-');
}

/** The token of the address that the server writes into its log: `/setup#token=…`. */
export function setupToken(hash: string): string | null {
  return new URLSearchParams(hash.replace(/^#/, '')).get('token') || null;
}

export function explainSignIn(error: unknown): Explanation {
  const status = error instanceof RequestFailed ? error.problem.status : null;
  if (status === 401) {
    return { what: m.account_wrong(), why: null, todo: m.account_wrong_hint(), reference: null };
  }
  if (status === 429) return tooManyTries();
  return explain(error);
}

/** A person or a group with which a video can be shared. */
export interface Sharee {
  kind: 'person' | 'group';
  /** The user name, or the name of the group. */
  name: string;
  label: string;
  /** The number of people in a group, if it is known. */
  members: number | null;
}

/** The server finds people by at least so many letters of their name. */
export const LETTERS_MIN = 2;

/** Finds groups and people for a part of their name. An empty part finds all groups. */
export async function findSharees(part: string): Promise<Sharee[]> {
  const [groups, people] = await Promise.all([listGroups(), part.length < LETTERS_MIN ? [] : findPeople(part)]);
  return [...groups.filter(({ name }) => contains(name, part)), ...people];
}

export async function listGroups(): Promise<Sharee[]> {
  const { items } = await bodyOf(api.GET('/api/v1/groups'));
  return items.map(({ name, members }) => ({ kind: 'group', name, label: name, members }));
}

export async function findPeople(part: string): Promise<Sharee[]> {
  const users = await listUsers(part);
  const named = users.filter(({ name, display_name }) => contains(name, part) || contains(display_name, part));
  return named.map(({ name, display_name }) => ({ kind: 'person', name, label: display_name, members: null }));
}

function contains(name: string, part: string): boolean {
  return foldedName(name).includes(foldedName(part));
}

/** The form in which names are compared, as on the server (`folded_name`). */
export function foldedName(name: string): string {
  // The lower case of the Turkish letter "İ" contains an invisible dot, which nobody types.
  return name.trim().toLowerCase().normalize('NFC').replaceAll('i\u0307', 'i');
}

const RIGHTS = { disabled: 0, viewer: 0, creator: 1, admin: 2 };

/** Returns a warning if a lower role or a disabled account would end guest links permanently, and null otherwise. */
export function linksWarning({ display_name: name, role, disabled }: User, next: Role | 'disabled'): string | null {
  if (disabled || RIGHTS[next] >= RIGHTS[role]) return null;
  return next === 'creator' ? m.people_links_of_others_end({ name }) : m.people_links_end({ name });
}

export function explainPasswordChange(error: unknown): Explanation {
  const status = error instanceof RequestFailed ? error.problem.status : 0;
  if (status === 401 || status === 403) {
    return { what: m.account_wrong_current(), why: null, todo: m.account_wrong_current_hint(), reference: null };
  }
  if (status === 429) return tooManyTries();
  return explain(error);
}

/** A token cannot do more than its owner. */
export function scopesFor(role: Role): typeof SCOPES {
  const count = { viewer: 1, creator: 3, admin: 4 }[role];
  return SCOPES.slice(0, count);
}
