/** The video of a watch page: loaded, followed while it changes, edited, retried, deleted. */

import { cancelUpload, deleteVideo, getVideo, isAborted, retryVideo } from '../../api/client';
import { choosePoster, deleteCaption, getCaptionVersion, putCaption, type NewCaption, type PosterChoice } from '../../api/library/captions-and-poster';
import { knownVideos } from '../../api/known-records';
import { followVideo, pollVideo, type Follower } from '../../api/live';
import { explain, RequestFailed, type Explanation } from '../../api/problem';
import { isActive, isTranscribing, type Caption, type TextKind, type Video } from '../../api/video';
import { session } from '../../api/session.svelte';
import { resumeAt_s } from './resume-point';

/** The clock of this device may be a little ahead of the server's. */
const END_SLACK_MS = 2_000;
/** Timers overflow after 24 days. */
const END_WAIT_MAX_MS = 86_400_000;

/** The video of the page that was opened last. */
let current: WatchedVideo | null = null;

/** Loads the video of the open page again. A task can outlive the page on which it began. */
export async function renewOpenVideo(): Promise<void> {
  await current?.renew();
}

export class WatchedVideo {
  video: Video | null = $state.raw(null);
  /** The position at which the person continues. Only the first response of the server counts. */
  resume_s = 0;
  error: Explanation | null = $state(null);
  /** The address names no video, or none any more. */
  gone: boolean = $state(false);
  /** True if the access has ended while the page was open. */
  isLost: boolean = $state(false);

  /** The collection through which the person came. */
  readonly collection: string | undefined;
  readonly #id: string;
  readonly #abort = new AbortController();
  #unfollow: (() => void) | null = null;
  #isPolling = false;
  #isDeleting = false;
  #endTimer: ReturnType<typeof setTimeout> | undefined;
  #first: Promise<Video> | null;

  /** `first` is the answer of a request that has begun earlier. */
  constructor(id: string, first: Promise<Video> | null = null, collection?: string) {
    this.collection = collection;
    this.#id = id;
    this.#first = first;
    current = this;
    const stopFollowing = knownVideos.follow((video) => {
      if (video.id === id && this.video && !this.#isDeleting) this.replace(video);
    });
    this.#abort.signal.addEventListener('abort', stopFollowing);
  }

  async load(): Promise<void> {
    this.error = null;
    try {
      await this.latest();
    } catch (error) {
      if (isAborted(error)) return;
      this.gone = isGone(error);
      if (!this.gone) this.error = explain(error);
    }
  }

  /** Looks anew. */
  async latest(): Promise<Video> {
    const first = this.#first;
    this.#first = null;
    const video = await (first ?? getVideo(this.#id, this.#abort.signal, this.collection));
    this.#set(video);
    return video;
  }

  /** Asks for new media addresses. Returns false if there are none. */
  async renew(): Promise<boolean> {
    try {
      await this.latest();
      return !this.gone;
    } catch (error) {
      this.gone = isGone(error);
      this.isLost = this.gone && this.video !== null;
      return false;
    }
  }

  /** Shows what another part of the page has saved. */
  replace(video: Video): void {
    // Other parts do not name the collection, so their addresses and their attendance may be those of another one.
    if (this.collection && this.video?.loan?.collection !== video.loan?.collection) void this.renew();
    else this.#set(video);
  }

  async retry(): Promise<void> {
    await retryVideo(this.#id);
    await this.load();
  }

  /** Null stands for the automatic poster. */
  async choosePoster(choice: PosterChoice | null, generation?: number): Promise<void> {
    this.#set(await choosePoster(this.#id, choice, generation));
  }

  async addCaption(caption: NewCaption): Promise<Caption> {
    const added = await putCaption(this.#id, caption);
    await this.renew();
    return added;
  }

  /** Returns a function that restores the captions. The server keeps no deleted ones, so the page keeps their file. */
  async deleteCaption({ language, kind, label, etag }: Caption, of: TextKind = 'captions'): Promise<() => Promise<void>> {
    const latest = await getCaptionVersion(this.#id, language, of);
    const file = new Blob([latest.file], { type: 'text/vtt' });
    try {
      // Automatic captions may have grown since the page saw them, but they contain nobody's work.
      await deleteCaption(this.#id, language, latest.caption?.automatic ? latest.caption.etag : etag, of);
    } finally {
      // This reports no errors, because the captions can be restored even if it fails.
      await this.renew();
    }
    return async () => {
      await putCaption(this.#id, { of, language, kind, label, file, generation: latest.generation });
      // The person may have gone on from the form to the video.
      await renewOpenVideo();
    };
  }

  async delete(): Promise<void> {
    this.#stopFollowing();
    // The page leaves next, and must not say that the video is gone.
    this.#isDeleting = true;
    try {
      await (this.video?.state === 'uploading' ? cancelUpload(this.#id) : deleteVideo(this.#id));
    } catch (error) {
      this.#isDeleting = false;
      void this.load();
      throw error;
    }
  }

  close(): void {
    this.#abort.abort();
    clearTimeout(this.#endTimer);
    this.#stopFollowing();
  }

  #set(video: Video): void {
    // An answer can arrive after the page has gone.
    if (this.#abort.signal.aborted) return;
    if (!this.video) this.resume_s = resumeAt_s(video, session.user === null);
    // Only the answer to a GET says whether the video is saved.
    this.video = { ...video, saved: video.saved ?? this.video?.saved ?? null };
    this.gone = Boolean(video.deleted_at);
    this.#follow(video);
    this.#renewAtEnd(video);
  }

  /** The player would notice the end only after it has played its buffer. */
  #renewAtEnd({ available_until }: Video): void {
    clearTimeout(this.#endTimer);
    const left_ms = Date.parse(available_until ?? '') - Date.now();
    if (left_ms > 0 && left_ms < END_WAIT_MAX_MS) this.#endTimer = setTimeout(() => void this.renew(), left_ms + END_SLACK_MS);
  }

  /** The events end when the video is ready. After that, the page polls while captions or further qualities are being created. */
  #follow(video: Video): void {
    if (!isActive(video) && !isTranscribing(video) && !video.missing_qualities?.ordered) return this.#stopFollowing();
    // Events do not name the collection of a loan.
    const isPolling = !isActive(video) || Boolean(video.loan);
    if (isPolling !== this.#isPolling) this.#stopFollowing();
    this.#isPolling = isPolling;
    const follower: Follower = {
      onChange: (change) => this.#set(change.video),
      onDeleted: () => {
        this.#stopFollowing();
        this.gone = true;
      },
    };
    this.#unfollow ??= isPolling ? pollVideo(this.#id, follower, this.collection) : followVideo(this.#id, follower, this.collection);
  }

  #stopFollowing(): void {
    this.#unfollow?.();
    this.#unfollow = null;
  }
}

function isGone(error: unknown): boolean {
  return error instanceof RequestFailed && [400, 404, 410].includes(error.problem.status);
}
