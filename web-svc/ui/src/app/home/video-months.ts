import { dateOf, type Video } from '../../api/video';
import { formatMonth } from '../../utilities/format';

type Dated = Pick<Video, 'recorded_at' | 'created_at'>;

interface Period<T> {
  name: string;
  videos: T[];
}

/** Splits videos that are sorted by their recording into months, in the time zone of the browser. */
export function groupByMonth<T extends Dated>(videos: T[], locale?: string): Period<T>[] {
  return group(videos, (date) => formatMonth(date, locale));
}

export function groupByYear<T extends Dated>(videos: T[]): Period<T>[] {
  return group(videos, (date) => String(new Date(date).getFullYear()));
}

function group<T extends Dated>(videos: T[], nameOf: (date: string) => string): Period<T>[] {
  const periods = new Map<string, Period<T>>();
  for (const video of videos) {
    const name = nameOf(dateOf(video));
    const period = periods.get(name) ?? { name, videos: [] };
    period.videos.push(video);
    periods.set(name, period);
  }
  return [...periods.values()];
}
