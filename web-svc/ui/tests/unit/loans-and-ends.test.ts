import { expect, it } from 'vitest';
import { hasCome, isDeletionNear } from '../../src/library/collections/ends/deletion';

it('editors are warned for 30 days before a deletion', () => {
  const isNear = (delete_on, can_manage = true) => isDeletionNear({ delete_on, can_manage }, new Date(2030, 0, 1, 23));
  expect(['2030-02-01', '2030-01-31', '2029-06-01', undefined].map((day) => isNear(day))).toEqual([false, true, true, false]);
  expect(isNear('2030-01-02', false)).toBe(false);
});

it('a day comes at noon in UTC', () => {
  expect(['11:59', '12:00'].map((time) => hasCome('2030-01-01', Date.parse(`2030-01-01T${time}Z`)))).toEqual([false, true]);
  expect(hasCome('')).toBe(false);
});
