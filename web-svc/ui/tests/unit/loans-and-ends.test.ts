import { expect, it } from 'vitest';
import { hasCome, isDeletionNear } from '../../src/library/collections/ends/deletion';
import { countedVideos } from '../../src/library/statistics/attendance/counted-videos';

it('attendance covers lent videos from their start, and no shortcuts', () => {
  const lent = (id, loan) => ({ id, playable: true, loan: { collection: '7b', ...loan } });
  const entries = [lent('a'), { id: 'b' }, lent('c', { available_from: '2199-01-01T00:00:00Z' }), lent('d', { collection: '7c' })];
  expect(countedVideos('7b', [{ id: 'b' }], entries)).toEqual([
    { id: 'a', unavailable: false },
    { id: 'b' },
    { id: 'c', unavailable: true },
  ]);
});

it('editors are warned for 30 days before a deletion', () => {
  const isNear = (delete_on, can_manage = true) => isDeletionNear({ delete_on, can_manage }, new Date(2030, 0, 1, 23));
  expect(['2030-02-01', '2030-01-31', '2029-06-01', undefined].map((day) => isNear(day))).toEqual([false, true, true, false]);
  expect(isNear('2030-01-02', false)).toBe(false);
});

it('a day comes at noon in UTC', () => {
  expect(['11:59', '12:00'].map((time) => hasCome('2030-01-01', Date.parse(`2030-01-01T${time}Z`)))).toEqual([false, true]);
  expect(hasCome('')).toBe(false);
});
