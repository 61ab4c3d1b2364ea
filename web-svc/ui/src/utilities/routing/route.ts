/** The addresses of the page. Pure: the history API is in navigation.svelte.ts. */

import { inCourse, launch, withoutCourse } from './launch';

export type Route =
  | { page: 'home' }
  | ({ page: 'videos' } & VideoFilters)
  | ({ page: 'search'; q: string } & SearchFilters)
  | { page: 'history' }
  | { page: 'about' }
  | { page: 'channels' }
  | { page: 'channel'; handle: string; sort?: VideoSort }
  | { page: 'collections' }
  | { page: 'collection'; id: string; q?: string; share?: boolean; confirmation?: boolean; tab?: DeskTab }
  | { page: 'saved'; q?: string }
  | ({ page: 'studio' } & StudioFilters)
  | { page: 'upload'; collection?: string }
  | { page: 'record'; collection?: string; stream?: string; live?: boolean }
  | { page: 'streams' }
  | { page: 'stream'; id: string }
  | { page: 'live'; id: string }
  | { page: 'guest-stream'; token: string }
  | { page: 'hand-in'; token: string }
  | { page: 'watch'; id: string; start_s?: number; q?: string; collection?: string; comment?: string }
  | { page: 'old-address' }
  | { page: 'questions' }
  | { page: 'edit'; id: string }
  | { page: 'cut'; id: string }
  | { page: 'statistics'; id: string; of: 'video' | 'collection' }
  | { page: 'guest'; token: string; start_s?: number }
  | { page: 'embed'; id: string; start_s?: number; autoplay: boolean }
  | { page: 'embed-link'; token: string; start_s?: number; autoplay: boolean }
  | { page: 'guest-collection'; token: string; video?: string }
  | { page: 'embed-collection'; id: string; autoplay: boolean }
  | { page: 'embed-collection-link'; token: string; autoplay: boolean }
  | { page: 'invite'; token: string }
  | { page: 'password'; token: string }
  | { page: 'mail-link'; purpose: 'confirm' | 'unsubscribe'; token: string }
  | { page: 'trash' }
  | { page: 'login'; next: string; problem?: ProviderProblem; invitation?: string }
  | { page: 'setup' }
  | { page: 'machines' }
  | { page: 'moderation' }
  | { page: 'people' }
  | { page: 'classes' }
  | { page: 'year-end' }
  | { page: 'activity'; person?: string }
  | { page: 'settings' }
  | { page: 'webhooks' }
  | { page: 'platforms' }
  | { page: 'join' }
  | { page: 'account' }
  | { page: 'help'; name?: string; anchor?: string }
  | { page: 'unknown' };

const DESK_TABS = ['assignments', 'questions', 'people'] as const;

/** The tabs of a collection for the people who manage it. Without one, it shows its videos. */
export type DeskTab = (typeof DESK_TABS)[number];

const SORTS = ['oldest', 'title', 'recorded', 'recorded-oldest', 'views'] as const;
/** Without it, the newest videos are first. */
export type VideoSort = (typeof SORTS)[number];

export interface VideoFilters {
  sort?: VideoSort;
  /** Only the person's own videos. */
  mine?: boolean;
  tag?: string;
  /** Only videos that were recorded, or else uploaded, in this year. */
  year?: string;
}

const STUDIO_SORTS = [...SORTS, 'largest'] as const;
const STUDIO_STATES = ['processing', 'failed'] as const;
const STUDIO_CAPTIONS = ['none', 'automatic'] as const;
const VISIBILITIES = ['public', 'unlisted', 'internal', 'private'] as const;

/** The filters of the page "My videos". */
export interface StudioFilters {
  q?: string;
  tag?: string;
  state?: (typeof STUDIO_STATES)[number];
  visibility?: (typeof VISIBILITIES)[number];
  captions?: (typeof STUDIO_CAPTIONS)[number];
  sort?: (typeof STUDIO_SORTS)[number];
}

const PLACES = ['titles', 'spoken'] as const;
const LENGTHS = ['short', 'medium', 'long'] as const;
const AGES = ['week', 'month', 'year', 'dates'] as const;

/** The names of the server's sign-in with an identity provider for what went wrong. */
const PROVIDER_PROBLEMS = ['expired', 'refused', 'unavailable', 'failed', 'no-account', 'disabled', 'no-access'] as const;
export type ProviderProblem = (typeof PROVIDER_PROBLEMS)[number];

