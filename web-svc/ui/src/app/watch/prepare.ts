/** Loads the beginning of a video when somebody is about to open it, so that it plays at once. */

import { getVideo } from '../../api/client';
import { knownVideos } from '../../api/known-records';
import { isEncoded, type Video } from '../../api/video';
import { cutPath, editPath, parseRoute, type Route } from '../../utilities/routing/route';
import { session } from '../../api/session.svelte';
import type { PreparedPlayer } from '../../video/player/engine';
import { linkedStart_s, resumeAt_s } from '../../video/details/resume-point';
import { openVideo } from './open-video.svelte';

/** A pointer that only passes over a card does not load the video. */
const HOVER_MS = 80;
const IDLE_MS = 1_500;
/** After this time, the video may have changed. */
const FRESH_MS = 30_000;

type WatchRoute = Extract<Route, { page: 'watch' }>;

export interface PreparedVideo {
  id: string;
  video: Promise<Video>;
  player: Promise<PreparedPlayer | null>;
}

let prepared: (PreparedVideo & { start_s?: number; collection?: string; until_ms: number }) | null = null;
let timer: ReturnType<typeof setTimeout> | undefined;

/**
 * Loads the player's code while people look at a list. Until then, the connection belongs to the list. Phones load it after a tap:
 * it would make their lists hang, and many people pay for their data.
 */
export function prepareCode(): void {
  const savesData = 'connection' in navigator && (navigator.connection as { saveData?: boolean }).saveData;
  if (!savesData && matchMedia('(hover: hover)').matches) setTimeout(() => void loadCode(), IDLE_MS);
}

/** For the document: follows the pointer and the focus to the links of videos. */
export function prepareVideo(event: Event): void {
  // People also touch links when they scroll.
  if (event.type !== 'click' && event instanceof PointerEvent && event.pointerType === 'touch') return;
  const link = event.target instanceof Element ? event.target.closest('a[href]') : null;
  clearTimeout(timer);
  if (!(link instanceof HTMLAnchorElement) || link.origin !== location.origin) return;
  const route = parseRoute(link.pathname, link.search, link.hash);
  if (route.page !== 'watch' || route.id === openVideo.page?.route.id) return;
  // These pages save their changes when somebody leaves them, and the video must be loaded after that.
  if ([editPath(route.id), cutPath(route.id)].includes(location.pathname)) return;
  void loadCode();
  // A press also moves the focus, which must not delay anything.
  if (event.type === 'pointerdown' || event.type === 'click') prepare(route);
  else timer = setTimeout(() => prepare(route), HOVER_MS);
}

/** Returns the prepared beginning of a video, if there is one. The caller must destroy its player. */
export function takePrepared(id: string): PreparedVideo | null {
  clearTimeout(timer);
  const taken = prepared;
  if (taken?.id !== id || taken.until_ms < Date.now()) return null;
  prepared = null;
  return taken;
}

/** Forgets the prepared beginning of a video, because its page must not show what was loaded before a change. */
export function dropPrepared(id: string): void {
  void takePrepared(id)?.player.then((unused) => unused?.player.destroy());
}

knownVideos.follow((video) => dropPrepared(video.id));

function prepare(route: WatchRoute): void {
  const { id, start_s, collection } = route;
  if (prepared?.id === id && prepared.start_s === start_s && prepared.collection === collection && prepared.until_ms > Date.now()) return;
  void prepared?.player.then((unused) => unused?.player.destroy());
  const video = getVideo(id, undefined, collection);
  const player = loadBeginning(video, start_s).catch(() => null);
  const current = { id, start_s, collection, video, player, until_ms: Date.now() + FRESH_MS };
  prepared = current;
  // The page then asks again, because the error may be over.
  video.catch(() => {
    if (prepared === current) prepared = null;
  });
}

/** Browsers load each file only once. A failure matters only when somebody opens a video, and the page then explains it. */
function loadCode(): Promise<typeof import('../../video/player/engine')> {
  const engine = import('../../video/player/engine');
  void Promise.allSettled([engine, import('../../video/player/Player.svelte'), import('./Watch.svelte')]);
  return engine;
}

async function loadBeginning(asked: Promise<Video>, start_s: number | undefined): Promise<PreparedPlayer | null> {
  const [{ preparePlayer }, video] = await Promise.all([loadCode(), asked]);
  // The beginning of a growing video would be out of date soon.
  if (!video.playback || !isEncoded(video)) return null;
  return preparePlayer({ ...video.playback, complete: true, start_s: startOf(video, start_s) });
}

function startOf(video: Video, start_s: number | undefined): number {
  return start_s === undefined ? resumeAt_s(video, session.user === null) : linkedStart_s(video, start_s);
}
