/** Starts the video with which a visit begins, and decides when the page may take the processor. */

import type { SessionState } from '../../api/accounts/accounts';
import { localPosition } from '../../api/library/local-positions';
import type { components } from '../../api/schema';
import { attendanceOf, isPlayable, type Video } from '../../api/video';
import { isIsolated } from '../../utilities/routing/isolation';
import { COURSE_PAGES, tokenInHistory } from '../../utilities/routing/launch';
import { parseRoute, type Route } from '../../utilities/routing/route';
import { sleep } from '../../utilities/sleep';
import { readChoice } from '../../utilities/storage';
import { linkedStart_s, resumeAt_s } from '../../video/details/resume-point';
import { startFirstPlayer, type FirstPlayer } from '../../video/player/start/first-player';
import { parseOptions } from '../embed/frame-options';
import { isPortrait, startsByItself, THEATRE } from '../watch/first-look';

/** While the first segments are on their way, the processor is free. So the page waits only for this much idle time. */
const LINE_PATIENCE_MS = 600;
const PROCESSOR_PATIENCE_MS = 2_500;
const CHECK_MS = 20;

/** The templates in index.html. On other pages, the place of the player depends on their content, so it starts out of sight. */
const PLACES: Partial<Record<Route['page'], string>> = { watch: 'watch', guest: 'guest', embed: 'embed', 'embed-link': 'embed' };

/** Returns when the page is due. */
export async function startFirstVideo(): Promise<void> {
  const { headStart } = window;
  if (!headStart) return;
  const routeInCourse = askInCourse(headStart);
  const route = routeInCourse ?? parseRoute(location.pathname, location.search, location.hash);
  if (!headStart.answer) return;
  let place = routeInCourse ? undefined : PLACES[route.page];
  // Undefined while the video is unknown.
  let first: FirstPlayer | null | undefined;
  const starting = start(headStart.answer.video, route, () => place).then((started) => (first = started));
  void (place ? starting.then(() => first?.requested) : Promise.resolve()).then(() => headStart.preload('page', 'controls'));

  const began_ms = performance.now();
  // Only the pauses count. A slow processor delays the checks, and would otherwise be taken for a slow line.
  for (let idle_ms = 0; place && first !== null && !first?.needsPage; idle_ms += CHECK_MS) {
    const isLineSlow = !first?.hasFiles && idle_ms >= LINE_PATIENCE_MS;
    if (isLineSlow || performance.now() - began_ms >= PROCESSOR_PATIENCE_MS) break;
    await sleep(CHECK_MS);
  }
  place = undefined;
}

async function start(loading: Promise<Video | null>, route: Route, placeNow: () => string | undefined): Promise<FirstPlayer | null> {
  const video = await loading;
  if (!video?.playback || !isPlayable(video) || video.deleted_at) return null;
  const start_s = await startOf(video, route);
  const autoplay = playsAtOnce(video, route);
  const place = placeNow();
  return startFirstPlayer({
    video,
    playback: video.playback,
    start_s,
    autoplay,
    muted: route.page.startsWith('embed') && Boolean(parseOptions(location.search, 'video').muted),
    // People have to see the note about attendance before anything counts.
    waitsForPage: !place || (autoplay && attendanceOf(video) !== null),
    place: place ? placeFor(video, place) : null,
  });
}

function playsAtOnce(video: Video, route: Route): boolean {
  // A paused broadcast would fall behind. Embedded players leave the choice to their website.
  if (video.live && (route.page === 'watch' || route.page === 'guest')) return true;
  return route.page === 'watch' ? startsByItself(route.comment) : 'autoplay' in route && route.autoplay;
}

async function startOf(video: Video, route: Route): Promise<number | undefined> {
  const asked_s = 'start_s' in route ? route.start_s : undefined;
  if (asked_s !== undefined) return linkedStart_s(video, asked_s);
  if (route.page !== 'watch') return undefined;
  const usesLocalPosition = localPosition(video.id) !== null && (await isSignedOut());
  return resumeAt_s(video, usesLocalPosition) || undefined;
}

async function isSignedOut(): Promise<boolean> {
  if (isIsolated) return true;
  const session = await fetch('/api/v1/session')
    .then((response) => response.json() as Promise<SessionState>)
    .catch(() => null);
  return !session?.user;
}

function placeFor(video: Video, name: string): HTMLElement {
  const place = Object.assign(document.createElement('div'), { id: 'first-player' });
  const template = document.getElementById(`${name}-place`);
  if (template instanceof HTMLTemplateElement) place.append(template.content.cloneNode(true));
  const watch = place.querySelector('.watch');
  watch?.classList.toggle('portrait', isPortrait(video));
  watch?.toggleAttribute('data-theatre', readChoice(THEATRE) === 'on');
  return place;
}

/** Requests the video that a learning platform opens, and returns its route. early-requests.js runs before the launch is known. */
function askInCourse(headStart: NonNullable<Window['headStart']>): Route | null {
  const content = document.querySelector<HTMLMetaElement>('meta[name=lti-step]')?.content;
  const step = content ? (JSON.parse(content) as components['schemas']['LtiStep']) : null;
  const [, course, rest = ''] = new RegExp(`^${COURSE_PAGES}([\\w-]+)(/v/.+)`).exec(location.pathname) ?? [];
  const launch =
    step?.step === 'launched'
      ? { token: step.token, collection: step.collection, route: parseRoute(`/v/${step.video ?? ''}`, '') }
      : { token: tokenInHistory(), collection: course, route: parseRoute(rest, location.search) };
  const { token, collection, route } = launch;
  if (!token || !collection || route.page !== 'watch') return null;
  const address = `/api/v1/videos/${encodeURIComponent(route.id)}?${new URLSearchParams({ collection: route.collection ?? collection })}`;
  headStart.ask(address, { headers: { authorization: `Bearer ${token}` }, credentials: 'omit' });
  return route;
}
