import { describe, expect, it } from 'vitest';
import type { SeenVideo } from '../../src/api/library/watching';
import { groupByDay, nameDay } from '../../src/app/home/history-days';

const seen = (watched_at: Date): SeenVideo => ({ video: {} as SeenVideo['video'], position_ms: 0, watched_at: watched_at.toISOString() });

it('what was watched on one day stands together, in the order of the list', () => {
  const times = [new Date(2026, 11, 22, 0, 0), new Date(2026, 11, 21, 23, 59), new Date(2026, 11, 21, 0, 1), new Date(2025, 11, 21, 12)];
  const days = groupByDay(times.map(seen));
  expect(days.map((day) => day.seen.length)).toEqual([1, 2, 1]);
  expect(days.flatMap((day) => day.seen.map((entry) => entry.watched_at))).toEqual(times.map((time) => time.toISOString()));
});

describe('a day', () => {
  const now = new Date(2026, 11, 22, 0, 5);
  it.each([
    [new Date(2026, 11, 22), 'en-GB', 'Today'],
    [new Date(2026, 11, 21), 'en-GB', 'Yesterday'],
    [new Date(2026, 11, 21), 'de-DE', 'Gestern'],
    [new Date(2026, 11, 20), 'en-GB', 'Sun 20 Dec'],
    [new Date(2025, 11, 20), 'de-DE', 'Sa., 20. Dez. 2025'],
  ])('%s is in %s %j', (day, locale, expected) => {
    expect(nameDay(day, now, locale)).toBe(expected);
  });
});
