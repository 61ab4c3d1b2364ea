/** Measures how fast the server makes the early video, and decides how long a viewer has to wait if that is too slow. Pure. */

/** The segments that a measurement covers. These are two runs of the encoder. */
const SEGMENTS_MAX = 16;
/** After a wait, the video plays at least this long without a stop. A longer time would make the first wait unbearable. */
const STRETCH_S = 120;
/** Segments arrive one at a time, and not evenly. */
const MARGIN_S = 4;

export interface Arrival {
  start_s: number;
  end_s: number;
  at_s: number;
  /** The time for which the server held the answer back. */
  held_s: number;
}

export interface Situation {
  buffered_s: number;
  /** From the position to the end of the video. */
  remaining_s: number;
  /** The speed of playback. */
  rate: number;
}

export interface Wait {
  /** The buffer with which playback continues. */
  goal_s: number;
  left_s: number;
}

export class EncoderPace {
  #arrivals: Arrival[] = [];
  /** Seconds of video per second. Infinite unless the server is known to limit it. */
  #speed = Infinity;
  readonly #bufferMax_s: number;

  constructor(bufferMax_s: number = Infinity) {
    this.#bufferMax_s = bufferMax_s;
  }

  add(arrival: Arrival): void {
    const follows = Math.abs((this.#arrivals.at(-1)?.end_s ?? Infinity) - arrival.start_s) < 0.01;
    this.#arrivals = follows ? [...this.#arrivals, arrival].slice(-SEGMENTS_MAX) : [arrival];
    const [first, ...later] = this.#arrivals;
    if (!first || later.length === 0) return;
    const elapsed_s = arrival.at_s - first.at_s;
    const held_s = later.reduce((sum, { held_s }) => sum + held_s, 0);
    // Otherwise, the line or a full buffer has set the pace.
    const isLimit = held_s > elapsed_s / 2;
    this.#speed = isLimit ? (arrival.end_s - first.end_s) / elapsed_s : Infinity;
  }

  /** Returns null if playback can go on. */
  waitIn({ buffered_s, remaining_s, rate }: Situation): Wait | null {
    if (this.#speed >= rate) return null;
    const missing_s = Math.min(remaining_s, STRETCH_S) * (1 - this.#speed / rate);
    // The last frames of audio and video do not end together.
    const goal_s = Math.min(missing_s + MARGIN_S, remaining_s - 0.5, this.#bufferMax_s);
    return buffered_s < goal_s ? { goal_s, left_s: (goal_s - buffered_s) / this.#speed } : null;
  }
}