/** The filters of a search. */
export interface SearchFilters {
  place?: (typeof PLACES)[number];
  length?: (typeof LENGTHS)[number];
  age?: (typeof AGES)[number];
  /** With the age `dates`: the first and the last day, such as 2026-03-01. */
  from?: string;
  to?: string;
  collection?: string;
}

/** Pages whose address is their name. */
type SimplePage =
  | 'about'
  | 'channels'
  | 'history'
  | 'questions'
  | 'collections'
  | 'streams'
  | 'trash'
  | 'machines'
  | 'moderation'
  | 'people'
  | 'classes'
  | 'settings'
  | 'webhooks'
  | 'platforms'
  | 'account'
  | 'setup';

/** The window in which somebody joins the account of a launch with their own. */
export const JOIN_PATH = '/lti/join';

export function parseRoute(pathname: string, search: string, hash = ''): Route {
  const path = withoutCourse(pathname.length > 1 ? pathname.replace(/\/+$/, '') : pathname);
  const query = new URLSearchParams(search);
  const q = query.get('q')?.trim() ?? '';
  const help = /^\/help(?:\/(.+))?$/.exec(path);
  if (help) return { page: 'help', name: help[1], anchor: hash.slice(1) || undefined };
  if (path.startsWith('/old/')) return { page: 'old-address' };
  const handle = /^\/(?:@|%40)([\w-]+)\.?$/.exec(path)?.[1];
  if (handle) return { page: 'channel', handle, sort: oneOf(SORTS, query.get('sort')) };
  switch (path) {
    case '/':
    case '':
      // The address of search results was `/?q=` once.
      return q ? { page: 'search', q } : { page: 'home' };
    case '/search':
      return {
        page: 'search',
        q,
        place: oneOf(PLACES, query.get('place')),
        length: oneOf(LENGTHS, query.get('length')),
        age: oneOf(AGES, query.get('age')),
        from: parseDay(query.get('from')),
        to: parseDay(query.get('to')),
        collection: query.get('collection') || undefined,
      };
    case '/videos':
      return {
        page: 'videos',
        sort: oneOf(SORTS, query.get('sort')),
        mine: query.get('mine') === 'true' || undefined,
        tag: query.get('tag')?.trim() || undefined,
        year: query.get('year')?.match(/^[12]\d{3}$/)?.[0],
      };
    case '/studio':
      return {
        page: 'studio',
        q: q || undefined,
        tag: query.get('tag')?.trim() || undefined,
        state: oneOf(STUDIO_STATES, query.get('state')),
        visibility: oneOf(VISIBILITIES, query.get('visibility')),
        captions: oneOf(STUDIO_CAPTIONS, query.get('captions')),
        sort: oneOf(STUDIO_SORTS, query.get('sort')),
      };
    case '/saved':
      return { page: 'saved', q: q || undefined };
    case '/upload':
      return { page: 'upload', collection: query.get('collection') || undefined };
    case '/record':
      return {
        page: 'record',
        collection: query.get('collection') || undefined,
        stream: query.get('stream') || undefined,
        live: query.has('live') || undefined,
      };
    case '/activity':
      return { page: 'activity', person: query.get('person') ?? undefined };
    case '/login':
      return {
        page: 'login',
        next: safeNext(query.get('next')),
        problem: oneOf(PROVIDER_PROBLEMS, query.get('problem')),
        invitation: query.get('invitation') ?? undefined,
      };
    case JOIN_PATH:
      return { page: 'join' };
    case '/year-end':
      return { page: 'year-end' };
    case '/about':
    case '/channels':
    case '/history':
    case '/questions':
    case '/collections':
    case '/streams':
    case '/trash':
    case '/machines':
    case '/moderation':
    case '/people':
    case '/classes':
    case '/settings':
    case '/webhooks':
    case '/platforms':
    case '/account':
    case '/setup':
      return { page: path.slice(1) as SimplePage };
    default:
      return parseNamed(path, query, new URLSearchParams(hash.slice(1)));
  }
}

