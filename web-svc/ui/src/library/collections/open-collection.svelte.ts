/** The collection of a page with its videos, as reactive state. */

import { getVideo, isAborted } from '../../api/client';
import { knownCollections, whenTabReturns } from '../../api/known-records';
import {
  getCollection,
  getSaved,
  listCollectionVideos,
  listHandInLinks,
  type Collection,
  type HandInLink,
} from '../../api/library/collections';
import type { OpenQuestion } from '../../api/library/comments';
import { api, bodyOf } from '../../api/operations';
import { explain, RequestFailed, type Explanation } from '../../api/problem';
import { isPlayable, type Video } from '../../api/video';
import { positionSaved } from '../../api/library/watching';
import type { PagedList } from '../../video/lists/paged-list.svelte';
import type { CardList } from '../actions/video-actions';
import { openQuestions } from '../comments/open-questions';
import { VideoList } from '../../video/lists/video-list.svelte';
import { session } from '../../api/session.svelte';
import { isWithheldHere } from '../../video/audience/reach';
import { isFinished } from '../../video/details/resume-point';
import { followReports } from '../statistics/progress/follow-reports';
import type { OwnProgress } from '../statistics/progress/shares';
import { pins } from './pins.svelte';

const PAGE_VIDEOS = 100;
/** Some of the next videos may not play yet. */
const FOLLOWING_MAX = 10;

/** Returns true if the page has tabs, and the buttons for teaching. */
export function hasDesk({ can_manage, is_saved }: Collection): boolean {
  return can_manage && !is_saved;
}

export class OpenCollection implements CardList {
  collection: Collection | null = $state.raw(null);
  /** Without the hand-ins that wait in their assignments. */
  videos: VideoList | null = $state.raw(null);
  /** Only the people who manage the collection get these two. */
  assignments: HandInLink[] = $state.raw([]);
  questions: PagedList<OpenQuestion> | null = $state.raw(null);
  /** The person's own attendance. */
  progress: OwnProgress | null = $state.raw(null);
  /** The lent video whose start somebody is changing. */
  scheduling: Video | null = $state.raw(null);
  /** The address names no collection that the person may open. */
  gone: boolean = $state(false);
  error: Explanation | null = $state.raw(null);

  readonly #id: string | null;
  #lastWatched: Video | null = $state.raw(null);
  #isOpen = false;
  #takesAttendance = false;
  #progressRequests = 0;
  #abort = new AbortController();

  /** Null stands for the person's saved videos. */
  constructor(id: string | null) {
    this.#id = id;
  }

  /** The shares that count for a learner. Teachers are not expected to watch, so they get none. */
  get shares(): OwnProgress['videos'] {
    return this.collection?.can_manage ? [] : (this.progress?.videos ?? []);
  }

