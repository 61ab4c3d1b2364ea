/** The part of a video that the timeline shows, in frames. */

import { clamp } from './parts';

/** At the highest zoom, a phone has about ten pixels for a frame. */
const LENGTH_MIN = 32;

export class View {
  start: number = $state(0);
  length: number = $state(1);
  readonly #total: number;

  constructor(total: number) {
    this.#total = total;
    this.length = total;
  }

  get end(): number {
    return this.start + this.length;
  }

  get canZoomIn(): boolean {
    return this.length > LENGTH_MIN;
  }

  get canZoomOut(): boolean {
    return this.length < this.#total;
  }

  /** The place of a frame, from 0 at the left edge to 1 at the right one. */
  share(frame: number): number {
    return (frame - this.start) / this.length;
  }

  moveTo(start: number): void {
    this.start = clamp(start, 0, this.#total - this.length);
  }

  /** The frame `around` keeps its place on the screen. */
  zoom(factor: number, around: number): void {
    const share = clamp(this.share(around), 0, 1);
    this.length = clamp(this.length / factor, Math.min(LENGTH_MIN, this.#total), this.#total);
    this.moveTo(around - share * this.length);
  }

  /** Moves only if the frame is not visible. */
  reveal(frame: number): void {
    if (frame + 1 <= this.start || frame >= this.end) this.moveTo(frame - this.length / 2);
  }
}
