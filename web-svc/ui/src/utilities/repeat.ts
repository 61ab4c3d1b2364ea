/** Asks the server again and again, one request at a time. */

/**
 * Runs `ask` now, and again after each pause, until the returned function is called. A failure only waits for the next round. The
 * pauses vary a little, so that many pages do not ask at the same moment.
 */
export function repeat(pause_ms: () => number, ask: (signal: AbortSignal) => Promise<unknown>): () => void {
  const stop = new AbortController();
  const round = async (): Promise<void> => {
    await ask(stop.signal).catch(() => undefined);
    if (!stop.signal.aborted) timer = setTimeout(() => void round(), pause_ms() * (0.9 + 0.2 * Math.random()));
  };
  let timer = setTimeout(() => void round());
  return () => {
    clearTimeout(timer);
    stop.abort();
  };
}
