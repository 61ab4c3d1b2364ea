/** Calculates with the kept parts of a video. They count frames, are in order, and never touch each other. */

export interface Part {
  start: number;
  /** The first frame after the part. */
  end: number;
}

export type Side = keyof Part;

export function remove(keep: Part[], { start, end }: Part): Part[] {
  if (start >= end) return keep;
  return keep
    .flatMap((part) => [
      { start: part.start, end: Math.min(part.end, start) },
      { start: Math.max(part.start, end), end: part.end },
    ])
    .filter((part) => part.start < part.end);
}

export function restore(keep: Part[], { start, end }: Part): Part[] {
  if (start >= end) return keep;
  const before = keep.filter((part) => part.end < start);
  const after = keep.filter((part) => part.start > end);
  const touched = keep.slice(before.length, keep.length - after.length);
  const joined = { start: Math.min(start, touched[0]?.start ?? start), end: Math.max(end, touched.at(-1)?.end ?? end) };
  return [...before, joined, ...after];
}

/** The removed parts of a video with `total` frames. */
export function gapsOf(keep: Part[], total: number): Part[] {
  const starts = [0, ...keep.map((part) => part.end)];
  return starts.map((start, i) => ({ start, end: keep[i]?.start ?? total })).filter((gap) => gap.start < gap.end);
}

/** Makes a frame the first one. Later cuts stay. */
export function startAt(keep: Part[], frame: number, total: number): Part[] {
  const next = keep.find((part) => part.end > frame);
  return restore(remove(keep, { start: 0, end: frame }), { start: frame, end: next?.start ?? total });
}

/** Makes a frame the last one. Earlier cuts stay. */
export function endAt(keep: Part[], frame: number): Part[] {
  const previous = keep.filter((part) => part.start <= frame).at(-1);
  const kept = remove(keep, { start: frame + 1, end: Infinity });
  return restore(kept, { start: previous?.end ?? 0, end: frame + 1 });
}

/** The lowest and the highest value of an edge, with which no part and no gap between two parts disappears. */
export function edgeLimits(keep: Part[], index: number, side: Side, total: number): [number, number] {
  const { start = 0, end = total } = keep[index] ?? {};
  if (side === 'start') return [(keep[index - 1]?.end ?? -1) + 1, end - 1];
  return [start + 1, (keep[index + 1]?.start ?? total + 1) - 1];
}

/** The index of the first part that ends after a frame, or the number of parts. */
export function indexFrom(keep: Part[], frame: number): number {
  let [low, high] = [0, keep.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((keep[middle]?.end ?? 0) > frame) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The first kept frame from this one on, or null after the last part. */
export function nextKept(keep: Part[], frame: number): number | null {
  const part = keep[indexFrom(keep, frame)];
  return part ? Math.max(frame, part.start) : null;
}

/** The number of kept frames in a range, whose ends may lie inside frames. */
export function keptIn(keep: Part[], { start, end }: Part): number {
  const touched = keep.slice(indexFrom(keep, start), indexFrom(keep, end) + 1);
  return touched.reduce((sum, part) => sum + Math.max(0, Math.min(end, part.end) - Math.max(start, part.start)), 0);
}

export function areSame(one: Part[], other: Part[]): boolean {
  return one.length === other.length && one.every(({ start, end }, i) => start === other[i]?.start && end === other[i].end);
}

export function clamp(value: number, low: number, high: number): number {
  return Math.max(low, Math.min(high, value));
}
