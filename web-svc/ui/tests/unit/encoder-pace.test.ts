import { describe, expect, it } from 'vitest';
import { EncoderPace } from '../../src/video/player/early/encoder-pace';

/** Segments of two seconds that arrive at this interval. */
function paceOf(interval_s: number, held_s: number, pace = new EncoderPace(), from_s = 0): EncoderPace {
  for (let index = 0; index < 4; index++) {
    pace.add({ start_s: from_s + 2 * index, end_s: from_s + 2 * index + 2, at_s: from_s + index * interval_s, held_s });
  }
  return pace;
}

const EMPTY = { buffered_s: 0, remaining_s: 60, rate: 1 };

describe('the pace of the encoder', () => {
  it('needs no wait if the server is faster than playback', () => {
    expect(paceOf(1.5, 1.4).waitIn(EMPTY)).toBeNull();
  });

  it('needs a wait if playback is faster than the server', () => {
    expect(paceOf(1.5, 1.4).waitIn({ ...EMPTY, rate: 2 })).not.toBeNull();
  });

  it('does not blame the server for a slow line', () => {
    expect(paceOf(4, 0).waitIn(EMPTY)).toBeNull();
  });

  it('waits until the rest arrives before it is played', () => {
    expect(paceOf(4, 4).waitIn(EMPTY)).toEqual({ goal_s: 34, left_s: 68 });
    expect(paceOf(4, 4).waitIn({ ...EMPTY, buffered_s: 34 })).toBeNull();
  });

  it('waits for only two minutes of a long video, and never for more than the rest', () => {
    expect(paceOf(4, 4).waitIn({ ...EMPTY, remaining_s: 3600 })?.goal_s).toBe(64);
    expect(paceOf(4, 4).waitIn({ ...EMPTY, remaining_s: 3, buffered_s: 2.9 })).toBeNull();
  });

  it('never waits for more than the browser buffers', () => {
    expect(paceOf(4, 4, new EncoderPace(26)).waitIn(EMPTY)).toEqual({ goal_s: 26, left_s: 52 });
  });

  it('does not count the distance of a jump as speed', () => {
    expect(paceOf(4, 4, paceOf(4, 4), 500).waitIn(EMPTY)).toEqual({ goal_s: 34, left_s: 68 });
  });
});
