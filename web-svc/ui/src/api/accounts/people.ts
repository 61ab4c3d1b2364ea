/** Many people at once: groups, selections, imports, and links for choosing a password. */

import type { SessionState, User } from './accounts';
import { request } from '../client';
import { api, bodyOf, patiently, PATIENCE_MS } from '../operations';
import type { components } from '../schema';

type Schemas = components['schemas'];

export type Belongings = Schemas['Belongings'];
export type Group = Schemas['Group'];
export type GroupMember = Schemas['Page_GroupMember']['items'][number];
export type RoleCount = Schemas['Page_RoleCount']['items'][number];
export type PeoplePatch = Schemas['PeoplePatch'];
export type PeopleImport = Schemas['PeopleImport'];
export type ImportNote = Schemas['ImportNote'];
export type RowProblem = Schemas['RowProblem'];
export type PasswordLink = Schemas['PasswordLink'];
export type OpenPasswordLink = Schemas['OpenPasswordLink'];

/** The limits of the server. */
export const PAGE_PEOPLE_MAX = 1_000;
export const SELECTED_PEOPLE_MAX = 1_000;
export const INVITATION_USES_MAX = 1_000;
export const LEADERS_MAX = 20;
export const LEADER_USES_MAX = 100;
export const PEOPLE_FILE_BYTES_MAX = 2 * 1024 * 1024;

export interface PeopleFilter {
  /** A part of a name or group. The exact name of a group means only this group, so that "1a" does not find 11a. */
  text: string;
  group?: string;
}

export function getPeople({ text, group }: PeopleFilter, limit: number, cursor?: string): Promise<Schemas['Page_User']> {
  const search = text ? { q: text, exact_group: true } : {};
  return bodyOf(api.GET('/api/v1/users', { params: { query: { ...search, group, limit, cursor } } }));
}

/** The creators and administrators who are not disabled. */
export async function getStaff(): Promise<User[]> {
  const { items } = await bodyOf(api.GET('/api/v1/users', { params: { query: { staff: true } } }));
  // During an upgrade, an older web service may answer, which lists everybody.
  return items.filter(({ role, disabled }) => role !== 'viewer' && !disabled);
}

export async function getRoleCounts(): Promise<RoleCount[]> {
  return (await bodyOf(api.GET('/api/v1/role-counts'))).items;
}

export async function getGroups(): Promise<Group[]> {
  return (await bodyOf(api.GET('/api/v1/groups'))).items;
}

export async function addGroup(name: string): Promise<void> {
  await api.POST('/api/v1/groups', { body: { name } });
}

export async function renameGroup(name: string, newName: string): Promise<void> {
  await api.PATCH('/api/v1/groups', { params: { query: { name } }, body: { name: newName }, fetch: patiently });
}

export async function deleteGroup(name: string): Promise<void> {
  await api.DELETE('/api/v1/groups', { params: { query: { name } }, fetch: patiently });
}

export async function endGroupShares(name: string): Promise<void> {
  await api.DELETE('/api/v1/group-shares', { params: { query: { name } }, fetch: patiently });
}

export async function setLeaders(name: string, users: string[]): Promise<void> {
  await api.PUT('/api/v1/groups/leaders', { params: { query: { name } }, body: { users } });
}

export async function getMembers(name: string): Promise<GroupMember[]> {
  return (await bodyOf(api.GET('/api/v1/groups/members', { params: { query: { name } } }))).items;
}

export async function removeMember(name: string, id: string): Promise<void> {
  await api.DELETE('/api/v1/groups/members/{id}', { params: { path: { id }, query: { name } } });
}

export async function changeUsers(patch: PeoplePatch): Promise<User[]> {
  return (await bodyOf(api.PATCH('/api/v1/users', { body: patch, fetch: patiently }))).items;
}

/** The server reads the file, so that the page and `tritonctl` agree. */
export async function importUsers(file: ArrayBuffer, isPreview: boolean, sendsLinks = false): Promise<PeopleImport> {
  const init = { method: 'POST', headers: { 'content-type': 'text/csv' }, body: file };
  const response = await request(`/api/v1/user-imports?dry_run=${isPreview}${sendsLinks ? '&send_links=true' : ''}`, init, PATIENCE_MS);
  return (await response.json()) as PeopleImport;
}

export function getBelongings(id: string): Promise<Belongings> {
  return bodyOf(api.GET('/api/v1/users/{id}/belongings', { params: { path: { id } } }));
}

/** Returns the belongings that are left. */
export function handOver(id: string, body: Schemas['Handover']): Promise<Belongings> {
  return bodyOf(api.PATCH('/api/v1/users/{id}/belongings', { params: { path: { id } }, body, fetch: patiently }));
}

export function addPasswordLink(id: string): Promise<PasswordLink> {
  return bodyOf(api.POST('/api/v1/users/{id}/password-link', { params: { path: { id } } }));
}

export function getPasswordLink(token: string): Promise<OpenPasswordLink> {
  return bodyOf(api.GET('/api/v1/password-links/{token}', { params: { path: { token } } }));
}

/** Sets the password and signs in. */
export function choosePassword(token: string, password: string): Promise<SessionState> {
  return bodyOf(api.POST('/api/v1/password-links/{token}', { params: { path: { token } }, body: { password }, fetch: patiently }));
}
