/** A list of videos, which follows their changes and their processing. */

import { isAborted, listVideos, type VideoQuery } from '../../api/client';
import { knownVideos, whenTabReturns } from '../../api/known-records';
import { isActive, type Video, type VideoPage } from '../../api/video';
import { PagedList } from './paged-list.svelte';
import { refreshShown } from './video-pages';

const PAGE_VIDEOS = 24;
const REFRESH_VIDEOS_MAX = 100;
const REFRESH_MS = 2_500;

type ListVideos = (query: VideoQuery, signal: AbortSignal) => Promise<VideoPage>;

export class VideoList extends PagedList<Video> {
  readonly #query: VideoQuery;
  readonly #list: ListVideos;
  readonly #stops: (() => void)[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(query: VideoQuery, pageVideos = PAGE_VIDEOS, list: ListVideos = listVideos) {
    super((cursor, signal) => list({ ...query, cursor, limit: pageVideos }, signal), (video) => video.id);
    this.#query = query;
    this.#list = list;
  }

  /** Loads the list, or refreshes what the back button has brought back. Call the answer when the page goes. */
  override open(): () => void {
    const close = super.open();
    this.#watch();
    void this.#refresh();
    return close;
  }

  override async load(): Promise<void> {
    this.#watch();
    await super.load();
    this.#refreshLater();
  }

  replace(video: Video): void {
    this.change(video.id, () => video);
  }

  /** The video may change before it is put back. */
  override remove(id: string): () => void {
    const [putBack, tag] = [super.remove(id), knownVideos.get(id)?.etag];
    return () => {
      putBack();
      const video = knownVideos.get(id);
      if (video?.etag && video.etag !== tag) this.#take(video);
    };
  }

  /** Call this after the processing of a video has begun again. */
  follow(): void {
    this.#refreshLater();
  }

  override close(): void {
    clearTimeout(this.#timer);
    for (const stop of this.#stops.splice(0)) stop();
    super.close();
  }

  #watch(): void {
    if (this.#stops.length > 0 || this.signal.aborted) return;
    this.#stops.push(
      knownVideos.follow((video) => this.#take(video)),
      whenTabReturns(() => void this.#refresh()),
    );
  }

  #take(video: Video): void {
    const shown = this.items.find(({ id }) => id === video.id);
    if (!shown) return;
    // The list's own action removes a video first, so that its undo can put it back.
    if (Boolean(video.deleted_at) !== Boolean(shown.deleted_at)) setTimeout(() => this.remove(video.id));
    // Only the answers about a collection have its loan.
    else this.replace({ ...video, loan: shown.loan });
  }

  #refreshLater(): void {
    clearTimeout(this.#timer);
    if (!this.signal.aborted && this.items.some(isActive)) this.#timer = setTimeout(() => void this.#refresh(), REFRESH_MS);
  }

  async #refresh(): Promise<void> {
    if (!document.hidden && !this.loading && this.items.length > 0) {
      const { items: shown, signal } = this;
      try {
        const fresh = await this.#list({ ...this.#query, limit: Math.min(REFRESH_VIDEOS_MAX, shown.length) }, signal);
        // The list may have changed in the meantime. The next round catches up.
        if (shown === this.items) this.items = refreshShown(shown, fresh);
      } catch (error) {
        if (isAborted(error)) return;
        // Keep the old state of the videos. The next round asks again.
      }
    }
    this.#refreshLater();
  }
}
