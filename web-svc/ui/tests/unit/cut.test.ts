import { describe, expect, it } from 'vitest';
import { commandFor } from '../../src/app/cut/keys';
import { Draft } from '../../src/app/cut/model/draft.svelte';
import { Editing } from '../../src/app/cut/model/editing.svelte';
import { Frames } from '../../src/app/cut/model/frames';
import { endAt, gapsOf, keptIn, nextKept, remove, restore, startAt, type Part } from '../../src/app/cut/model/parts';
import { findSound, highestPeak } from '../../src/app/cut/model/peaks';
import { fateOf, sentencesOf, strike } from '../../src/app/cut/model/sentences';
import { differs, matchingTime_s } from '../../src/video/player/edition';

const parts = (...pairs: number[][]): Part[] => pairs.map(([start, end]) => ({ start, end }));

/** Whole numbers below a limit, the same ones in each run. */
function seeded(): (limit: number) => number {
  let state = 1;
  return (limit) => (state = (state * 48_271) % 2_147_483_647) % limit;
}

describe('parts', () => {
  it('agree with a list of all frames after any changes', () => {
    const random = seeded();
    const kept = Array.from({ length: 60 }, () => true);
    let keep = parts([0, 60]);
    for (let step = 0; step < 1000; step += 1) {
      const start = random(60);
      const [range, restores] = [{ start, end: Math.min(60, start + random(8)) }, random(2) === 0];
      expect(keptIn(keep, range)).toBe(kept.slice(range.start, range.end).filter(Boolean).length);
      expect(nextKept(keep, start) ?? -1).toBe(kept.indexOf(true, start));
      keep = (restores ? restore : remove)(keep, range);
      kept.fill(restores, range.start, range.end);
      const runs = (sign: RegExp) =>
        [...kept.map(Number).join('').matchAll(sign)].map((run) => ({ start: run.index, end: run.index + run[0].length }));
      expect([keep, gapsOf(keep, 60)]).toEqual([runs(/1+/g), runs(/0+/g)]);
    }
  });

  it('get a new start or end, also in a removed part', () => {
    const keep = parts([10, 20], [30, 40]);
    expect([5, 15, 25, 45].map((frame) => startAt(keep, frame, 50))).toEqual([
      parts([5, 20], [30, 40]),
      parts([15, 20], [30, 40]),
      parts([25, 40]),
      parts([45, 50]),
    ]);
    expect([5, 10, 25, 45].map((frame) => endAt(keep, frame))).toEqual([
      parts([0, 6]),
      parts([10, 11]),
      parts([10, 26]),
      parts([10, 20], [30, 46]),
    ]);
  });
});

describe('frames', () => {
  it('survive the way through the server, the time field and the player', () => {
    const random = seeded();
    for (const frame_rate of [1, 24_000 / 1001, 25, 60_000 / 1001, 120]) {
      const frames = new Frames({ frame_rate, duration_ms: 7_200_013 });
      for (let step = 0; step < 200; step += 1) {
        const frame = random(frames.total);
        const keep = parts([frame, frames.total]);
        expect(frames.toParts(frames.toRanges(keep))).toEqual(keep);
        expect([frames.parse(frames.format(frame)), frames.shownAt(frames.middle_s(frame))]).toEqual([frame, frame]);
      }
    }
  });

  it('are typed in several ways', () => {
    const frames = new Frames({ frame_rate: 25, duration_ms: 100_000 });
    expect(['2', ' 1:02,4 ', '0:00:01.04', '9:00'].map((text) => frames.parse(text))).toEqual([50, 1560, 26, 2500]);
    for (const text of ['', '-1', '1:', '1.2345', 'soon']) expect(frames.parse(text), text).toBeNull();
  });
});

