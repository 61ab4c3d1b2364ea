/** Plays the uncut video as if it were cut, and knows the current frame. */

import type { Frames } from './frames';
import { clamp, nextKept, type Part } from './parts';

/** One refresh of the screen. Without it, the first removed frame would flash before each jump. */
const LOOK_AHEAD_S = 0.02;

export class Preview {
  frame: number = $state(0);
  paused: boolean = $state(true);
  /** If false, removed parts play, too. */
  skips: boolean = $state(true);

  readonly #frames: Frames;
  readonly #keep: () => Part[];
  #media: HTMLVideoElement | null = null;

  constructor(frames: Frames, keep: () => Part[]) {
    this.#frames = frames;
    this.#keep = keep;
  }

  /** Follows a media element until the returned function is called. */
  attach(media: HTMLVideoElement): () => void {
    const stop = new AbortController();
    const on = (name: string, listener: () => void): void => media.addEventListener(name, listener, { signal: stop.signal });
    let request = 0;
    const follow = (): void => {
      cancelAnimationFrame(request);
      if (media.paused) return;
      this.#advance(media);
      request = requestAnimationFrame(follow);
    };
    on('play', () => {
      this.paused = false;
      follow();
    });
    // Hidden tabs get no animation frames.
    on('timeupdate', follow);
    on('pause', () => {
      this.paused = true;
      // The picture can lag behind the clock, and people cut at the picture that they see.
      this.seek(this.frame);
    });
    on('loadeddata', () => this.seek(this.frame));
    this.#media = media;
    return () => {
      stop.abort();
      cancelAnimationFrame(request);
      this.#media = null;
    };
  }

  seek(frame: number): void {
    this.frame = clamp(Math.floor(frame), 0, this.#frames.total - 1);
    if (this.#media?.readyState) this.#media.currentTime = this.#frames.middle_s(this.frame);
  }

  pause(): void {
    this.#media?.pause();
  }

  toggle(): void {
    if (!this.#media?.paused) return this.pause();
    const keep = this.#played();
    if (nextKept(keep, this.frame + 1) === null) this.seek(keep[0]?.start ?? 0);
    // A pause or an error ends the attempt, and the loader reports errors.
    this.#media.play().catch(() => undefined);
  }

  #played(): Part[] {
    return this.skips ? this.#keep() : [{ start: 0, end: this.#frames.total }];
  }

  #advance(media: HTMLVideoElement): void {
    if (media.seeking || media.readyState < media.HAVE_CURRENT_DATA) return;
    const keep = this.#played();
    const now = this.#frames.shownAt(media.currentTime);
    const soon = nextKept(keep, now) === now ? Math.floor((media.currentTime + LOOK_AHEAD_S) * this.#frames.per_s) : now;
    const next = nextKept(keep, soon);
    if (next === soon) this.frame = now;
    else if (next !== null) this.seek(next);
    else {
      this.frame = (keep.at(-1)?.end ?? 1) - 1;
      media.pause();
    }
  }
}
