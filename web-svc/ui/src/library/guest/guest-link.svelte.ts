/** The content behind a guest link: unlocked, followed while videos are being processed, and gone when the link ends. */

import { isAborted } from '../../api/client';
import { explain, hasCode, RequestFailed, type Explanation } from '../../api/problem';
import { isActive, isTranscribing, type Video } from '../../api/video';

/** Guests get no live events, so the page asks again. */
const POLL_MS = 4_000;
/** Captions can take hours, and the server checks the link's password for every request. */
const CAPTIONS_POLL_MS = 15_000;

export abstract class GuestLink<Content> {
  content: Content | null = $state.raw(null);
  /** The link needs a password. */
  locked: boolean = $state(false);
  /** The link has expired, was ended, or never existed. */
  ended: boolean = $state(false);
  /** The link works as soon as a cut or a new file is ready. */
  waits: boolean = $state(false);
  error: Explanation | null = $state.raw(null);

  /** True if the page also asks while its tab is hidden. */
  protected readonly pollsHidden: boolean = false;
  readonly #abort = new AbortController();
  #password: string | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;

  get password(): string | null {
    return this.#password;
  }

  protected abstract request(password: string | null, signal: AbortSignal): Promise<Content>;

  protected abstract videosOf(content: Content): Video[];

  /** The time until the next request, or null if the content stays as it is. */
  protected pause_ms(content: Content, _hasPassword: boolean): number | null {
    const videos = this.videosOf(content);
    if (videos.some(isActive)) return POLL_MS;
    return videos.some(isTranscribing) ? CAPTIONS_POLL_MS : null;
  }

  async load(): Promise<void> {
    this.error = null;
    try {
      await this.#open(this.#password);
    } catch (error) {
      if (!isAborted(error) && !this.#understand(error)) this.error = explain(error);
    }
  }

  /** Throws if the password is wrong. */
  async unlock(password: string): Promise<void> {
    try {
      await this.#open(password);
    } catch (error) {
      if (statusOf(error) !== 404) throw error;
      this.#understand(error);
    }
  }

  /** Asks for new media addresses. Returns false if there are none. */
  async renew(): Promise<boolean> {
    try {
      await this.#open(this.#password);
      return true;
    } catch (error) {
      this.#understand(error);
      return false;
    }
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#abort.abort();
  }

  async #open(password: string | null): Promise<void> {
    this.content = await this.request(password, this.#abort.signal);
    this.#password = password;
    this.locked = false;
    this.waits = false;
    this.#pollLater();
  }

  #pollLater(): void {
    clearTimeout(this.#timer);
    if (this.#abort.signal.aborted || (!this.content && !this.waits)) return;
    const pause_ms = this.content ? this.pause_ms(this.content, this.#password !== null) : POLL_MS;
    if (pause_ms !== null) this.#timer = setTimeout(() => void this.#poll(), pause_ms);
  }

  async #poll(): Promise<void> {
    // After a success, `#open` has planned the next round. Without an answer, the content stays and the page asks again.
    if ((document.hidden && !this.pollsHidden) || !(await this.renew())) this.#pollLater();
  }

  /** Returns true if the error says something about the link. */
  #understand(error: unknown): boolean {
    const status = statusOf(error);
    if (status !== 401 && status !== 404) return false;
    this.content = null;
    this.locked = status === 401;
    // During an upgrade, an older web service may answer, which sends no code.
    this.waits = hasCode(error, 'video-being-edited') || (this.waits && status === 404 && hasCode(error, undefined));
    this.ended = status === 404 && !this.waits;
    this.#pollLater();
    return true;
  }
}

function statusOf(error: unknown): number | null {
  return error instanceof RequestFailed ? error.problem.status : null;
}