describe('sentences', () => {
  const frames = new Frames({ frame_rate: 100, duration_ms: 20_000 });
  const cues = [
    [1, 2, 'One and'],
    [2, 3, 'two.'],
    [3.5, 5, 'Three.'],
    [10, 11, 'Four'],
    [13, 14, 'five'],
    [30, 31, 'After the end.'],
  ] as const;
  const sentences = sentencesOf(
    cues.map(([start_s, end_s, text]) => ({ start_s, end_s, text })),
    frames,
  );
  const whole = parts([0, 2000]);

  it('end with a full stop or a pause', () => {
    expect(sentences).toMatchObject(parts([100, 300], [350, 500], [1000, 1100], [1300, 1400]));
  });

  it('take short pauses along, and bring them back', () => {
    const first = strike(whole, sentences, [0, 0], true, frames);
    const both = strike(first, sentences, [1, 1], true, frames);
    expect(gapsOf(strike(both, sentences, [2, 2], true, frames), 2000)).toEqual(parts([100, 500], [1000, 1100]));
    expect(strike(both, sentences, [1, 1], false, frames)).toEqual(first);
    expect(strike(both, sentences, [0, 1], false, frames)).toEqual(whole);
  });

  it('lose their caption if more than 150 ms of it are cut', () => {
    const fates = [364, 366, 500].map((end) => fateOf(sentences[1], remove(whole, { start: 350, end }), frames));
    expect(fates).toEqual(['kept', 'damaged', 'removed']);
  });
});

describe('the waveform', () => {
  const piece = (start_ms: number, ...runs: number[][]) => ({
    start_ms,
    interval_ms: 20,
    peaks: runs.flatMap(([count, peak]) => Array.from({ length: count }, () => peak)),
  });

  it('has its sound between noise and clicks, also if it is quiet', () => {
    for (const [noise, speech] of [
      [30, 200],
      [8, 40],
    ]) {
      const pieces = [piece(0, [2, 255], [148, noise], [100, speech]), piece(5000, [50, speech], [199, noise], [1, 255])];
      expect(findSound(pieces)).toEqual({ start_ms: 2600, end_ms: 6400 });
      expect([highestPeak(pieces, 40, 3000), highestPeak(pieces, 2990, 3010)]).toEqual([noise, speech]);
    }
    expect([findSound([]), findSound([piece(0, [500, 3])])]).toEqual([null, null]);
  });
});

describe('the editor', () => {
  it('refuses parts that the server would refuse, and undoes a drag in one step', () => {
    const draft = new Draft(parts([0, 1000]));
    const many = Array.from({ length: 201 }, (_, i) => ({ start: 2 * i, end: 2 * i + 1 }));
    expect([draft.change([]), draft.change(many), draft.canUndo]).toEqual(['empty', 'too-many', false]);
    expect(draft.change(many.slice(1))).toBeNull();
    const drag = {};
    for (const start of [1, 2, 3]) draft.change(parts([start, 1000]), drag);
    draft.undo();
    expect(draft.keep).toHaveLength(200);
    draft.redo();
    expect([draft.keep, draft.canRedo]).toEqual([parts([3, 1000]), false]);
  });

  it('follows keys, and leaves those of the browser alone', () => {
    const editing = new Editing({ frame_rate: 25, duration_ms: 60_000 }, undefined);
    for (const key of ['l', 'ArrowRight', 'i', 'l', 'x', 'ArrowLeft', 'x', 'l', 'O']) commandFor({ key })(editing);
    expect(editing.draft.keep).toEqual(parts([251, 500], [502, 751]));
    editing.moveEdge(0, 'end', 600, {});
    expect([editing.draft.keep[0].end, editing.preview.frame]).toEqual([501, 500]);
    expect(commandFor({ key: '+', shiftKey: true })).toBeDefined();
    for (const press of [{ key: 'l', ctrlKey: true }, { key: 'ArrowLeft', altKey: true }, { key: 'constructor' }]) {
      expect(commandFor(press)).toBeUndefined();
    }
  });
});

describe('an open player', () => {
  const edition = (duration_ms: number | null, ...pairs: number[][]) => ({
    duration_ms,
    keep: pairs.length > 0 ? pairs.map(([start_ms, end_ms]) => ({ start_ms, end_ms })) : null,
  });
  const [before, after] = [edition(30_000, [10_000, 20_000], [30_000, 50_000]), edition(30_000, [0, 15_000], [32_000, 47_000])];

  it('loads other cuts of the same length, but neither pending ones nor the end of a transcode', () => {
    expect([after, before, edition(30_000)].map((latest) => differs(before, latest))).toEqual([true, false, false]);
    expect(differs({ ...before, duration_ms: null }, before)).toBe(false);
  });

  it('continues at the same moment of the original', () => {
    expect([2, 7, 10, 15, 29].map((time_s) => matchingTime_s(time_s, before, after))).toEqual([12, 15, 15, 18, 29]);
  });
});
