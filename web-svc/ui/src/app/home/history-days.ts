/** Groups what somebody has watched by day, in the time zone of the browser. */

import type { SeenVideo } from '../../api/library/watching';
import { daysBetween, regionalLocale, startOfDay } from '../../utilities/format';

export interface Day {
  start: Date;
  seen: SeenVideo[];
}

/** Keeps the order of the list. */
export function groupByDay(list: SeenVideo[]): Day[] {
  const days: Day[] = [];
  for (const seen of list) {
    const start = startOfDay(new Date(seen.watched_at));
    const last = days.at(-1);
    if (last?.start.getTime() === start.getTime()) last.seen.push(seen);
    else days.push({ start, seen: [seen] });
  }
  return days;
}

/** "Today", "Yesterday", "Mon 14 Dec", and with the year if it is not the current one. Fits above one card. */
export function nameDay(start: Date, now = new Date(), locale = regionalLocale()): string {
  const daysAgo = daysBetween(start, now);
  if (daysAgo > 1) {
    const year = start.getFullYear() === now.getFullYear() ? undefined : 'numeric';
    return new Intl.DateTimeFormat(locale, { weekday: 'short', day: 'numeric', month: 'short', year }).format(start);
  }
  const name = new Intl.RelativeTimeFormat(locale, { numeric: 'auto' }).format(-daysAgo, 'day');
  return name.charAt(0).toLocaleUpperCase(locale) + name.slice(1);
}
