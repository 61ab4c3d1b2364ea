/** The videos of a collection that play in a row on a page without the frame. */

import { getCollection, listCollectionVideos } from '../../api/library/collections';
import { openCollectionLink, type SharedCollection } from '../../api/library/share-urls';
import { isPlayable, type Video } from '../../api/video';
import { appendPage } from '../../video/lists/video-pages';
import { isWithheldHere } from '../../video/audience/reach';
import { GuestLink } from './guest-link.svelte';

/** A guest link, or a collection that everybody can open. */
export type PlaylistSource = { token: string } | { id: string };

/** Chooses the videos of a page that the list shows. */
type Filter = (videos: Video[], source: PlaylistSource, password: string | null) => Promise<Video[]>;

export class Playlist extends GuestLink<SharedCollection> {
  /** True after the first video, or after somebody has chosen one. It then starts by itself. */
  hasMoved: boolean = $state(false);

  /** The title of the video that left the list while it was shown. */
  lost: string | null = $state(null);

  readonly #source: PlaylistSource;
  readonly #filter: Filter | undefined;
  #chosen: string | undefined = $state();
  #pageCount = 1;

  /** `first` is the video to begin with. */
  constructor(source: PlaylistSource, first?: string, filter?: Filter) {
    super();
    this.#source = source;
    this.#chosen = first;
    this.#filter = filter;
  }

  get videos(): Video[] {
    return this.content?.items ?? [];
  }

  get current(): Video | null {
    return this.videos.find(({ id }) => id === this.#chosen) ?? null;
  }

  /** The index of the current video, or -1. */
  get index(): number {
    return this.videos.findIndex(({ id }) => id === this.#chosen);
  }

  get previous(): Video | undefined {
    return this.videos.slice(0, this.index).findLast(isPlayable);
  }

  get hasNext(): boolean {
    return this.#next !== undefined || Boolean(this.content?.next_cursor);
  }

  play(video: Video | undefined): void {
    if (!video) return;
    this.#chosen = video.id;
    this.hasMoved = true;
    this.lost = null;
  }

  async playNext(): Promise<void> {
    if (!this.#next && this.content?.next_cursor) await this.loadMore();
    this.play(this.#next);
  }

  async loadMore(): Promise<void> {
    this.#pageCount += 1;
    await this.renew();
  }

  get #next(): Video | undefined {
    return this.videos.slice(this.index + 1).find(isPlayable);
  }

  /** Loads the earlier pages again, because the media addresses of all videos expire together. */
  protected async request(password: string | null, signal: AbortSignal): Promise<SharedCollection> {
    let all = await this.#loadPage(password, undefined, signal);
    let count = 1;
    const hasChosen = () => all.items.some(({ id }) => id === this.#chosen);
    while (all.next_cursor && (count < this.#pageCount || (this.#chosen && !hasChosen()))) {
      const page = await this.#loadPage(password, all.next_cursor, signal);
      all = { ...page, items: appendPage(all.items, page, ({ id }) => id) };
      count += 1;
    }
    this.#pageCount = Math.max(this.#pageCount, count);
    if (!hasChosen() && this.current) [this.lost, this.hasMoved] = [this.current.title, false];
    if (!hasChosen()) this.#chosen = (all.items.find((video) => video.state !== 'failed') ?? all.items[0])?.id;
    return all;
  }

  protected videosOf({ items }: SharedCollection): Video[] {
    return items;
  }

  /** A teacher who is signed in also gets hand-ins and other withheld videos, which must not play in front of the class. */
  async #loadPage(password: string | null, cursor: string | undefined, signal: AbortSignal): Promise<SharedCollection> {
    const page = await this.#loadWholePage(password, cursor, signal);
    const shown = page.items.filter((video) => !isWithheldHere(video));
    return { ...page, items: (await this.#filter?.(shown, this.#source, password)) ?? shown };
  }

  async #loadWholePage(password: string | null, cursor: string | undefined, signal: AbortSignal): Promise<SharedCollection> {
    if ('token' in this.#source) return openCollectionLink(this.#source.token, password, cursor, signal);
    const { id } = this.#source;
    const [collection, page] = await Promise.all([getCollection(id, signal), listCollectionVideos(id, { cursor }, signal)]);
    return { collection, ...page, shared_by: null, link_expires_at: null };
  }
}
