/** Numbers, sizes, times and dates as people read them, in the language of the page. */

import { m } from '../paraglide/messages';
import { language } from './language.svelte';

/** The language of the page in the regional form that the browser prefers, such as `en-GB`. */
export function regionalLocale(languages: readonly string[] = globalThis.navigator?.languages ?? []): string {
  const locale = language.current;
  return languages.find((tag) => tag === locale || tag.startsWith(`${locale}-`)) ?? locale;
}

/** Keeps formatters for their next use, because creating one is slow and lists need it for every video. */
function remember<Options extends (string | undefined)[], Formatter>(create: (...options: Options) => Formatter): typeof create {
  const created = new Map<string, Formatter>();
  return (...options) => {
    const key = options.join();
    const formatter = created.get(key) ?? create(...options);
    created.set(key, formatter);
    return formatter;
  };
}

const unitFormat = remember((locale: string, unit: string, unitDisplay: 'short' | 'long') => new Intl.NumberFormat(locale, { style: 'unit', unit, unitDisplay }));
const dateFormat = remember((locale: string) => new Intl.DateTimeFormat(locale, { dateStyle: 'long' }));
const dayFormat = remember((locale: string, year?: 'numeric') => new Intl.DateTimeFormat(locale, { day: 'numeric', month: 'short', year }));
const monthFormat = remember((locale: string) => new Intl.DateTimeFormat(locale, { month: 'long', year: 'numeric' }));
const agoFormat = remember((locale: string) => new Intl.RelativeTimeFormat(locale, { numeric: 'auto', style: 'short' }));

/** 0:07, 12:34, 1:02:03. */
export function formatDuration(duration_ms: number | null | undefined): string {
  if (duration_ms == null || !Number.isFinite(duration_ms) || duration_ms < 0) return '';
  const [h, m, s] = hoursMinutesSeconds(duration_ms);
  const seconds = String(s).padStart(2, '0');
  return h > 0 ? `${h}:${String(m).padStart(2, '0')}:${seconds}` : `${m}:${seconds}`;
}

/**
 * Reads what `formatDuration` writes, as people type it: "4:52", "4.52" or "1:02:03". Null if it is no time. Numbers without
 * separators are none, because "130" can mean 1:30 as well as 130 seconds.
 */
export function parseDuration(text: string): number | null {
  const parts = /^\s*(?:(\d{1,3}):)?(\d{1,4}):(\d{1,2})\s*$/.exec(text.replace(/[.,](?=\d\d(?!\d))/g, ':'));
  if (!parts) return null;
  const [h = 0, m = 0, s = 0] = parts.slice(1).map((part) => Number(part ?? 0));
  return (h * 3600 + m * 60 + s) * 1000;
}

/** The same duration for a screen reader: "1 hour 2 minutes 3 seconds". */
export function speakDuration(duration_ms: number | null | undefined, locale = regionalLocale()): string {
  if (!formatDuration(duration_ms)) return '';
  const units = ['hour', 'minute', 'second'];
  const parts = hoursMinutesSeconds(duration_ms ?? 0).map((count, i) => ({ count, unit: units[i] ?? 'second' }));
  const spoken = parts.filter(({ count, unit }, i) => count > 0 || (unit === 'second' && parts.slice(0, i).every((part) => part.count === 0)));
  return spoken.map(({ count, unit }) => formatUnit(count, unit, 'long', locale)).join(' ');
}

function hoursMinutesSeconds(duration_ms: number): [number, number, number] {
  const total_s = Math.round(duration_ms / 1000);
  return [Math.floor(total_s / 3600), Math.floor((total_s % 3600) / 60), total_s % 60];
}

/** A rough time without seconds: "1 min", "40 min", "2 hr". Some regional forms are longer, such as "7 mins". */
export function formatRough(duration_ms: number, locale = language.current): string {
  const minutes = Math.max(1, Math.round(duration_ms / 60_000));
  return minutes < 90 ? formatUnit(minutes, 'minute', 'short', locale) : formatUnit(Math.round(minutes / 60), 'hour', 'short', locale);
}

/** "about 4 min". */
export function formatAbout(duration_ms: number): string {
  return m.shell_about({ time: formatRough(duration_ms) });
}

/** The rest of a video: "7 min left", or "35 sec left" if it is short. */
export function formatLeft(duration_ms: number): string {
  const isShort = duration_ms < 90_000;
  return m.shell_left({ time: isShort ? formatUnit(Math.round(duration_ms / 1000), 'second', 'short', language.current) : formatRough(duration_ms) });
}

export function formatUnit(count: number, unit: string, unitDisplay: 'short' | 'long', locale: string): string {
  return unitFormat(locale, unit, unitDisplay).format(count);
}

/** "Class 7b, Music and Staff". */
export function formatList(items: string[], locale = regionalLocale()): string {
  return new Intl.ListFormat(locale, { type: 'conjunction' }).format(items);
}

export function formatNumber(value: number, locale = regionalLocale()): string {
  return new Intl.NumberFormat(locale).format(value);
}

const BYTE_PREFIXES = ['', 'k', 'M', 'G', 'T'];

/** Decimal units, as on the packaging of disks: 999 B, 1.0 kB, 14 MB. */
export function formatBytes(bytes: number, locale = regionalLocale()): string {
  const { value, unit, factor } = inUnit(bytes);
  return `${formatDigits(value, factor > 1 && value < 9.95 ? 1 : 0, locale)} ${unit}`;
}

