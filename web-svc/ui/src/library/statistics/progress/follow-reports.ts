/** Tells the parts that show a person's progress when it may have changed. */

/** Another web service than the one that took a report knows of it only after the next batch. */
const BATCH_MS = 15_000;

/**
 * Calls `load` now and after each delivered report, and once more when the next batch is due. A call aborts the signal of the
 * previous one. Call the answer to stop.
 */
export function followReports(load: (signal: AbortSignal) => unknown): () => void {
  let abort = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const run = (): void => {
    abort.abort();
    abort = new AbortController();
    load(abort.signal);
  };
  const runTwice = (): void => {
    clearTimeout(timer);
    timer = setTimeout(run, BATCH_MS);
    run();
  };
  runTwice();
  addEventListener('reportsdelivered', runTwice);
  return () => {
    removeEventListener('reportsdelivered', runTwice);
    clearTimeout(timer);
    abort.abort();
  };
}
