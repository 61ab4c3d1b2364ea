/** Turns statistics into the bars, the chapters and the texts of their page. */

import type { components } from '../../api/schema';
import { formatRough, regionalLocale } from '../../utilities/format';

export type Statistics = components['schemas']['Statistics'];
type Period = Statistics['days'][number];

/** The last days, or all times. */
export type Span = 30 | 90 | 'all';

/** A day, a month or a year, with a name such as `2026-12-27`, `2026-12` or `2026`. */
export interface Bar {
  name: string;
  views: number;
  watched_ms: number;
}

const DAY_MS = 86_400_000;
const [YEAR_CHARS, MONTH_CHARS, DAY_CHARS] = [4, 7, 10];

/** One bar for each day, month or year up to today, also for those without views. The server's days are in UTC. */
export function barsOf(days: Period[], span: Span, now_ms = Date.now()): Bar[] {
  const hasYears = days.some(({ date, last_date }) => date.slice(0, MONTH_CHARS) !== last_date.slice(0, MONTH_CHARS));
  const chars = span === 'all' ? (hasYears ? YEAR_CHARS : MONTH_CHARS) : DAY_CHARS;
  const times_ms = days.map(({ date }) => Date.parse(date));
  // The clock of this device may be behind.
  const last_ms = Math.max(now_ms, ...times_ms);
  const first_ms = span === 'all' ? Math.min(last_ms - 335 * DAY_MS, ...times_ms) : last_ms - (span - 1) * DAY_MS;
  const bars = new Map<string, Bar>();
  for (let day = Math.floor(first_ms / DAY_MS); day * DAY_MS <= last_ms; day += 1) {
    const name = new Date(day * DAY_MS).toISOString().slice(0, chars);
    bars.set(name, { name, views: 0, watched_ms: 0 });
  }
  for (const { date, views, watched_ms } of days) {
    const bar = bars.get(date.slice(0, chars));
    if (bar) Object.assign(bar, { views: bar.views + views, watched_ms: bar.watched_ms + watched_ms });
  }
  return [...bars.values()];
}

/** "27 Dec 2026", "Dec 2026" or "2026". */
export function formatPeriod(name: string): string {
  const month = name.length > YEAR_CHARS ? 'short' : undefined;
  const day = name.length > MONTH_CHARS ? 'numeric' : undefined;
  return new Intl.DateTimeFormat(regionalLocale(), { year: 'numeric', month, day, timeZone: 'UTC' }).format(new Date(name));
}

/** "40 sec", "12 min", "3 hr". */
export function formatWatched(watched_ms: number): string {
  if (watched_ms >= 59_500) return formatRough(watched_ms);
  return new Intl.NumberFormat(regionalLocale(), { style: 'unit', unit: 'second' }).format(Math.round(watched_ms / 1000));
}

/** A share that may exceed 1. */
export function formatShare(share: number): string {
  return new Intl.NumberFormat(regionalLocale(), { style: 'percent' }).format(share);
}

export interface CurveChapter {
  title: string;
  start_ms: number;
  end_ms: number;
  /** The mean of its points. Null if it is too short to have one. */
  share: number | null;
}

export function chaptersOf({ chapters, retention, retention_ms }: Statistics): CurveChapter[] {
  return chapters.map(({ title, start_ms }, index) => {
    const end_ms = chapters[index + 1]?.start_ms ?? retention_ms;
    const points = retention.filter(({ time_ms }) => time_ms >= start_ms && time_ms < end_ms);
    const share = points.length > 0 ? points.reduce((sum, point) => sum + point.share, 0) / points.length : null;
    return { title, start_ms, end_ms, share };
  });
}

/** The separator that spreadsheets expect in the person's language. */
export function csvSeparator(): 'comma' | 'semicolon' {
  return new Intl.NumberFormat(regionalLocale()).format(1.5).includes(',') ? 'semicolon' : 'comma';
}
