import { describe, expect, it } from 'vitest';
import { titleFromFileName } from '../../src/video/file-sender/file-title';
import * as format from '../../src/utilities/format';

describe('durations', () => {
  it('are minutes and seconds, with hours only when there are some', () => {
    expect(format.formatDuration(7_000)).toBe('0:07');
    expect(format.formatDuration(754_400)).toBe('12:34');
    expect(format.formatDuration(3_723_000)).toBe('1:02:03');
  });

  it('round up into the next minute as a whole', () => {
    expect(format.formatDuration(59_700)).toBe('1:00');
    expect(format.formatDuration(3_599_900)).toBe('1:00:00');
  });

  it('can be typed', () => {
    expect(format.parseDuration('4:52')).toBe(292_000);
    expect(format.parseDuration(' 1:02:03 ')).toBe(3_723_000);
    for (const text of ['1:23', '1.23', '1,23', '0:83']) expect(format.parseDuration(text), text).toBe(83_000);
    expect(format.parseDuration('1.02.03')).toBe(3_723_000);
    for (const wrong of ['', 'soon', '5', '83', '608', '0608', '1.5', '4:5x']) expect(format.parseDuration(wrong)).toBeNull();
  });

  it('are empty while unknown', () => {
    for (const unknown of [null, undefined, Number.NaN, -1, Infinity]) expect(format.formatDuration(unknown)).toBe('');
  });

  it('are spoken in words', () => {
    expect(format.speakDuration(3_661_000)).toBe('1 hour 1 minute 1 second');
    expect(format.speakDuration(120_000)).toBe('2 minutes');
    expect(format.speakDuration(0)).toBe('0 seconds');
  });
});

describe('rough times', () => {
  it('have no seconds, and hours only when minutes would be hard to read', () => {
    expect(format.formatAbout(10_000)).toBe('about 1 min');
    expect(format.formatLeft(7 * 60_000)).toBe('7 min left');
    expect(format.formatRough(3 * 3_600_000, 'en')).toBe('3 hr');
  });

  it('have seconds for the rest of a short video', () => {
    expect(format.formatLeft(35_400)).toBe('35 sec left');
    expect(format.formatLeft(90_000)).toBe('2 min left');
  });
});

describe('sizes and rates', () => {
  it('have one decimal place at most', () => {
    expect(format.formatBytes(0)).toBe('0 B');
    expect(format.formatBytes(999)).toBe('999 B');
    expect(format.formatBytes(999_900)).toBe('1.0 MB');
    expect(format.formatBytes(14_300_000)).toBe('14 MB');
    expect(format.formatBytes(5_040_000_000)).toBe('5.0 GB');
    expect(format.formatBytes(6_100_000_000, 'de')).toBe('6,1 GB');
  });

  it('compare progress in one unit', () => {
    expect(format.formatBytesOf(400_000_000, 6_100_000_000)).toBe('0.4 of 6.1 GB');
    expect(format.formatBytesOf(3_200_000, 42_000_000)).toBe('3 of 42 MB');
  });

  it('write bit rates in decimal units', () => {
    expect(format.formatBitrate(796_000)).toBe('796 kb/s');
    expect(format.formatBitrate(5_000_000)).toBe('5.0 Mb/s');
    expect(format.formatBitrate(5_000_000, 'de')).toBe('5,0 Mb/s');
  });

  it('never show 100 % before the end, nor anything outside 0 to 100', () => {
    expect(format.formatPercent(0.999)).toBe('99 %');
    expect(format.formatPercent(1)).toBe('100 %');
    expect(format.formatPercent(7)).toBe('100 %');
    expect(format.formatPercent(Number.NaN)).toBe('0 %');
    expect(format.formatPercent(-1)).toBe('0 %');
  });
});

describe('dates', () => {
  const now_ms = Date.parse('2026-11-23T12:00:00Z');
  it('say how long ago, and give a date after a week', () => {
    expect(format.formatAgo('2026-11-23T11:59:40Z', now_ms, 'en')).toBe('just now');
    expect(format.formatAgo('2026-11-23T11:55:00Z', now_ms, 'en')).toBe('5 min. ago');
    expect(format.formatAgo('2026-11-22T12:00:00Z', now_ms, 'en')).toBe('yesterday');
    expect(format.formatAgo('2026-01-02T12:00:00Z', now_ms, 'en-GB')).toBe('2 Jan');
    expect(format.formatAgo('2025-12-12T12:00:00Z', now_ms, 'en-GB')).toBe('12 Dec 2025');
  });

  it('count calendar days after the first 24 hours', () => {
    const evening = new Date(2026, 10, 23, 23).toISOString();
    const ago = (day: number, hour: number): string => format.formatAgo(evening, new Date(2026, 10, day, hour).getTime(), 'de');
    expect([ago(24, 22), ago(24, 23), ago(25, 1), ago(25, 23)]).toEqual(['vor 23 Std.', 'gestern', 'vorgestern', 'vorgestern']);
  });

  it('stay empty when they cannot be read', () => {
    expect(format.formatAgo('soon', now_ms)).toBe('');
    expect(format.formatDate('soon')).toBe('');
  });

  it('in the future, by a clock that runs ahead, count as now', () => {
    expect(format.formatAgo('2026-11-23T12:05:00Z', now_ms, 'en')).toBe('just now');
  });
});

describe('a title from a file name', () => {
  it('drops folders, extension and separators', () => {
    expect(titleFromFileName('Holiday_2026.final.mp4')).toBe('Holiday 2026 final');
    expect(titleFromFileName('C:\\clips\\dog.mov')).toBe('dog');
    expect(titleFromFileName('../../x.mp4')).toBe('x');
  });

  it('keeps markup and whole emoji, within the limit, and is never empty', () => {
    expect(titleFromFileName('<b>"hi".mp4')).toBe('<b>"hi"');
    expect(titleFromFileName('😀'.repeat(400) + '.mp4')).toBe('😀'.repeat(300));
    expect(titleFromFileName('.mp4')).toBe('Untitled video');
    expect(titleFromFileName('...mp4')).toBe('Untitled video');
  });
});

describe('the space for a person', () => {
  it('is typed in gigabytes, and an empty field means no limit', () => {
    expect(format.gigabytesToBytes(1.5)).toBe(1_500_000_000);
    expect(format.gigabytesToBytes(0)).toBe(0);
    for (const empty of [null, undefined]) expect(format.gigabytesToBytes(empty)).toBeNull();
    expect(format.bytesToGigabytes(50_000_000_000)).toBe(50);
    expect(format.bytesToGigabytes(null)).toBeNull();
  });

  it('is compared with the limit, if there is one', () => {
    expect(format.formatQuota(1_240_000_000, 50_000_000_000)).toBe('1.2 GB of 50 GB used');
    expect(format.formatQuota(14_300_000, null)).toBe('14 MB used');
  });
});
