/** The number on the bell. Every signed-in person asks for it, so hidden tabs do not. */

import { countUnread } from '../../api/accounts/notices';

const PAUSE_MS = 60_000;
/** The first request waits, so that the page's own requests come first. */
const FIRST_PAUSE_MS = 1_000;
/** The shortest time between two requests of somebody who switches between tabs. */
const RETURN_PAUSE_MS = 10_000;

export class Unread {
  count: number = $state(0);
  #request: AbortController | undefined;

  /** Keeps the number up to date, until the returned function is called. */
  follow(): () => void {
    let timer: ReturnType<typeof setTimeout> | undefined;
    let askedAt_ms = -Infinity;
    const plan = (pause_ms: number): void => {
      clearTimeout(timer);
      if (!document.hidden) timer = setTimeout(ask, pause_ms);
    };
    const ask = (): void => {
      askedAt_ms = performance.now();
      this.#request = new AbortController();
      // A failure only waits for the next round.
      countUnread(this.#request.signal).then(
        (count) => (this.count = count),
        () => undefined,
      );
      plan(PAUSE_MS);
    };
    const onVisibilityChange = (): void => plan(Math.max(0, askedAt_ms + RETURN_PAUSE_MS - performance.now()));

    plan(FIRST_PAUSE_MS);
    document.addEventListener('visibilitychange', onVisibilityChange);
    return () => {
      document.removeEventListener('visibilitychange', onVisibilityChange);
      clearTimeout(timer);
      this.clear();
    };
  }

  /** Also drops an answer that is still on its way, because it has the former number. */
  clear(): void {
    this.#request?.abort();
    this.count = 0;
  }
}
