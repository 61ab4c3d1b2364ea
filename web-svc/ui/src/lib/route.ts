/** The addresses of the page. Pure: the history API is in navigation.svelte.ts. */

export type Route =
  | { page: 'home' }
  | ({ page: 'videos' } & VideoFilters)
  | ({ page: 'search'; q: string } & SearchFilters)
  | { page: 'history' }
  | { page: 'upload' }
  | { page: 'watch'; id: string; start_s: number; q?: string }
  | { page: 'edit'; id: string }
  | { page: 'guest'; token: string; start_s: number }
  | { page: 'embed'; id: string; start_s: number; autoplay: boolean }
  | { page: 'embed-link'; token: string; start_s: number; autoplay: boolean }
  | { page: 'invite'; token: string }
  | { page: 'trash' }
  | { page: 'login'; next: string; problem?: ProviderProblem; invitation?: string }
  | { page: 'setup' }
  | { page: 'machines' }
  | { page: 'people' }
  | { page: 'activity'; person?: string }
  | { page: 'settings' }
  | { page: 'account' }
  | { page: 'unknown' };

const SORTS = ['oldest', 'title'] as const;
/** Without it, the newest videos are first. */
export type VideoSort = (typeof SORTS)[number];

export interface VideoFilters {
  sort?: VideoSort;
  /** Only the person's own videos. */
  mine?: boolean;
}

const PLACES = ['titles', 'spoken'] as const;
const LENGTHS = ['short', 'medium', 'long'] as const;
const AGES = ['week', 'month', 'year'] as const;

/** The names of the server's sign-in with an identity provider for what went wrong. */
const PROVIDER_PROBLEMS = ['expired', 'refused', 'unavailable', 'failed', 'no-account', 'disabled', 'no-access'] as const;
export type ProviderProblem = (typeof PROVIDER_PROBLEMS)[number];

/** The filters of a search. */
export interface SearchFilters {
  place?: (typeof PLACES)[number];
  length?: (typeof LENGTHS)[number];
  age?: (typeof AGES)[number];
}

/** Pages whose address is their name. */
type SimplePage = 'history' | 'upload' | 'trash' | 'machines' | 'people' | 'settings' | 'account' | 'setup';

export function parseRoute(pathname: string, search: string, hash = ''): Route {
  const path = pathname.length > 1 ? pathname.replace(/\/+$/, '') : pathname;
  const query = new URLSearchParams(search);
  const q = query.get('q')?.trim() ?? '';
  switch (path) {
    case '/':
    case '':
      // The address of search results was `/?q=` once.
      return q ? { page: 'search', q } : { page: 'home' };
    case '/search':
      return { page: 'search', q, place: oneOf(PLACES, query.get('place')), length: oneOf(LENGTHS, query.get('length')), age: oneOf(AGES, query.get('age')) };
    case '/videos':
      return { page: 'videos', sort: oneOf(SORTS, query.get('sort')), mine: query.get('mine') === 'true' || undefined };
    case '/activity':
      return { page: 'activity', person: query.get('person') ?? undefined };
    case '/login':
      return {
        page: 'login',
        next: safeNext(query.get('next')),
        problem: oneOf(PROVIDER_PROBLEMS, query.get('problem')),
        invitation: query.get('invitation') ?? undefined,
      };
    case '/history':
    case '/upload':
    case '/trash':
    case '/machines':
    case '/people':
    case '/settings':
    case '/account':
    case '/setup':
      return { page: path.slice(1) as SimplePage };
    default:
      return parseNamed(path, query, new URLSearchParams(hash.slice(1)));
  }
}

/** Addresses that end with an id or a token. */
function parseNamed(path: string, query: URLSearchParams, fragment: URLSearchParams): Route {
  const [, folder, encoded = '', action] = /^(\/v|\/s|\/invite|\/embed\/s|\/embed)\/([^/]+)(\/edit)?$/.exec(path) ?? [];
  const name = decodeId(encoded);
  if (!name || (action && folder !== '/v')) return { page: 'unknown' };
  if (action) return { page: 'edit', id: name };
  const start_s = parseStart(query.get('t') ?? query.get('start') ?? fragment.get('t') ?? fragment.get('start'));
  const autoplay = query.get('autoplay') === '1';
  switch (folder) {
    case '/v':
      return { page: 'watch', id: name, start_s, q: query.get('q')?.trim() || undefined };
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

/** Reads `83`, `83.5s`, `1m23s`, `1h2m3s`, `1:23` or `1:02:03`; anything else is the beginning. */
export function parseStart(text: string | null): number {
  // An end may follow after a comma, and punctuation from the sentence around the link.
  const time = (text ?? '').trim().replace(/^npt:/, '').replace(/,.*|[.;:!?)\]>]+$/, '');
  const withUnits = /^(?:(\d{1,4})h)?(?:(\d{1,6})m)?(?:(\d{1,8}(?:\.\d+)?)s?)?$/;
  const asOnAClock = /^(?:(\d{1,4}):)?(\d{1,6}):(\d{1,2}(?:\.\d+)?)$/;
  const parts = withUnits.exec(time) ?? asOnAClock.exec(time);
  const [h = 0, m = 0, s = 0] = (parts ?? []).slice(1).map((part) => Number(part ?? 0));
  return h * 3600 + m * 60 + s;
}

export function videosPath({ sort, mine }: VideoFilters = {}): string {
  return withQuery('/videos', { sort, mine: mine ? 'true' : undefined });
}

/** The list of changes. With `person`, only changes by or about this person. */
export function activityPath(person?: string): string {
  return withQuery('/activity', { person });
}

export function searchPath(q: string, filters: SearchFilters = {}): string {
  return withQuery('/search', { q: q || undefined, ...filters });
}

/** The page of a video, which starts to play at `start_s`. With `q`, it marks these words in the transcript. */
export function watchPath(id: string, start_s = 0, q?: string): string {
  return withQuery(`/v/${encodeURIComponent(id)}`, { t: start_s > 0 ? String(Math.floor(start_s)) : undefined, q });
}

export function editPath(id: string): string {
  return `${watchPath(id)}/edit`;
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
  return given.length > 0 ? `${path}?${new URLSearchParams(given)}` : path;
}

function oneOf<T extends string>(values: readonly T[], value: string | null): T | undefined {
  return values.find((known) => known === value);
}

function decodeId(part: string): string | null {
  try {
    return decodeURIComponent(part);
  } catch {
    return null;
  }
}
