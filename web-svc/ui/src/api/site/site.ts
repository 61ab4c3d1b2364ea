/** The settings of the site. Everybody can read them, and administrators can change them. */

import { request } from '../client';
import { api, bodyOf } from '../operations';
import type { components } from '../schema';

export type Site = components['schemas']['Site'];
export type SitePatch = components['schemas']['SitePatch'];
export type FrontPage = components['schemas']['FrontPage'];

export const SITE_DESCRIPTION_CHARS_MAX = 300;
export const LEGAL_URL_CHARS_MAX = 2000;
export const LOGO_BYTES_MAX = 2 * 1024 * 1024;

/** The server waits five minutes for a picture, and needs up to 45 seconds for it. */
const LOGO_TIMEOUT_MS = 345_000;

export function getSite(): Promise<Site> {
  return bodyOf(api.GET('/api/v1/site'));
}

export function getFrontPage(signal?: AbortSignal): Promise<FrontPage> {
  return bodyOf(api.GET('/api/v1/site/front-page', { signal }));
}

export function changeSite(body: SitePatch): Promise<Site> {
  return bodyOf(api.PATCH('/api/v1/site', { body }));
}

/** Null stands for the built-in logo. */
export async function changeLogo(picture: Blob | null): Promise<Site> {
  const init = picture ? { method: 'PUT', body: picture } : { method: 'DELETE' };
  return (await (await request('/api/v1/site/logo', init, LOGO_TIMEOUT_MS)).json()) as Site;
}
