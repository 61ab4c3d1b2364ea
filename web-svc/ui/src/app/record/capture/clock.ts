/** A timer that keeps its pace in hidden tabs. Browsers slow down the timers of such pages, but not those of their workers. */

/**
 * The worker skips ticks until the page has answered the last one. Otherwise, they would pile up on a slow computer. It is not a file,
 * so it also starts without a connection and after an update of the server.
 */
const workerCode = (period_ms: number): string => `
  let isAnswered = true;
  onmessage = () => (isAnswered = true);
  setInterval(() => {
    if (isAnswered) postMessage(null);
    isAnswered = false;
  }, ${period_ms});
`;

/** Calls `tick` once per period until the returned function is called. */
export function startClock(period_ms: number, tick: () => void): () => void {
  const address = URL.createObjectURL(new Blob([workerCode(period_ms)], { type: 'text/javascript' }));
  const worker = new Worker(address);
  worker.onmessage = () => {
    try {
      tick();
    } finally {
      worker.postMessage(null);
    }
  };
  return () => {
    worker.onmessage = null;
    worker.terminate();
    URL.revokeObjectURL(address);
  };
}
