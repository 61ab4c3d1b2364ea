/** RFC 9457 problem documents, and how a failed request is told to a person. */

import { language } from '../utilities/language.svelte';
import { m } from '../paraglide/messages';
import { CODE_TEXTS } from './problem-codes';
import type { components } from './schema';
import type { Video } from './video';

type ServerProblem = components['schemas']['Problem'];

/** A proxy's response has no `code` and no `detail`. `instance` is the request id, worth quoting to whoever runs the server. */
export type Problem = Omit<ServerProblem, 'code' | 'detail'> & Partial<Pick<ServerProblem, 'code' | 'detail'>>;

/** A request that did not succeed. `status` 0 means that no answer came at all. */
export class RequestFailed extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(problem.detail || problem.title);
    this.name = 'RequestFailed';
    this.problem = problem;
  }
}

/** An error in words for people: what happened, why, and what they can do. */
export interface Explanation {
  what: string;
  why: string | null;
  todo: string;
  reference: string | null;
}

/** Reads the body of a failed answer; a proxy's HTML page or an empty body still makes a problem. */
export function parseProblem(status: number, contentType: string | null, body: string): Problem {
  const fallback = { type: 'about:blank', title: titleOf(status), status };
  if (!contentType?.includes('json')) return fallback;
  try {
    const value: unknown = JSON.parse(body);
    if (typeof value !== 'object' || value === null) return fallback;
    const field = (name: string): string | undefined => {
      const found = (value as Record<string, unknown>)[name];
      return typeof found === 'string' && found !== '' ? found : undefined;
    };
    return {
      type: field('type') ?? fallback.type,
      code: field('code'),
      title: field('title') ?? fallback.title,
      status,
      detail: field('detail'),
      instance: field('instance'),
      needs_code: 'needs_code' in value && value.needs_code === true,
      busy: 'busy' in value && value.busy === true,
    };
  } catch {
    return fallback;
  }
}

function isOffline(): boolean {
  return globalThis.navigator?.onLine === false;
}

export function noAnswer(): RequestFailed {
  return new RequestFailed({
    type: 'about:blank',
    title: isOffline() ? m.errors_offline() : m.errors_no_answer(),
    status: 0,
    detail: m.errors_no_connection(),
  });
}

/** The server writes English texts. In other languages, the page has its own, which are less detailed. */
export function readsServerTexts(): boolean {
  return language.current === 'en';
}

/** The reason why a video could not be processed, or null if it is unknown. */
export function explainFailure({ reason, cause }: Video): string | null {
  // The server's text for its own failures has advice for programs, which have no button.
  if (readsServerTexts() && cause !== 'server') return reason ?? null;
  if (!cause) return null;
  return cause === 'file' ? m.errors_video_file() : m.errors_video_server();
}

/** The status of an answer, 0 without one, and null for defects of this page. */
export function statusOf(error: unknown): number | null {
  return error instanceof RequestFailed ? error.problem.status : null;
}

export function hasCode(error: unknown, code: string | undefined): boolean {
  return error instanceof RequestFailed && error.problem.code === code;
}

export function isGone(error: unknown): boolean {
  return [404, 410].includes(statusOf(error) ?? 0);
}

/** Returns true if a change was refused because it was based on an older state. */
export function isOutdated(error: unknown): boolean {
  return error instanceof RequestFailed && error.problem.status === 412;
}

export function isConflict(error: unknown): boolean {
  return error instanceof RequestFailed && error.problem.status === 409;
}

export function explain(error: unknown): Explanation {
  if (error instanceof RequestFailed) {
    const { type, code = '', title, detail, status, instance } = error.problem;
    const texts = CODE_TEXTS.get(code);
    if (texts) return { what: texts.what(), why: texts.showsDetail && readsServerTexts() ? (detail ?? null) : null, todo: texts.todo(), reference: null };
    // Without an answer, the texts come from the page. The server explains an outdated change for programs.
    const isReadable = status === 0 || (readsServerTexts() && !isOutdated(error));
    const what = isReadable ? title : titleOf(status, type);
    const why = isReadable && detail && detail !== title ? detail : null;
    return { what, why, todo: adviceFor(status, type), reference: instance ?? null };
  }
  const why = error instanceof Error ? error.message : String(error);
  return { what: m.errors_page(), why, todo: m.errors_do_reload_page(), reference: null };
}

/** After too many wrong passwords, the server refuses further attempts for five minutes. */
export function tooManyTries(): Explanation {
  return { what: m.errors_too_many_tries(), why: null, todo: m.errors_do_wait_five_minutes(), reference: null };
}

const TITLES: Record<number, () => string> = {
  400: m.errors_bad_request,
  401: m.errors_signed_out,
  403: m.errors_forbidden,
  404: m.errors_missing,
  409: m.errors_conflict,
  412: m.errors_outdated,
  413: m.errors_too_large,
  415: m.errors_not_a_video,
  422: m.errors_not_a_video,
  429: m.errors_too_many,
  503: m.errors_unavailable,
  507: m.errors_full,
};

function titleOf(status: number, type = ''): string {
  if (isUnprocessable(type)) return m.errors_unprocessable();
  const title = TITLES[status] ?? (status >= 500 ? m.errors_server : m.errors_refused);
  return title();
}

/** This type has the same status as files that are no videos. */
function isUnprocessable(type: string): boolean {
  return type.endsWith(':unprocessable');
}

function adviceFor(status: number, type: string): string {
  if (isUnprocessable(type)) return m.errors_do_change();
  switch (status) {
    case 0:
      return m.errors_do_connect();
    case 401:
      return m.errors_do_sign_in();
    case 403:
      return m.errors_do_ask();
    case 404:
    case 410:
      return m.errors_do_go_home();
    case 409:
    case 412:
      return m.errors_do_reload();
    case 413:
      return m.errors_do_smaller();
    case 400:
    case 415:
    case 422:
      return m.errors_do_check_file();
    case 429:
    case 503:
      return m.errors_do_wait();
    case 507:
      return m.errors_do_free_space();
    default:
      return status >= 500 ? m.errors_do_later() : m.errors_do_change();
  }
}
