/** Estimates the rate of the line from the downloads that share it. Pure. */

/** A drop shows soon in the short average, and a burst hardly shows in the long one. */
const SHORT_HALF_LIFE_MS = 1_000;
const LONG_HALF_LIFE_MS = 10_000;

/** A ratio of two sums in which old values fade. */
export class FadingRatio {
  readonly #halfLife: number;
  #numerator = 0;
  #denominator = 0;

  /** The half-life has the unit of the denominator. */
  constructor(halfLife: number) {
    this.#halfLife = halfLife;
  }

  get value(): number | null {
    return this.#denominator > 0 ? this.#numerator / this.#denominator : null;
  }

  add(numerator: number, denominator: number): void {
    const kept = 0.5 ** (denominator / this.#halfLife);
    this.#numerator = this.#numerator * kept + numerator;
    this.#denominator = this.#denominator * kept + denominator;
  }
}

export class Throughput {
  readonly #short = new FadingRatio(SHORT_HALF_LIFE_MS);
  readonly #long = new FadingRatio(LONG_HALF_LIFE_MS);
  #counted_ms = -Infinity;

  /** Null before the first download. */
  get rate_bps(): number | null {
    const short = this.#short.value;
    const long = this.#long.value;
    if (short === null || long === null) return null;
    return Math.min(short, long) * 8 * 1000;
  }

  /** Adds the new bytes of a download. Audio and video load at the same time, so each moment counts only once. */
  add(bytes: number, began_ms: number, now_ms: number): void {
    const busy_ms = Math.max(0, now_ms - Math.max(began_ms, this.#counted_ms));
    this.#counted_ms = Math.max(this.#counted_ms, now_ms);
    this.#short.add(bytes, busy_ms);
    this.#long.add(bytes, busy_ms);
  }
}
