/** A list of videos, which follows those that are being processed. */

import { isAborted, listVideos, type VideoQuery } from '../../api/client';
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
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(query: VideoQuery, pageVideos = PAGE_VIDEOS, list: ListVideos = listVideos) {
    super((cursor, signal) => list({ ...query, cursor, limit: pageVideos }, signal), (video) => video.id);
    this.#query = query;
    this.#list = list;
  }

  /** Loads the list, or refreshes what the back button has brought back. Call the answer when the page goes. */
  override open(): () => void {
    const close = super.open();
    if (this.items.length > 0) void this.#refresh();
    return close;
  }

  override async load(): Promise<void> {
    await super.load();
    this.#refreshLater();
  }

  replace(video: Video): void {
    this.change(video.id, () => video);
  }

  /** Call this after the processing of a video has begun again. */
  follow(): void {
    this.#refreshLater();
  }

  override close(): void {
    clearTimeout(this.#timer);
    super.close();
  }

  #refreshLater(): void {
    clearTimeout(this.#timer);
    if (!this.signal.aborted && this.items.some(isActive)) this.#timer = setTimeout(() => void this.#refresh(), REFRESH_MS);
  }

  async #refresh(): Promise<void> {
    if (!document.hidden && !this.loading) {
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
