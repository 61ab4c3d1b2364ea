/** Decides how a player keeps its distance from the live edge. Pure. */

/** The distance from the end of a segment that has just been listed, until the deliveries show what is needed. */
const CAUTIOUS_LEAD_S = 2;
/** The distance from the last listed segment at a start. That segment is half a second old on average. */
const START_LEAD_S = 1.5;
/** While nginx fetches a segment, it looks at the other requests for it only this often. Chance decides who waits. */
const CACHE_WAIT_S = 0.5;
/** The media that should be left when the next segment arrives. Browsers stop a little before the end of their buffer. */
const RESERVE_S = 0.3;
/** All viewers ask for a segment at once, so a busy server can suddenly be much later than in any recent delivery. */
const BUSY_RESERVE_S = 0.7;
/** The length of the shortest segments. */
const NEEDED_MIN_S = 0.5;
/** A segment that would have needed more is an interruption, against which no distance helps. */
export const NEEDED_MAX_S = 4;
/** The slowest delivery of this time decides. */
const RECENT_MS = 20_000;
const DELIVERIES_MIN = 3;

/** Each change of the speed can be audible, so a smaller error stays. */
const TOLERANCE_S = 0.1;
/** Faster playback would need half a minute to make up for more. */
const JUMP_S = 3;
/** People who are this much later than necessary have left the edge. */
const NEAR_S = 1.5;
/** Browsers keep the pitch, so people hardly notice these speeds. */
export const CATCH_UP_RATE = 1.1;
export const FALL_BACK_RATE = 0.95;

/** A longer stall is an interruption, too. */
const STALL_MAX_MS = 2_000;
const MARGIN_STEP_S = 0.5;
const MARGIN_MAX_S = 4;
const MARGIN_DECAY_S = 0.005;

interface Delivery {
  /** The time in the broadcast at which the segment begins. */
  start_s: number;
  arrived_ms: number;
}

export function startLead_s(usesCache: boolean): number {
  return START_LEAD_S + (usesCache ? CACHE_WAIT_S : 0);
}

export class Delay {
  usesCache = false;
  #deliveries: Delivery[] = [];
  /** The distance that the recent deliveries have needed. Null while there are too few. */
  #needed_s: number | null = null;
  /** The further distance after stalls. */
  #margin_s = 0;
  /** The last time at which the server said that it is busy. */
  #busy_ms = -Infinity;

  /** The position at which playback joins a broadcast of this length. */
  joinAt_s(listed_s: number): number {
    return Math.max(0, listed_s - this.#cautiousLead_s + (CAUTIOUS_LEAD_S - START_LEAD_S));
  }

  isNear(lead_s: number): boolean {
    return lead_s < this.#cautiousLead_s + NEAR_S;
  }

  /** Call it when a segment is listed. Returns the playback rate until the next one. */
  correct(listed_s: number, position_s: number, now_ms: number): number | 'jump' {
    this.#needed_s = this.#measure(listed_s, now_ms);
    this.#margin_s = Math.max(0, this.#margin_s - MARGIN_DECAY_S);
    const lead_s = listed_s - position_s;
    if (lead_s - this.#cautiousLead_s > JUMP_S) return 'jump';
    if (this.#needed_s === null) return lead_s > this.#cautiousLead_s ? CATCH_UP_RATE : 1;
    const late_s = lead_s - this.#needed_s - this.#margin_s;
    if (Math.abs(late_s) <= TOLERANCE_S) return 1;
    return late_s > 0 ? CATCH_UP_RATE : FALL_BACK_RATE;
  }

  /** Call it when the segment that begins at this time can be played. */
  noteDelivery(start_s: number, now_ms: number): void {
    this.#deliveries = this.#deliveries.filter(({ arrived_ms }) => now_ms - arrived_ms < RECENT_MS);
    this.#deliveries.push({ start_s, arrived_ms: now_ms });
  }

  noteBusyServer(now_ms: number): void {
    this.#busy_ms = now_ms;
  }

  noteStall(began_ms: number, now_ms: number): void {
    if (now_ms - began_ms <= STALL_MAX_MS) this.#margin_s = Math.min(MARGIN_MAX_S, this.#margin_s + MARGIN_STEP_S);
  }

  get #cautiousLead_s(): number {
    return Math.max(CAUTIOUS_LEAD_S + this.#cacheWait_s, this.#needed_s ?? 0) + this.#margin_s;
  }

  get #cacheWait_s(): number {
    return this.usesCache ? CACHE_WAIT_S : 0;
  }

  /** Finds the present distance of a player that would have reached each recent segment just after its arrival. */
  #measure(listed_s: number, now_ms: number): number | null {
    const needs_s = this.#deliveries
      .filter(({ arrived_ms }) => now_ms - arrived_ms < RECENT_MS)
      .map(({ start_s, arrived_ms }) => listed_s - start_s - (now_ms - arrived_ms) / 1000)
      .filter((needed_s) => needed_s <= NEEDED_MAX_S);
    if (needs_s.length < DELIVERIES_MIN) return null;
    const afterWait_s = Math.min(...needs_s) + this.#cacheWait_s;
    const reserve_s = now_ms - this.#busy_ms < RECENT_MS ? BUSY_RESERVE_S : RESERVE_S;
    return Math.max(NEEDED_MIN_S, afterWait_s, ...needs_s) + reserve_s;
  }
}
