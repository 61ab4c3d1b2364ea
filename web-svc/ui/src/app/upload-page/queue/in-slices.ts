const SLICE_MS = 25;

/** Works through a long list, and lets the page answer in between. Chromium asks the disk for the size of each chosen file. */
export async function inSlices<T>(values: T[], work: (value: T) => void | Promise<void>): Promise<void> {
  let start_ms = performance.now();
  for (const value of values) {
    await work(value);
    // Hidden tabs run their timers only once a second.
    if (performance.now() - start_ms < SLICE_MS || document.hidden) continue;
    await new Promise((resolve) => setTimeout(resolve));
    start_ms = performance.now();
  }
}
