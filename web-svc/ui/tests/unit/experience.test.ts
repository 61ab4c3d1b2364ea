import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { reportExperience } from '../../src/video/player/network/experience';

let stage, media, loader, reports;

beforeEach(() => {
  vi.useFakeTimers();
  stage = new EventTarget();
  media = { HAVE_FUTURE_DATA: 3, currentTime: 0, readyState: 0, paused: true, playbackRate: 1, videoWidth: 720, videoHeight: 1280 };
  loader = { failure: null, isQueued: false, wait_s: null, edge: {} };
  reports = [];
  vi.stubGlobal('document', new EventTarget());
  vi.stubGlobal('addEventListener', () => undefined);
  vi.stubGlobal('fetch', async (_, { body }) => {
    reports.push(JSON.parse(body));
    return new Response(null, { status: 405 });
  });
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const open = (others = {}) =>
  reportExperience(stage, { player: { media, loader }, code: Promise.resolve(), live: false, autoplay_ms: performance.now(), ...others });
const total = (field) => reports.reduce((sum, report) => sum + report[field], 0);

function stay(seconds, state = {}) {
  Object.assign(media, state);
  stage.dispatchEvent(new Event('timeupdate'));
  vi.advanceTimersByTime(seconds * 1000);
}

function play(seconds) {
  for (let step = 0; step < seconds * 4; step += 1)
    stay(0.25, { paused: false, seeking: false, readyState: 4, currentTime: media.currentTime + 0.25 });
}

it('a start counts from the click, and a pause is no waiting', () => {
  open({ autoplay_ms: null });
  stay(5);
  stay(1, { paused: false });
  play(4);
  stay(100, { paused: true });
  expect(reports).toEqual([{ live: false, start: 'played', start_ms: 1000, played_ms: 4000, waited_ms: 0, height: 720 }]);
});

it('a start that was faster than this code keeps its time', () => {
  stay(3, { paused: false, readyState: 4, played: { length: 1, start: () => 60, end: () => 62 } });
  open({ autoplay_ms: performance.now() - 3000 })();
  expect(reports).toMatchObject([{ start: 'played', start_ms: 1000, waited_ms: 0 }]);
});

it.each([
  ['an empty buffer', { readyState: 2 }, {}],
  ['the rate 0', { playbackRate: 0 }, {}],
  ['a position that stands still', {}, {}],
  ['a slow encoder', { paused: true }, { wait_s: 30 }],
  ['a full server', { paused: true }, { isQueued: true }],
  ['a lost connection', { readyState: 2 }, { failure: { kind: 'network' } }],
])('%s is reported while it lasts, also after a refused report', (_, state, cause) => {
  open();
  play(10);
  Object.assign(loader, cause);
  stay(30, state);
  expect(reports[1]).toMatchObject({ played_ms: 0, waited_ms: 20_000 });
});

it.each([
  ['a hidden tab', () => (document.hidden = true)],
  ['a broadcast without a signal', () => (loader.edge.interruption = 'signal')],
  ['a deleted video', () => (loader.failure = { kind: 'network', isMissing: true })],
])('%s is no waiting', (_, cause) => {
  open();
  play(1);
  cause();
  stay(60, { readyState: 2 });
  expect([total('played_ms'), total('waited_ms')]).toEqual([1000, 0]);
});

it('only the slow part of a jump is waiting', () => {
  open();
  for (const seconds of [1, 4]) {
    play(1);
    stay(seconds, { seeking: true });
  }
  play(20);
  expect(total('waited_ms')).toBe(1500);
});

it('a forgotten screen stops waiting after ten minutes', () => {
  open();
  play(1);
  stay(3600, { readyState: 2 });
  expect(total('waited_ms')).toBe(600_000);
});

it('a start is abandoned only after a real wait, also without the code of the player', () => {
  for (const seconds of [1, 8]) {
    const leave = open({ player: { media: null, loader: null }, live: true });
    stay(seconds);
    leave();
  }
  expect(reports).toEqual([{ live: true, start: 'abandoned', start_ms: 8000, played_ms: 0, waited_ms: 5500 }]);
});

it('refused autoplay reports nothing', () => {
  const leave = open();
  stay(60, { readyState: 1 });
  leave();
  expect(reports).toEqual([]);
});

it('an error counts once', () => {
  open();
  loader.failure = { kind: 'browser' };
  stay(60);
  expect(reports).toMatchObject([{ start: 'failed', error: 'browser' }]);
});

it('code that does not load is a failed start', async () => {
  open({ code: Promise.reject(new Error('gone')) });
  await vi.advanceTimersByTimeAsync(60_000);
  expect(reports).toMatchObject([{ start: 'failed', error: 'network' }]);
});
