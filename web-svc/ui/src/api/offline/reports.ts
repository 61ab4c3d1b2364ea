/** Reports of watching. The browser keeps them until the server has them, also for a later visit. */

import { launch } from '../../utilities/routing/launch';
import { getSession } from '../accounts/signing-in';
import { getVideo, request } from '../client';
import { spread_ms } from '../overload';
import { isGone, statusOf } from '../problem';
import { isIsolated } from '../../utilities/routing/isolation';
import { session } from '../session.svelte';
import { connection } from './connection.svelte';
import { keep, keptKeys, newKey, readKept } from './kept-work';

export interface Report {
  url: string;
  method: 'POST' | 'PUT';
  body: object;
  /** True if it does no harm when the report arrives twice. */
  isRepeatable?: boolean;
}

interface KeptReport extends Report {
  /** The collection of the launch in which it was made. */
  course: string | undefined;
}

const PREFIX = 'report:';
const RETRY_MS = 15_000;

const inFlight = new Set<string>();
let isDelivering = false;
let timer: ReturnType<typeof setTimeout> | undefined;
/** True after somebody has left the page. A hidden tab has not been left. */
let hasLeft = false;

export function startDelivery(): void {
  for (const name of ['pagehide', 'pageshow']) addEventListener(name, ({ type }) => (hasLeft = type === 'pagehide'));
  connection.whenBack(() => void deliverReports());
}

/** Throws like `request`, but keeps the report if a later attempt can succeed. It replaces a kept report of the same `name`. */
export function sendReport(report: Report, name: string = newKey('')): Promise<Response> {
  return send(PREFIX + name, { ...report, course: launch.collection });
}

export function forgetReport(name: string): void {
  keep(PREFIX + name, null);
}

/** Returns true if the browser keeps more than reports. Only its author can decide to send such work. */
export function hasUnsentTexts(): boolean {
  return keptKeys('').some((key) => !key.startsWith(PREFIX));
}

/** Sends the kept reports of the person who is signed in. */
export async function deliverReports(): Promise<void> {
  const keys = keptKeys(PREFIX).filter((key) => !inFlight.has(key));
  if (keys.length === 0) return;
  if (isDelivering) return deliverLater();
  isDelivering = true;
  try {
    // Somebody else may have signed in through another tab, and the reports would carry their cookie.
    if (!isIsolated && (await getSession()).user?.id !== session.user?.id) return;
    for (const key of keys) await deliver(key);
    dispatchEvent(new Event('reportsdelivered'));
  } catch {
    deliverLater();
  } finally {
    isDelivering = false;
  }
}

async function deliver(key: string): Promise<void> {
  const report = readKept<KeptReport>(key);
  // The token of a launch reaches only its own course.
  if (!report || (launch.token && report.course !== launch.collection)) return;
  try {
    await send(key, { ...report, url: await withFreshGrant(report.url) });
  } catch (error) {
    // The session has just been checked, so the video is really out of reach.
    if (isGone(error)) keep(key, null);
    // Other failures can be those of one report, which must not hold up the rest.
    if ([0, 503].includes(statusOf(error) ?? 0)) throw error;
  }
}

async function send(key: string, report: KeptReport): Promise<Response> {
  // A page that closes gets no answer, so it has to decide now.
  keep(key, report.isRepeatable || connection.isLost ? report : null);
  inFlight.add(key);
  try {
    const headers = { 'content-type': 'application/json' };
    // The browser finishes the request when somebody leaves the page.
    const answer = await request(report.url, { method: report.method, headers, body: JSON.stringify(report.body), keepalive: true });
    keep(key, null);
    return answer;
  } catch (error) {
    if (!mayArriveLater(report, error)) keep(key, null);
    else if (!hasLeft && !readKept(key)) keep(key, report);
    deliverLater();
    throw error;
  } finally {
    inFlight.delete(key);
  }
}

function mayArriveLater({ isRepeatable }: Report, error: unknown): boolean {
  const status = statusOf(error) ?? 0;
  // A restricted video answers 404 after the session has ended. Only statistics have a limit, so a 429 is that of a proxy.
  if (isRepeatable && [404, 429].includes(status)) return true;
  return [0, 401, 408].includes(status) || status >= 500;
}

function deliverLater(): void {
  clearTimeout(timer);
  timer = setTimeout(() => void deliverReports(), spread_ms(RETRY_MS));
}

/** The address for the statistics of a restricted video contains a grant, which expires. */
async function withFreshGrant(url: string): Promise<string> {
  const [, id, query] = /\/g\/.*\/([^/]+)\/played(.*)$/.exec(url) ?? [];
  // Guests cannot read the video at this address, so they keep their grant.
  const found = id && session.user ? await getVideo(id).catch(() => null) : null;
  const fresh = found?.playback?.played;
  return fresh ? fresh + query : url;
}
