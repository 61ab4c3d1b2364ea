/** The content of the pages that wait for a broadcast: for the audience of a stream, and for its guests. */

import { getVideo } from '../../../api/client';
import { RequestFailed } from '../../../api/problem';
import { getStream, openStreamLink, type SharedStream, type Stream } from '../../../api/library/streams';
import type { Video } from '../../../api/video';
import { GuestLink } from '../../guest/guest-link.svelte';

const WAITING_MS = 3_000;
/** The server checks the link's password for every request, which is slow on purpose. */
const WAITING_WITH_PASSWORD_MS = 8_000;
/** A broadcast that has begun plays a few seconds later. */
const STARTING_MS = 1_000;
/** The player learns of the end by itself. */
const PLAYING_MS = 10_000;

export function waitingPause_ms(video: Video | null, hasPassword: boolean): number {
  if (video?.live && video.playable) return PLAYING_MS;
  if (video?.live) return hasPassword ? WAITING_MS : STARTING_MS;
  return hasPassword ? WAITING_WITH_PASSWORD_MS : WAITING_MS;
}

abstract class Waiting<Content extends { video: Video | null }> extends GuestLink<Content> {
  /** People do something else while they wait. */
  protected override readonly pollsHidden = true;
  /** The id of the stream, or the token of the link. */
  protected readonly name: string;

  constructor(name: string) {
    super();
    this.name = name;
  }

  protected videosOf({ video }: Content): Video[] {
    return video ? [video] : [];
  }

  protected override pause_ms({ video }: Content, hasPassword: boolean): number {
    return waitingPause_ms(video, hasPassword);
  }
}

export class WaitingGuest extends Waiting<SharedStream> {
  protected request(password: string | null, signal: AbortSignal): Promise<SharedStream> {
    return openStreamLink(this.name, password, signal);
  }
}

export class WaitingAudience extends Waiting<{ stream: Stream; video: Video | null }> {
  protected async request(_password: string | null, signal: AbortSignal): Promise<{ stream: Stream; video: Video | null }> {
    const stream = await getStream(this.name, signal);
    try {
      return { stream, video: stream.video ? await getVideo(stream.video, signal) : null };
    } catch (error) {
      // It has just been deleted, but the stream still exists.
      if (error instanceof RequestFailed && error.problem.status === 404) return { stream, video: null };
      throw error;
    }
  }
}
