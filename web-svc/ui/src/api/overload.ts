/** Waits for a server that has too many people at once. */

import { RequestFailed } from './problem';

/** The server's `Retry-After`. */
const BUSY_PAUSE_MS = 2_000;
/** An attempt waits up to ten seconds at the server. */
const BUSY_ATTEMPTS_MAX = 20;

export const overload = {
  /** True while the player waits for its turn. The page's polls rest meanwhile. */
  isQueued: false,
  /** Tells the person why something takes long. Returns a function that ends the message. */
  showWait: (): (() => void) => () => undefined,
};

/** The random part keeps a class from returning at the same moment. */
export function spread_ms(pause_ms: number): number {
  return pause_ms * (1 + Math.random());
}

/** Repeats a request while the server says that it had no effect, because too many people ask. */
export async function whileBusy(send: () => Promise<Response>): Promise<Response> {
  let endMessage: (() => void) | undefined;
  try {
    for (let attempt = 1; attempt < BUSY_ATTEMPTS_MAX; attempt++) {
      try {
        return await send();
      } catch (error) {
        if (!(error instanceof RequestFailed && error.problem.busy)) throw error;
      }
      endMessage = overload.showWait();
      await new Promise((resolve) => setTimeout(resolve, spread_ms(BUSY_PAUSE_MS)));
    }
    return await send();
  } finally {
    endMessage?.();
  }
}
