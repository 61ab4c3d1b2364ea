import { expect, it } from 'vitest';
import { progressOf } from '../../src/library/statistics/figures';

it('withheld videos count neither as finished nor as missing', () => {
  const videos = ['a', 'b', 'c', 'd'].map((id) => ({ id, title: id, views: 0, watched_ms: 0, unavailable: id > 'b' }));
  const played = Object.entries({ a: 90, b: 88, c: 100 }).map(([id, percent]) => ({ id, percent }));
  expect(progressOf(played, videos)).toEqual({ done: 1, total: 2 });
});
