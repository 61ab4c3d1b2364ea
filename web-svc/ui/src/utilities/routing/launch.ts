/** The launch from a learning platform that this document shows. Outside a course, it is empty and changes nothing. */

export const COURSE_PAGES = '/lti/c/';

interface Launch {
  /** The collection of the course. */
  collection?: string;
  /** Browsers drop cookies in the frames of other sites, so each request carries this token. */
  token?: string;
  /** True if the platform's link names one video. No other one follows by itself then. */
  isOfVideo?: boolean;
}

export const launch: Launch = {};

export function launchHeaders(): Record<string, string> {
  return launch.token ? { authorization: `Bearer ${launch.token}` } : {};
}

/**
 * Adds the token to the state of an entry in the history. So a reload and the back button return to the launch of that entry, also
 * if the browser forbids storage in frames.
 */
export function withLaunch(state: object): object {
  return launch.token ? { ...state, launchToken: launch.token } : state;
}

export function tokenInHistory(): string | undefined {
  return (history.state as { launchToken?: string } | null)?.launchToken;
}

/** Moves a path below that of the course, because a platform may frame only those pages. */
export function inCourse(path: string): string {
  if (!launch.collection || path.startsWith(COURSE_PAGES)) return path;
  const own = `/c/${launch.collection}`;
  const rest = path.startsWith(own) ? path.slice(own.length) : path.replace(/^\/(?=\?|$)/, '');
  return COURSE_PAGES + launch.collection + rest;
}

/** The opposite of `inCourse`, for a path without a query. */
export function withoutCourse(path: string): string {
  const base = `${COURSE_PAGES}${launch.collection}`;
  if (!launch.collection || !path.startsWith(base)) return path;
  const rest = path.slice(base.length);
  return ['', '/statistics'].includes(rest) ? `/c/${launch.collection}${rest}` : rest;
}

/** Elements cannot send the token, so they get a copy of a file that needs it. Other addresses stay as they are. */
export async function addressForElement(address: string): Promise<string> {
  if (!needsToken(address)) return address;
  const response = await fetch(address, { headers: launchHeaders() });
  if (!response.ok) throw new Error(`${address} answered ${response.status}`);
  return URL.createObjectURL(await response.blob());
}

/** Media have a grant in their address, except those of the cut editor. */
export function needsToken(address: string): boolean {
  return launch.token !== undefined && new URL(address, location.href).href.startsWith(`${location.origin}/api/`);
}