/** Addresses that end with an id or a token. */
function parseNamed(path: string, query: URLSearchParams, fragment: URLSearchParams): Route {
  const [, folder, encoded = '', action] = /^(\/v|\/s|\/c|\/cs|\/streams|\/live|\/l|\/hand-in|\/invite|\/password|\/confirm|\/unsubscribe|\/embed\/c|\/embed\/cs|\/embed\/s|\/embed)\/([^/]+)(\/cut|\/edit|\/statistics)?$/.exec(path) ?? [];
  const name = decodeId(encoded);
  if (name && action === '/statistics' && (folder === '/v' || folder === '/c')) return { page: 'statistics', id: name, of: folder === '/v' ? 'video' : 'collection' };
  if (!name || (action && folder !== '/v')) return { page: 'unknown' };
  if (action === '/cut') return { page: 'cut', id: name };
  if (action) return { page: 'edit', id: name };
  const start_s = parseStart(query.get('t') ?? query.get('start') ?? fragment.get('t') ?? fragment.get('start'));
  const autoplay = query.get('autoplay') === '1';
  const q = query.get('q')?.trim() || undefined;
  switch (folder) {
    case '/v':
      return { page: 'watch', id: name, start_s, q, collection: query.get('c') || launch.collection, comment: query.get('comment') || undefined };
    case '/c':
      return { page: 'collection', id: name, q, share: query.has('share') || undefined, confirmation: query.has('confirmation') || undefined, tab: oneOf(DESK_TABS, query.get('tab')) };
    case '/cs':
      return { page: 'guest-collection', token: name, video: query.get('v') || undefined };
    case '/streams':
      return { page: 'stream', id: name };
    case '/live':
      return { page: 'live', id: name };
    case '/l':
      return { page: 'guest-stream', token: name };
    case '/hand-in':
      return { page: 'hand-in', token: name };
    case '/embed/c':
      return { page: 'embed-collection', id: name, autoplay };
    case '/embed/cs':
      return { page: 'embed-collection-link', token: name, autoplay };
    case '/password':
      return { page: 'password', token: name };
    case '/confirm':
    case '/unsubscribe':
      return { page: 'mail-link', purpose: folder === '/confirm' ? 'confirm' : 'unsubscribe', token: name };
    case '/s':
      return { page: 'guest', token: name, start_s };
    case '/embed':
      return { page: 'embed', id: name, start_s, autoplay };
    case '/embed/s':
      return { page: 'embed-link', token: name, start_s, autoplay };
    default:
      return { page: 'invite', token: name };
  }
}

/** Reads `83`, `83.5s`, `1m23s`, `1h2m3s`, `1:23` or `1:02:03`; anything else is no time. */
export function parseStart(text: string | null): number | undefined {
  // An end may follow after a comma, and punctuation from the sentence around the link.
  const time = (text ?? '').trim().replace(/^npt:/, '').replace(/,.*|[.;:!?)\]>]+$/, '');
  const withUnits = /^(?:(\d{1,4})h)?(?:(\d{1,6})m)?(?:(\d{1,8}(?:\.\d+)?)s?)?$/;
  const asOnAClock = /^(?:(\d{1,4}):)?(\d{1,6}):(\d{1,2}(?:\.\d+)?)$/;
  const parts = withUnits.exec(time) ?? asOnAClock.exec(time);
  if (!time || !parts) return undefined;
  const [h = 0, m = 0, s = 0] = parts.slice(1).map((part) => Number(part ?? 0));
  return h * 3600 + m * 60 + s;
}

export function videosPath({ sort, mine, tag, year }: VideoFilters = {}): string {
  return withQuery('/videos', { sort, mine: mine ? 'true' : undefined, tag, year });
}

export function channelPath(handle: string, sort?: VideoSort): string {
  return withQuery(`/@${handle}`, { sort });
}

export function studioPath(filters: StudioFilters = {}): string {
  return withQuery('/studio', { ...filters });
}

/** The list of changes. With `person`, only changes by or about this person. */
export function activityPath(person?: string): string {
  return withQuery('/activity', { person });
}

export function searchPath(q: string, filters: SearchFilters = {}): string {
  return withQuery('/search', { q: q || undefined, ...filters });
}

/**
 * The page of a video, which starts to play at `start_s`, or else at the saved position. With `q`, it marks these words in the
 * transcript. The next videos come from `collection`.
 */
export function watchPath(id: string, start_s?: number, q?: string, collection?: string): string {
  return withQuery(`/v/${encodeURIComponent(id)}`, { t: start_s === undefined ? undefined : String(Math.floor(start_s)), q, c: collection });
}

/** The page of a video, which shows the thread of this comment. */
export function commentPath(id: string, comment: string, collection?: string): string {
  return withQuery(watchPath(id), { c: collection, comment });
}

