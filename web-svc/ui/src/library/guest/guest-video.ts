/** The video behind a guest link. */

import { openShareLink, type SharedVideo } from '../../api/library/share-urls';
import type { Video } from '../../api/video';
import { GuestLink } from './guest-link.svelte';

export class GuestVideo extends GuestLink<SharedVideo> {
  readonly #token: string;

  constructor(token: string) {
    super();
    this.#token = token;
  }

  protected request(password: string | null, signal: AbortSignal): Promise<SharedVideo> {
    return openShareLink(this.#token, password, signal);
  }

  protected videosOf(video: SharedVideo): Video[] {
    return [video];
  }
}
