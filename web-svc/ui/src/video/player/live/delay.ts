/** Decides how a player keeps its distance from the live edge. Pure. */

/**
 * The distance from the end of a segment that has just been listed. It has to last for the next segment (1.1 s), the wait until
 * server and player notice that one (0.75 s), and its download.
 */
const LEAD_S = 2.5;
/** The distance from the last listed segment at a start. That segment is half a second old on average. */
export const START_LEAD_S = 1.8;
/** Faster playback would need half a minute to make up for more. */
const JUMP_S = 3;
/** People who are this much later than necessary have left the edge. */
const NEAR_S = 1.5;
/** Browsers keep the pitch, so people hardly notice this speed. */
export const CATCH_UP_RATE = 1.1;

/** Stalls within this time of each other are a sign of an uneven connection. */
const STALLS_APART_MS = 30_000;
/** A longer stall is an interruption, against which no distance helps. */
const STALL_MAX_MS = 2_000;
const MARGIN_STEP_S = 0.5;
const MARGIN_MAX_S = 4;
const MARGIN_DECAY_S = 0.01;

export class Delay {
  /** The further distance that an uneven connection needs. */
  #margin_s = 0;
  #stalled_ms = -Infinity;

  /** The position at which playback joins a broadcast of this length. */
  joinAt_s(listed_s: number): number {
    return Math.max(0, listed_s - START_LEAD_S - this.#margin_s);
  }

  isNear(lead_s: number): boolean {
    return lead_s < LEAD_S + this.#margin_s + NEAR_S;
  }

  /** Call it for each new segment, with the distance from its end. Returns the playback rate until the next one. */
  correct(lead_s: number): number | 'jump' {
    const late_s = lead_s - LEAD_S - this.#margin_s;
    this.#margin_s = Math.max(0, this.#margin_s - MARGIN_DECAY_S);
    if (late_s > JUMP_S) return 'jump';
    return late_s > 0 ? CATCH_UP_RATE : 1;
  }

  noteStall(began_ms: number, now_ms: number): void {
    if (now_ms - began_ms > STALL_MAX_MS) return;
    const isRepeated = began_ms - this.#stalled_ms < STALLS_APART_MS;
    if (isRepeated) this.#margin_s = Math.min(MARGIN_MAX_S, this.#margin_s + MARGIN_STEP_S);
    this.#stalled_ms = now_ms;
  }
}