/** The page of a collection. With `q`, it shows the results of a search in the collection. */
export function collectionPath(id: string, q?: string): string {
  return withQuery(`/c/${encodeURIComponent(id)}`, { q: q || undefined });
}

export function deskPath(id: string, tab?: DeskTab): string {
  return withQuery(`/c/${encodeURIComponent(id)}`, { tab });
}

export function savedPath(q?: string): string {
  return withQuery('/saved', { q: q || undefined });
}

/** The upload page. With `collection`, new videos go into it. */
export function uploadPath(collection?: string): string {
  return withQuery('/upload', { collection });
}

/** The page for recording. With `collection`, the video goes into it. */
export function recordPath(collection?: string): string {
  return withQuery('/record', { collection });
}

/** The page for recording, which then sends on this stream. */
export function goLivePath(stream: string): string {
  return withQuery('/record', { stream });
}

/** The page for recording, which then goes live for the audience of this collection. */
export function goLiveInPath(collection: string): string {
  return withQuery('/record', { collection, live: '1' });
}

/** The page on which the owner sets up a stream. */
export function streamPath(id: string): string {
  return `/streams/${encodeURIComponent(id)}`;
}

/** The page of a stream for its audience. */
export function livePath(id: string): string {
  return `/live/${encodeURIComponent(id)}`;
}

/** The page behind a guest link of a collection. It begins with `video`, or else with the first one. */
export function guestCollectionPath(token: string, video?: string): string {
  return withQuery(`/cs/${encodeURIComponent(token)}`, { v: video });
}

/** The player of a collection for other websites. With a token, it uses that guest link. */
export function embedCollectionPath(id: string, token?: string): string {
  return token ? `/embed/cs/${encodeURIComponent(token)}` : `/embed/c/${encodeURIComponent(id)}`;
}

export function editPath(id: string): string {
  return `${watchPath(id)}/edit`;
}

export function cutPath(id: string): string {
  return `${watchPath(id)}/cut`;
}

export function statisticsPath(of: 'video' | 'collection', id: string): string {
  return `${of === 'video' ? watchPath(id) : collectionPath(id)}/statistics`;
}

export function guestPath(token: string): string {
  return `/s/${encodeURIComponent(token)}`;
}

export function embedPath(id: string): string {
  return `/embed/${encodeURIComponent(id)}`;
}

export function embedLinkPath(token: string): string {
  return `/embed/s/${encodeURIComponent(token)}`;
}

/** Signs in with the identity provider. The server answers this address, so the browser has to load it. */
export function providerPath(next: string, invitation?: string): string {
  return `/api/v1/session/oidc?${new URLSearchParams(invitation ? { next, invitation } : { next })}`;
}

/** The sign-in page, which returns to `next` afterwards. */
export function loginPath(next = '/'): string {
  return next === '/' ? '/login' : `/login?${new URLSearchParams({ next })}`;
}

/** Only paths of this page: a link to the sign-in page must not lead people to another site. */
export function safeNext(next: string | null): string {
  const here = 'http://here.invalid';
  // Browsers read `/\evil` like `//evil`, and drop tabs and `..`, so the parsed address decides.
  const url = next?.startsWith('/') ? parseUrl(next, here) : null;
  if (!url || url.origin !== here || url.pathname.startsWith('//') || url.pathname === '/login') return '/';
  return url.pathname + url.search;
}

/** Returns null if the text is no address. `URL.parse` does the same in newer browsers. */
export function parseUrl(text: string, base?: string): URL | null {
  try {
    return new URL(text, base);
  } catch {
    return null;
  }
}

function withQuery(path: string, values: Record<string, string | undefined>): string {
  const given = Object.entries(values).filter((entry): entry is [string, string] => entry[1] !== undefined);
  return inCourse(given.length > 0 ? `${path}?${new URLSearchParams(given)}` : path);
}

function oneOf<T extends string>(values: readonly T[], value: string | null): T | undefined {
  return values.find((known) => known === value);
}

function parseDay(text: string | null): string | undefined {
  return text && /^[0-2]\d{3}-\d\d-\d\d$/.test(text) && !Number.isNaN(Date.parse(`${text}T00:00`)) ? text : undefined;
}

function decodeId(part: string): string | null {
  try {
    return decodeURIComponent(part);
  } catch {
    return null;
  }
}
