/** The rates of a line over time. A trace has a latency, and a rate for each second. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';

const MOBILE_LATENCY_MS = 100;
const GENERATED_STEPS = 300;

/** The phases of a 3G line in a moving vehicle: the ranges of their rates and lengths, and the noise of a single second. */
const GOOD = { kbps: [1000, 3500], length_s: [20, 60], noise: 0.25 };
const POOR = { kbps: [150, 450], length_s: [10, 35], noise: 0.6 };
const FAIR = { kbps: [600, 2000], length_s: [5, 20], noise: 0.5 };
const DEAD = { kbps: [25, 100], length_s: [4, 20], noise: 0.6 };
/** The share of poor phases after which the line nearly fails instead of recovering. */
const DEAD_SHARE = 0.35;

/** Takes `{ kbps, latency_ms }` for a steady line, `{ seed }`, or `{ file }` with JSON such as `{ kbps: [900, 40], latency_ms: 100 }`. */
export function traceOf(line) {
  if (line.seed !== undefined) return generateTrace(line.seed);
  const { kbps, latency_ms = 0 } = line.file ? JSON.parse(readFileSync(line.file, 'utf8')) : line;
  const rates = [kbps].flat();
  const isValid = rates.every((rate) => rate >= 0) && rates.some((rate) => rate > 0);
  if (!isValid) throw new Error(`the line ${JSON.stringify(line)} has no valid rates`);
  return { kbps: rates, latency_ms };
}

/** A trace repeats after its end. */
export function stepAt({ kbps, latency_ms }, elapsed_s) {
  return { kbps: kbps[Math.floor(elapsed_s) % kbps.length], latency_ms };
}

/** Each trace begins well, and then drops. */
function generateTrace(seed) {
  const random = randomNumbers(seed);
  const kbps = ratesOf(GOOD, random);
  while (kbps.length < GENERATED_STEPS) {
    kbps.push(...ratesOf(POOR, random));
    kbps.push(...ratesOf(random() < DEAD_SHARE ? DEAD : FAIR, random));
  }
  return { kbps, latency_ms: MOBILE_LATENCY_MS };
}

function ratesOf(phase, random) {
  const level_kbps = between(phase.kbps, random);
  const length = Math.round(between(phase.length_s, random));
  return Array.from({ length }, () => Math.round(level_kbps * (1 + phase.noise * (2 * random() - 1))));
}

/** Uniform on a logarithmic scale. */
function between([low, high], random) {
  return low * (high / low) ** random();
}

/** Returns a function that gives the same numbers from 0 to 1 for the same seed. */
function randomNumbers(seed) {
  let count = 0;
  return () => {
    count += 1;
    return createHash('sha256').update(`${seed} ${count}`).digest().readUInt32BE() / 2 ** 32;
  };
}
