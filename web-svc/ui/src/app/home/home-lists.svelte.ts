/** The lists of the home page. */

import { flushSync, type Component } from 'svelte';
import { getVideo, listVideos } from '../../api/client';
import { forgetLocalPosition, listLocalPositions } from '../../api/library/local-positions';
import { RequestFailed } from '../../api/problem';
import { session } from '../../api/session.svelte';
import type { Video } from '../../api/video';
import { deletePosition, listContinue, savePosition, type SeenVideo } from '../../api/library/watching';
import { hideCard, removeWithUndo } from '../../library/actions/video-actions';
import type { Page } from '../../video/lists/video-pages';
import { navigation } from '../../utilities/routing/navigation.svelte';
import { readChoice, saveChoice } from '../../utilities/storage';
import { m } from '../../paraglide/messages';
import { takeLastWatched } from '../../video/details/resume';
import { isBegun } from '../../video/details/resume-point';
import { VideoList } from '../../video/lists/video-list.svelte';
import { loadFrontDoor, type FrontDoor } from './front-door';

/** In a large school, many lessons are live at once. */
const LIVE_VIDEOS = 100;
/** Enough for the longest row. */
const ROW_VIDEOS = 12;
/** For people without an account, each of them is a request. */
const LOCAL_VIDEOS = 8;
/** Whole lines with 2, 3, 4, 6 and 8 columns. */
export const NEW_VIDEOS = 24;
/** The rows of live and of begun videos may delay the page for this long. */
const ROW_WAIT_MS = 1_500;
const HAD_BEGUN = 'had-begun';

export class HomeLists {
  live: Video[] = $state.raw([]);
  begun: SeenVideo[] = $state.raw([]);
  /** The next steps of an administrator. */
  Steps: Component | null = $state.raw(null);
  frontDoor: FrontDoor | null = $state.raw(null);
  readonly newest: VideoList;
  readonly #isSignedIn: boolean;
  #isLiveKnown: boolean = $state(false);
  #isBegunKnown: boolean = $state(false);
  #areStepsKnown: boolean = $state(false);
  #isFrontDoorKnown: boolean = $state(false);

  constructor(isSignedIn: boolean) {
    this.#isSignedIn = isSignedIn;
    this.newest = new VideoList({ all: isSignedIn, sort: 'published' }, NEW_VIDEOS);
  }

  /** True when all lists are there. They appear together, so that nothing moves. */
  get ready(): boolean {
    const areRowsKnown = this.#isLiveKnown && this.#isBegunKnown && this.#areStepsKnown && this.#isFrontDoorKnown;
    return areRowsKnown && (this.newest.items.length > 0 || !this.newest.loading);
  }

  /** Call the answer when the page goes. */
  open(): () => void {
    const watched = takeLastWatched();
    if (watched && this.#isBegunKnown) this.#showWatched(watched);
    void this.#loadLive();
    void this.#loadBegun();
    void this.#loadSteps();
    void this.#loadFrontDoor();
    return this.newest.open();
  }

  forget({ video, position_ms }: SeenVideo): void {
    const before = this.begun;
    const hide = () => {
      this.begun = before.filter((seen) => seen.video.id !== video.id);
      return () => (this.begun = before);
    };
    if (this.#isSignedIn) {
      void removeWithUndo(m.home_forgotten(), hide, () => deletePosition(video.id), () => savePosition(video.id, position_ms));
    } else {
      forgetLocalPosition(video.id);
      hideCard(hide);
    }
  }

  async #loadLive(): Promise<void> {
    const timer = setTimeout(() => (this.#isLiveKnown = true), ROW_WAIT_MS);
    // The home page is useful without this list.
    const fresh = await listVideos({ live: true, all: this.#isSignedIn, limit: LIVE_VIDEOS }).catch(() => null);
    clearTimeout(timer);
    // An older web service ignores the filter.
    const live = fresh?.items.filter((video) => video.live) ?? [];
    if (this.#isLiveKnown) holdStill(() => (this.live = live));
    else this.live = live;
    this.#isLiveKnown = true;
  }

  async #loadBegun(): Promise<void> {
    const timer = setTimeout(() => (this.#isBegunKnown = true), ROW_WAIT_MS);
    const shown = this.begun;
    // The home page is useful without this list.
    const fresh = await (this.#isSignedIn ? listContinue({ limit: ROW_VIDEOS }) : listBegunHere()).catch(() => null);
    clearTimeout(timer);
    // Somebody may have changed the list in the meantime.
    if (fresh && shown === this.begun) {
      saveChoice(HAD_BEGUN, fresh.items.length > 0 ? 'yes' : null);
      if (!this.#isBegunKnown) this.begun = fresh.items;
      else holdStill(() => (this.begun = fresh.items));
    }
    this.#isBegunKnown = true;
  }

  async #loadFrontDoor(): Promise<void> {
    const timer = setTimeout(() => (this.#isFrontDoorKnown = true), ROW_WAIT_MS);
    const fresh = await loadFrontDoor(this.#isSignedIn);
    clearTimeout(timer);
    if (this.#isFrontDoorKnown) holdStill(() => (this.frontDoor = fresh));
    else this.frontDoor = fresh;
    this.#isFrontDoorKnown = true;
  }

  async #loadSteps(): Promise<void> {
    const timer = setTimeout(() => (this.#areStepsKnown = true), ROW_WAIT_MS);
    if (session.isAdmin && session.hasAccount) {
      // The home page is useful without them.
      const steps = await import('../../site/settings/HomeSteps.svelte').catch(() => null);
      await steps?.prepare();
      this.Steps = steps?.default ?? null;
    }
    clearTimeout(timer);
    this.#areStepsKnown = true;
  }

  /** Most people return from a video. If the page showed its new position later, something would move. */
  #showWatched(watched: SeenVideo): void {
    const { id, duration_ms } = watched.video;
    const others = this.begun.filter(({ video }) => video.id !== id);
    const begun = isBegun(watched.position_ms, duration_ms ?? 0) ? [watched, ...others].slice(0, ROW_VIDEOS) : others;
    // If somebody has scrolled down, a row that comes or goes would change the place to which they return.
    const keepsPlace = begun.length > 0 === this.begun.length > 0;
    if (keepsPlace || navigation.opensAtTop) this.begun = begun;
  }
}

/** Returns true if the page should keep room for videos that somebody has begun. */
export function expectsBegun(): boolean {
  return readChoice(HAD_BEGUN) !== null;
}

/** The videos that somebody without an account has begun in this browser. */
async function listBegunHere(): Promise<Page<SeenVideo>> {
  const begun = listLocalPositions().filter(({ position_ms, duration_ms }) => isBegun(position_ms, duration_ms));
  const found = await Promise.all(
    begun.slice(0, LOCAL_VIDEOS).map(async ({ id, position_ms, watched_at }) => {
      try {
        return { video: await getVideo(id), position_ms, watched_at };
      } catch (error) {
        const status = error instanceof RequestFailed ? error.problem.status : 0;
        if (status === 404) forgetLocalPosition(id);
        // The video may still exist.
        if (status === 0 || status >= 500) throw error;
        return null;
      }
    }),
  );
  return { items: found.filter((seen) => seen !== null), next_cursor: null };
}

/** The row may come or go above what people look at. Some browsers would move everything below it. */
function holdStill(change: () => void): void {
  // At the top of the page, people must notice a new row, such as a lesson that has begun.
  if (scrollY <= 0) return change();
  const top_px = (): number => document.querySelector('.grid')?.getBoundingClientRect().top ?? 0;
  const before_px = top_px();
  flushSync(change);
  scrollBy(0, top_px() - before_px);
}