/** "3.9 of 6.1 GB". */
export function formatBytesOf(done_bytes: number, total_bytes: number, locale = regionalLocale()): string {
  const { value: total, unit, factor } = inUnit(total_bytes);
  const digits = factor > 1 && total < 9.95 ? 1 : 0;
  const done = formatDigits(Math.min(done_bytes, total_bytes) / factor, digits, locale);
  return m.shell_done_of({ done, total: `${formatDigits(total, digits, locale)} ${unit}` });
}

function inUnit(bytes: number): { value: number; unit: string; factor: number } {
  let index = 0;
  while (bytes / 1000 ** index >= 999.5 && index < BYTE_PREFIXES.length - 1) index += 1;
  const factor = 1000 ** index;
  return { value: Math.max(0, bytes) / factor, unit: `${BYTE_PREFIXES[index]}${m.language_byte_symbol()}`, factor };
}

function formatDigits(value: number, digits: number, locale: string): string {
  return new Intl.NumberFormat(locale, { minimumFractionDigits: digits, maximumFractionDigits: digits }).format(value);
}

const GIGABYTE = 1_000_000_000;

/** A limit as people type it, in gigabytes. An empty field means that there is none. */
export function gigabytesToBytes(gigabytes: number | null | undefined): number | null {
  return gigabytes == null ? null : Math.round(gigabytes * GIGABYTE);
}

export function bytesToGigabytes(bytes: number | null): number | null {
  return bytes === null ? null : bytes / GIGABYTE;
}

/** "14 MB of 50 GB used", or "14 MB used" without a limit. */
export function formatQuota(used_bytes: number, quota_bytes: number | null, locale = regionalLocale()): string {
  const used = formatBytes(used_bytes, locale);
  return quota_bytes === null ? m.account_used({ used }) : m.account_used_of({ used, quota: formatBytes(quota_bytes, locale) });
}

/** Decimal units, as bit rates are written: 850 kb/s, 5.0 Mb/s. */
export function formatBitrate(bits_per_second: number, locale = regionalLocale()): string {
  if (bits_per_second < 1_000_000) return `${Math.round(bits_per_second / 1000)} kb/s`;
  return `${formatDigits(bits_per_second / 1_000_000, 1, locale)} Mb/s`;
}

export function formatPercent(share: number): string {
  return `${Math.floor(clampShare(share) * 100)} %`;
}

/** NaN and values outside 0 to 1 come from half-filled progress events. */
export function clampShare(share: number): number {
  return Number.isFinite(share) ? Math.min(1, Math.max(0, share)) : 0;
}

/** 3 November 2026. */
export function formatDate(rfc3339: string, locale = regionalLocale()): string {
  const date = new Date(rfc3339);
  if (Number.isNaN(date.getTime())) return '';
  return dateFormat(locale).format(date);
}

/** A date with its time of day. */
export function formatMoment(rfc3339: string): string {
  return new Date(rfc3339).toLocaleString(regionalLocale(), { dateStyle: 'medium', timeStyle: 'short' });
}

const MINUTE_S = 60;
const HOUR_S = 3_600;
const DAY_S = 86_400;

/** "5 min ago" for the last week; before that "12 Dec", with the year if it is not the current one. */
export function formatAgo(rfc3339: string, now_ms = Date.now(), locale = regionalLocale()): string {
  const then_ms = Date.parse(rfc3339);
  if (Number.isNaN(then_ms)) return '';
  const ago_s = Math.max(0, Math.round((now_ms - then_ms) / 1000));
  if (ago_s < 45) return m.shell_just_now();
  if (ago_s >= 7 * DAY_S) return formatDay(new Date(then_ms), new Date(now_ms), locale);
  const format = agoFormat(locale);
  if (ago_s < HOUR_S) return format.format(-Math.round(ago_s / MINUTE_S), 'minute');
  if (ago_s < DAY_S) return format.format(-Math.round(ago_s / HOUR_S), 'hour');
  // "Yesterday" is the last calendar day, and not 24 hours ago. Once a year, a day has 25 hours.
  return format.format(-Math.max(1, daysBetween(new Date(then_ms), new Date(now_ms))), 'day');
}

interface VideoDates {
  recorded_at?: string | null;
  published_at?: string | null;
  created_at: string;
  channel?: object | null;
}

/** The clock of the server may be ahead. */
const CLOCK_TOLERANCE_MS = 60_000;

/** The day of the recording, or else the age of the upload. */
export function formatVideoDate(video: VideoDates, now_ms = Date.now(), locale = regionalLocale()): string {
  if (video.recorded_at && !video.channel) return formatDay(new Date(video.recorded_at), new Date(now_ms), locale);
  // A scheduled video has no age yet.
  const { published_at, created_at } = video;
  return formatAgo(published_at && Date.parse(published_at) <= now_ms + CLOCK_TOLERANCE_MS ? published_at : created_at, now_ms, locale);
}

/** November 2026. */
export function formatMonth(rfc3339: string, locale = regionalLocale()): string {
  return monthFormat(locale).format(new Date(rfc3339));
}

export function startOfDay(time: Date): Date {
  return new Date(time.getFullYear(), time.getMonth(), time.getDate());
}

/** The number of midnights between two times, in the time zone of the browser. */
export function daysBetween(from: Date, to: Date): number {
  // Rounded, because days with a change of the clock have 23 or 25 hours.
  return Math.round((startOfDay(to).getTime() - startOfDay(from).getTime()) / (DAY_S * 1000));
}

function formatDay(day: Date, today: Date, locale: string): string {
  const year = day.getFullYear() === today.getFullYear() ? undefined : 'numeric';
  return dayFormat(locale, year).format(day);
}
