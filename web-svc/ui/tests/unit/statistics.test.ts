import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { loadedGenerations } from '../../src/api/video';
import { barsOf } from '../../src/library/statistics/figures';
import { reportPlayed } from '../../src/video/player/network/played-reports';

let media, reports, status, stop;

beforeEach(() => {
  [reports, status] = [[], 204];
  media = Object.assign(new EventTarget(), { currentTime: 0, duration: 600, readyState: 4, playbackRate: 1, seeking: false });
  media.played = { length: 0 };
  vi.stubGlobal('document', new EventTarget());
  vi.stubGlobal('addEventListener', () => undefined);
  vi.stubGlobal('fetch', async (_, { body }) => {
    const { begins_view, played } = JSON.parse(body);
    reports.push([begins_view, ...played.map(({ start_ms, end_ms }) => `${start_ms}-${end_ms}`)]);
    return new Response(null, { status });
  });
  stop = reportPlayed(media, () => '/media/a/played');
});

afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

async function play(seconds) {
  for (let step = 0; step < seconds * 4; step += 1) {
    media.currentTime += 0.25;
    media.dispatchEvent(new Event('timeupdate'));
  }
  await new Promise((resolve) => setTimeout(resolve));
}

function seek(time_s) {
  media.currentTime = time_s;
  media.dispatchEvent(new Event('seeking'));
}

it('a glance is no view, however far somebody seeks', async () => {
  await play(1);
  seek(500);
  await play(1);
  stop();
  expect(reports).toEqual([]);
});

it('each report has the times of one version, and names it', async () => {
  const fetch = vi.spyOn(globalThis, 'fetch');
  loadedGenerations.set(media, 1);
  await play(4);
  loadedGenerations.set(media, 4);
  await play(1);
  stop();
  expect(reports.map(([, ranges]) => ranges)).toEqual(['0-3000', '3000-4000', '4000-5000']);
  expect(fetch.mock.calls.map(([url]) => url)).toEqual([1, 1, 4].map((generation) => `/media/a/played?generation=${generation}`));
});

it('the time between the last update and a seek counts', async () => {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  // The first position was read with the real clock.
  media.dispatchEvent(new Event('loadedmetadata'));
  await play(4);
  clock.mockReturnValue(240);
  media.played = { length: 1, start: () => 0, end: () => 4.2 };
  seek(100);
  stop();
  expect(reports.at(-1)).toEqual([false, '3000-4200']);
});

it('skipped parts are left out, and repeated ones are reported twice', async () => {
  await play(4);
  seek(4.5);
  await play(1);
  seek(2);
  await play(1);
  stop();
  expect(reports).toEqual([
    [true, '0-3000'],
    [false, '3000-4000', '4500-5500', '2000-3000'],
  ]);
});

it('reports go on after a failure, but not after the limit is reached', async () => {
  status = 503;
  await play(3);
  status = 429;
  await play(20);
  await play(40);
  stop();
  expect(reports).toEqual([
    [true, '0-3000'],
    [false, '3000-23000'],
  ]);
});

it('bars cover days without views, and all times use the coarsest period', () => {
  const now_ms = Date.parse('2026-12-27T23:30:00Z');
  const period = (date, last_date, views) => ({ date, last_date, views, watched_ms: views });
  const days = [period('2025-11-01', '2025-11-30', 8), period('2026-12-01', '2026-12-01', 1), period('2026-12-27', '2026-12-27', 2)];
  const shown = (all, span) => barsOf(all, span, now_ms).map(({ name, views }) => `${name}: ${views}`);
  expect([shown(days, 30).length, ...shown(days, 30).slice(-2)]).toEqual([30, '2026-12-26: 0', '2026-12-27: 2']);
  expect([shown(days, 'all').at(0), shown(days, 'all').at(-1)]).toEqual(['2025-11: 8', '2026-12: 3']);
  const withYear = [period('2023-01-01', '2023-12-31', 4), ...days];
  expect(shown(withYear, 'all')).toEqual(['2023: 4', '2024: 0', '2025: 8', '2026: 3']);
});

it('a full report is sent early, so that no part is left out', async () => {
  await play(3);
  for (let part = 0; part < 150; part += 1) {
    seek(10 + part);
    media.currentTime += 0.1;
    media.dispatchEvent(new Event('timeupdate'));
  }
  stop();
  expect(reports.map((report) => report.length - 1)).toEqual([1, 100, 50]);
});
