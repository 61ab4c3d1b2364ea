import { expect, it } from 'vitest';
import { groupByMonth } from '../../src/app/home/video-months';
import { formatVideoDate } from '../../src/utilities/format';

const created_at = '2026-12-15T11:42:00Z';
const now_ms = Date.parse('2026-12-15T12:00:00Z');

it('a video shows the day of its recording, and without one the age of its upload', () => {
  expect(formatVideoDate({ created_at, recorded_at: '2025-07-14T11:00:00Z' }, now_ms, 'en-GB')).toBe('14 Jul 2025');
  expect(formatVideoDate({ created_at, recorded_at: null }, now_ms, 'en')).toBe('18 min. ago');
});

it('videos are grouped by the month of their recording, or else of their upload', () => {
  const recorded = [null, '2026-07-20T12:00:00Z', '2026-07-10T12:00:00Z', '2025-07-10T12:00:00Z'];
  const months = groupByMonth(
    recorded.map((recorded_at) => ({ created_at, recorded_at })),
    'en',
  );
  expect(months.map(({ name, videos }) => [name, videos.length])).toEqual([
    ['December 2026', 1],
    ['July 2026', 2],
    ['July 2025', 1],
  ]);
});
