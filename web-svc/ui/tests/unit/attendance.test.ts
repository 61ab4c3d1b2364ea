import { expect, it } from 'vitest';
import { progressOf } from '../../src/library/statistics/figures';

it('withheld videos count neither as finished nor as missing', () => {
  const videos = [{ id: 'a' }, { id: 'b' }];
  const played = Object.entries({ a: 90, b: 88, c: 100 }).map(([id, percent]) => ({ id, percent }));
  expect(progressOf(played, videos)).toEqual({ done: 1, total: 2 });
});
