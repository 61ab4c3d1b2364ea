/** Learning platforms, their launches, and the people whom they know. */

import { api, bodyOf, patiently } from '../operations';
import type { components } from '../schema';

type Schemas = components['schemas'];

export type Platform = Schemas['Platform'];
export type LtiTool = Schemas['LtiTool'];
export type LtiStep = Schemas['LtiStep'];
export type LtiRefusal = Schemas['Page_LtiRefusal']['items'][number];
export type LaunchInfo = Schemas['LaunchInfo'];
export type GradeProgress = Schemas['GradeProgress'];
export type Picks = Schemas['Picks'];
export type Course = Schemas['Course'];
export type KnowingPlatform = Schemas['Page_KnowingPlatform']['items'][number];
export type RegistrationLink = Schemas['RegistrationLink'];

export const PICKS_MAX = 50;

export function getTool(): Promise<LtiTool> {
  return bodyOf(api.GET('/api/v1/lti/tool', { fetch: patiently }));
}

export async function listPlatforms(): Promise<Platform[]> {
  return (await bodyOf(api.GET('/api/v1/lti/platforms'))).items;
}

export async function addPlatform(body: Schemas['NewPlatform']): Promise<void> {
  await api.POST('/api/v1/lti/platforms', { body });
}

export async function changePlatform(id: string, body: Schemas['PlatformPatch']): Promise<void> {
  await api.PATCH('/api/v1/lti/platforms/{id}', { params: { path: { id } }, body });
}

export async function removePlatform(id: string): Promise<void> {
  await api.DELETE('/api/v1/lti/platforms/{id}', { params: { path: { id } }, fetch: patiently });
}

export function createRegistrationLink(): Promise<RegistrationLink> {
  return bodyOf(api.POST('/api/v1/lti/registration-links'));
}

export async function listRefusals(): Promise<LtiRefusal[]> {
  return (await bodyOf(api.GET('/api/v1/lti/refusals'))).items;
}

export function getLaunch(): Promise<LaunchInfo> {
  return bodyOf(api.GET('/api/v1/lti/session'));
}

/** The names in a launch of another window. */
export async function describeLaunch(token: string): Promise<{ person: string; platform: string }> {
  const options = { headers: { authorization: `Bearer ${token}` }, credentials: 'omit' } as const;
  const [{ user }, { platform }] = await Promise.all([
    bodyOf(api.GET('/api/v1/session', options)),
    bodyOf(api.GET('/api/v1/lti/session', options)),
  ]);
  return { person: user?.display_name ?? '', platform };
}

/** The generated type demands every field, although all of them have defaults. */
export function sendPicks(body: Partial<Picks>): Promise<Schemas['PickedLinks']> {
  return bodyOf(api.POST('/api/v1/lti/session/picks', { body: body as Picks }));
}

/** The address for the reports that count for a grade. */
export function gradePath(id: string): string {
  return `/api/v1/videos/${id}/grade`;
}

export function getGrade(id: string): Promise<GradeProgress> {
  return bodyOf(api.GET('/api/v1/videos/{id}/grade', { params: { path: { id } } }));
}

export function checkMembers(id: string): Promise<Schemas['MemberCheck']> {
  return bodyOf(api.POST('/api/v1/collections/{id}/member-check', { params: { path: { id } }, fetch: patiently }));
}

export async function listKnowingPlatforms(id: string): Promise<KnowingPlatform[]> {
  return (await bodyOf(api.GET('/api/v1/users/{id}/platforms', { params: { path: { id } } }))).items;
}

export async function joinPlatform(id: string, launch_token: string): Promise<void> {
  await api.POST('/api/v1/users/{id}/platforms', { params: { path: { id } }, body: { launch_token }, fetch: patiently });
}

export async function separatePlatform(id: string, platform_id: string): Promise<void> {
  await api.DELETE('/api/v1/users/{id}/platforms/{platform_id}', { params: { path: { id, platform_id } } });
}