  /** The video with which the person continues. A learner continues with an unfinished one, even after skipping to its end. */
  get resume(): Pick<Video, 'id' | 'title'> | null {
    const shares = this.shares;
    if (!shares.some(({ watched }) => watched.version ?? watched.outdated_version)) return this.#lastWatched;
    const unfinished = shares.filter((share) => !share.finished).map((share) => share.video);
    return unfinished.find(({ id }) => id === this.#lastWatched?.id) ?? unfinished[0] ?? null;
  }

  /** Loads everything, or refreshes what the back button has brought back. Call the answer when the page goes. */
  open(): () => void {
    this.#isOpen = true;
    void positionSaved().then(() => this.load());
    const stopFollowing = followReports(() => this.#loadProgress());
    const stopShowing = knownCollections.follow((changed) => changed.id === this.#id && this.collection && this.show(changed));
    const stopRenewing = whenTabReturns(() => void this.load());
    return () => {
      for (const stop of [stopFollowing, stopShowing, stopRenewing]) stop();
      this.#isOpen = false;
      this.scheduling = null;
      this.#abort.abort();
      this.videos?.close();
    };
  }

  /** Loads the collection and its videos anew. Only the last call counts. */
  async load(): Promise<void> {
    if (!this.#isOpen) return;
    this.error = null;
    this.#abort.abort();
    this.#abort = new AbortController();
    const { signal } = this.#abort;
    try {
      const collection = await (this.#id ? getCollection(this.#id, signal) : getSaved(signal));
      this.#takesAttendance = collection.takes_attendance;
      await Promise.all([this.#loadVideos(collection, signal), this.#loadProgress(), this.#loadDesk(collection, signal)]);
      this.show(collection);
      this.#lastWatched = await this.#findResume(collection, signal);
    } catch (error) {
      if (isAborted(error)) return;
      this.gone = error instanceof RequestFailed && [400, 401, 404].includes(error.problem.status);
      if (!this.gone) this.error = explain(error);
    }
  }

  /** Shows what another part of the page has saved. */
  show(collection: Collection): void {
    this.collection = collection;
    pins.replace(collection);
  }

  /** A new audience of the collection also changes that of its videos. */
  showShared(collection: Collection): void {
    this.show(collection);
    void this.load();
  }

  remove(id: string): () => void {
    const video = this.videos?.items.find((known) => known.id === id);
    if (!video || !this.videos) return () => undefined;
    const restore = this.videos.remove(id);
    this.#count(video, -1);
    return () => {
      restore();
      this.#count(video, 1);
    };
  }

  replace(video: Video): void {
    this.videos?.replace(video);
    // The video may have left the collection, or have been released.
    void this.load();
  }

  /** Changes the figures at once, because the card goes before the server knows. */
  #count(video: Video, change: 1 | -1): void {
    if (!this.collection) return;
    const { video_count, duration_ms } = this.collection;
    this.collection = {
      ...this.collection,
      video_count: video_count + change,
      duration_ms: duration_ms + change * (video.duration_ms ?? 0),
    };
  }

  /** The old list stays until the new one is as long, so that the page keeps its place. */
  async #loadVideos(collection: Collection, signal: AbortSignal): Promise<void> {
    const unreleased = hasDesk(collection) ? false : undefined;
    const videos = new VideoList({}, PAGE_VIDEOS, ({ cursor, limit }, stop) =>
      listCollectionVideos(collection.id, { cursor, limit, unreleased }, stop),
    );
    const shown = this.videos?.items.length ?? 0;
    do await videos.load();
    while (videos.nextCursor && !videos.error && videos.items.length < shown && !signal.aborted);
    if (signal.aborted) videos.close();
    signal.throwIfAborted();
    this.videos?.close();
    this.videos = videos;
  }

  /** The page is useful without it, so the former figures stay after an error. */
  async #loadProgress(): Promise<void> {
    const number = ++this.#progressRequests;
    if (!this.#id || !this.#takesAttendance || session.signedOut) {
      this.progress = null;
      return;
    }
    const asked = bodyOf(api.GET('/api/v1/collections/{id}/progress', { params: { path: { id: this.#id } } }));
    const progress = await asked.catch(() => this.progress);
    if (number === this.#progressRequests) this.progress = progress;
  }

  async #loadDesk(collection: Collection, signal: AbortSignal): Promise<void> {
    if (!hasDesk(collection)) return;
    const questions = openQuestions(collection.id);
    const [assignments] = await Promise.all([listHandInLinks(collection.id), session.open || questions.load()]);
    signal.throwIfAborted();
    this.assignments = assignments;
    this.questions = session.open ? null : questions;
  }

  /** The video that the person has watched last, or the one after it if they have finished it. */
  async #findResume({ id, last_watched }: Collection, signal: AbortSignal): Promise<Video | null> {
    if (!last_watched) return null;
    const known = this.videos?.items.find((video) => video.id === last_watched);
    const last = known ?? (await getVideo(last_watched, signal, id));
    if (isWithheldHere(last)) return null;
    if (!isFinished(last)) return last;
    const following = await listCollectionVideos(id, { after: last.id, unreleased: false, limit: FOLLOWING_MAX }, signal);
    return following.items.find((video) => isPlayable(video) && !isWithheldHere(video)) ?? null;
  }
}
