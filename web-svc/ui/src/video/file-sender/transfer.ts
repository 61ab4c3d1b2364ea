/** The speed of a transfer, from byte counts over time. Pure. */

/** Long enough that the numbers can be read, short enough to follow a changing network. */
const WINDOW_MS = 10_000;

export interface Sample {
  at_ms: number;
  bytes: number;
}

/** Adds a sample and forgets those older than the window, always keeping one to measure from. */
export function addSample(samples: Sample[], next: Sample): Sample[] {
  const firstInWindow = samples.findIndex((sample) => sample.at_ms >= next.at_ms - WINDOW_MS);
  const kept = firstInWindow < 0 ? samples.slice(-1) : samples.slice(Math.max(0, firstInWindow - 1));
  return [...kept, next];
}

/** Bytes per second, or null while there is too little to tell. */
export function rateOf(samples: Sample[]): number | null {
  const [first, last] = [samples.at(0), samples.at(-1)];
  if (!first || !last || last.at_ms - first.at_ms < 250) return null;
  return ((last.bytes - first.bytes) * 1000) / (last.at_ms - first.at_ms);
}

/** Milliseconds until the rest is sent, or null while the rate is unknown. */
export function timeLeft(rest_bytes: number, bytes_per_s: number | null): number | null {
  return bytes_per_s && bytes_per_s > 0 ? (rest_bytes / bytes_per_s) * 1000 : null;
}
