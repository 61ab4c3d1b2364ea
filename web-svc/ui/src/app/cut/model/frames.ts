/** Converts between the frames of a video and times. */

import type { TimeRange, Uncut } from '../../../api/library/editing';
import { formatDuration } from '../../../utilities/format';
import { clamp, restore, type Part } from './parts';

export class Frames {
  readonly per_s: number;
  readonly total: number;
  readonly #duration_ms: number;

  constructor({ frame_rate, duration_ms }: Pick<Uncut, 'frame_rate' | 'duration_ms'>) {
    this.per_s = frame_rate;
    this.total = Math.max(1, Math.round((duration_ms * frame_rate) / 1000));
    this.#duration_ms = duration_ms;
  }

  /** The start of a frame, or the length of so many frames. */
  toMs(frame: number): number {
    return Math.round((frame * 1000) / this.per_s);
  }

  /** The frame whose start is nearest, as the server rounds. `total` stands for the end. */
  nearest(time_ms: number): number {
    return clamp(Math.round((time_ms * this.per_s) / 1000), 0, this.total);
  }

  /** The frame that a player shows at this time. */
  shownAt(time_s: number): number {
    return clamp(Math.floor(time_s * this.per_s), 0, this.total - 1);
  }

  /** Browsers round times, so a jump to the start of a frame can show the one before. */
  middle_s(frame: number): number {
    return (frame + 0.5) / this.per_s;
  }

  /** Without ranges, the whole video stays. */
  toParts(ranges: TimeRange[] | undefined): Part[] {
    const parts = (ranges ?? []).map(({ start_ms, end_ms }) => ({ start: this.nearest(start_ms), end: this.nearest(end_ms) }));
    const keep = parts.reduce<Part[]>(restore, []);
    return keep.length > 0 ? keep : [{ start: 0, end: this.total }];
  }

  toRanges(keep: Part[]): TimeRange[] {
    const last_ms = Math.max(this.#duration_ms, this.toMs(this.total));
    return keep.map(({ start, end }) => ({ start_ms: this.toMs(start), end_ms: end === this.total ? last_ms : this.toMs(end) }));
  }

  /** 0:07.040, 1:02:03.000. */
  format(frame: number): string {
    const time_ms = this.toMs(frame);
    return `${formatDuration(time_ms - (time_ms % 1000))}.${String(time_ms % 1000).padStart(3, '0')}`;
  }

  /** Reads what `format` writes, also without its fraction or its minutes. Null if it is no time. */
  parse(text: string): number | null {
    const [, whole, fraction = ''] = /^(\d{1,6}(?::\d{1,2}){0,2})(?:[.,](\d{1,3}))?$/.exec(text.trim()) ?? [];
    if (!whole) return null;
    const time_s = whole.split(':').reduce((sum, part) => sum * 60 + Number(part), 0);
    return this.nearest(time_s * 1000 + Number(fraction.padEnd(3, '0')));
  }
}
