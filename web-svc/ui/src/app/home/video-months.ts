import { dateOf, type Video } from '../../api/video';
import { formatMonth } from '../../lib/format';

/** Splits videos that are sorted by their recording into months, in the time zone of the browser. */
export function groupByMonth<T extends Pick<Video, 'recorded_at' | 'created_at'>>(
  videos: T[],
  locale?: string,
): { month: string; videos: T[] }[] {
  const months = new Map<string, T[]>();
  for (const video of videos) {
    const month = formatMonth(dateOf(video), locale);
    months.set(month, [...(months.get(month) ?? []), video]);
  }
  return [...months].map(([month, found]) => ({ month, videos: found }));
}
