/** Links for people without an account, and the code for other websites. */

import { api, bodyOf } from '../operations';
import { formatDate } from '../../utilities/format';
import { explain, RequestFailed, tooManyTries, type Explanation } from '../problem';
import { embedCollectionPath, embedLinkPath, embedPath } from '../../utilities/routing/route';
import { m } from '../../paraglide/messages';
import type { components } from '../schema';
import type { Video, Visibility } from '../video';

type Schemas = components['schemas'];

/** Lets people without an account watch one video or collection. */
export type ShareLink = Schemas['ShareLink'];
export type NewShareLink = Schemas['NewShareLink'];
/** A video as a guest sees it. */
export type SharedVideo = Schemas['SharedVideo'];
/** A collection and one page of its videos, as a guest sees them. */
export type SharedCollection = Schemas['SharedCollection'];

/** The requests for the guest links of one video or collection. */
export interface LinkRequests {
  list(): Promise<{ items: ShareLink[] }>;
  add(link: NewShareLink): Promise<ShareLink>;
  end(linkId: string): Promise<unknown>;
  /** Undoes the end of a link: the same address works again. */
  restore(linkId: string): Promise<ShareLink>;
}

export function linkRequests(of: 'videos' | 'collections', id: string): LinkRequests {
  const links = `/api/v1/${of}/{id}/links` as const;
  return {
    list: () => bodyOf(api.GET(links, { params: { path: { id } } })),
    add: (link) => bodyOf(api.POST(links, { params: { path: { id } }, body: link })),
    end: (link_id) => api.DELETE(`${links}/{link_id}`, { params: { path: { id, link_id } } }),
    restore: (link_id) => bodyOf(api.POST(`${links}/{link_id}/restore`, { params: { path: { id, link_id } } })),
  };
}

export function openShareLink(token: string, password: string | null, signal?: AbortSignal): Promise<SharedVideo> {
  return bodyOf(api.POST('/api/v1/links/{token}', { params: { path: { token } }, body: password ? { password } : {}, signal }));
}

export function openCollectionLink(token: string, password: string | null, cursor: string | undefined, signal?: AbortSignal): Promise<SharedCollection> {
  const body = { password: password || undefined, cursor };
  return bodyOf(api.POST('/api/v1/collection-links/{token}', { params: { path: { token } }, body, signal }));
}

export function explainLinkPassword(error: unknown): Explanation {
  const status = error instanceof RequestFailed ? error.problem.status : null;
  if (status === 401) return { what: m.sharing_wrong_password(), why: null, todo: m.sharing_wrong_password_hint(), reference: null };
  if (status === 429) return tooManyTries();
  return explain(error);
}

/** The last part of a guest link's address. */
export function tokenOf(link: ShareLink): string {
  return decodeURIComponent(new URL(link.url).pathname.split('/').pop() ?? '');
}

/** The end of the day in so many days, because pages name only the day. Undefined, which leaves the field out, stands for never. */
export function endsInDays(days: number, now_ms: number): string | undefined {
  if (days <= 0) return undefined;
  const now = new Date(now_ms);
  return new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, 23, 59, 59).toISOString();
}

/** For example "Password · until 20 December 2026 · can download". */
export function aboutLink(link: ShareLink, locale?: string): string {
  const end = link.expires_at ? m.sharing_until({ date: formatDate(link.expires_at, locale) }) : m.sharing_until_ended();
  const parts = [link.has_password && m.sharing_has_password(), end, link.download && m.sharing_can_download()].filter((part) => part !== false);
  const text = parts.join(' · ');
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Other websites can show these videos without a guest link. */
export function isOpenToAll(visibility: Visibility): boolean {
  return visibility === 'public' || visibility === 'unlisted';
}

/** HTML that shows the player on another website. With a token, it uses that guest link. */
export function embedCode(origin: string, video: Pick<Video, 'id' | 'title' | 'width' | 'height'>, token?: string): string {
  const src = origin + (token ? embedLinkPath(token) : embedPath(video.id));
  const shape = video.width && video.height ? `${video.width}/${video.height}` : '16/9';
  return frameCode(src, video.title, shape);
}

/** HTML that plays the videos of a collection on another website. With a token, it uses that guest link. */
export function collectionEmbedCode(origin: string, collection: { id: string; title: string }, token?: string): string {
  // The bar below the player needs some height, too.
  return frameCode(origin + embedCollectionPath(collection.id, token), collection.title, '16/10');
}

function frameCode(src: string, title: string, shape: string): string {
  const style = `width: 100%; aspect-ratio: ${shape}; border: 0`;
  return `<iframe src="${src}" title="${escapeAttribute(title)}" style="${style}" allow="autoplay; fullscreen; picture-in-picture"></iframe>`;
}

function escapeAttribute(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('"', '&quot;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
