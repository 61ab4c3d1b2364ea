import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Video } from '../../src/api/video';
import { endText, problemText } from '../../src/video/status/reasons';
import { differs, editionOf } from '../../src/video/player/edition';
import { Delay } from '../../src/video/player/live/delay';
import { LiveEdge } from '../../src/video/player/live/live-edge.svelte';

const SEGMENT_S = 32 / 30;

/** A media element whose events arrive at once. */
class Media extends EventTarget {
  readonly HAVE_FUTURE_DATA = 3;
  paused = false;
  readyState = 4;
  playbackRate = 1;
  defaultPlaybackRate = 1;
  time_s = 0;
  bufferEnd_s = 0;
  readonly played = { length: 1 };
  readonly buffered = { length: 1, end: () => this.bufferEnd_s };

  get currentTime(): number {
    return this.time_s;
  }

  set currentTime(time_s: number) {
    this.time_s = time_s;
    this.emit('seeking');
  }

  emit(name: string): void {
    this.dispatchEvent(new Event(name));
  }

  pause(): void {
    this.paused = true;
    this.emit('pause');
  }

  play(): Promise<void> {
    const wasPaused = this.paused;
    this.paused = false;
    if (wasPaused) this.emit('play');
    return Promise.resolve();
  }
}

describe('a live player', () => {
  let media: Media;
  let edge: LiveEdge;
  let detach: () => void;
  const lead_s = (): number => edge.listed_s - media.time_s;

  /** Lets the time of some segments pass. Each one arrives `download_ms` after it was listed. */
  function pass(segments: number, isStalled = false, download_ms = 50): void {
    for (let i = 0; i < segments; i += 1) {
      if (!media.paused && !isStalled) media.time_s += SEGMENT_S * media.playbackRate;
      media.emit('timeupdate');
      vi.advanceTimersByTime(download_ms);
      media.bufferEnd_s = edge.listed_s;
      vi.advanceTimersByTime(SEGMENT_S * 1000 - download_ms);
      edge.update(edge.listed_s + SEGMENT_S);
    }
  }

  const reserve_s = (download_ms: number): number => lead_s() - SEGMENT_S - download_ms / 1000;

  beforeEach(() => {
    vi.useFakeTimers();
    [media, edge] = [new Media(), new LiveEdge()];
    edge.update(100);
    media.time_s = 98;
    detach = edge.attach(media as unknown as HTMLVideoElement);
    pass(1);
  });

  afterEach(() => vi.useRealTimers());

  it('makes up for a short stall by playing faster, and then plays normally', () => {
    pass(2, true);
    expect(media.playbackRate).toBeGreaterThan(1);
    pass(40);
    expect([media.playbackRate, edge.isFollowing]).toEqual([1, true]);
    expect(lead_s()).toBeLessThan(1.6);
  });

  it('keeps a small reserve when deliveries become slower, and when they recover', () => {
    for (const download_ms of [50, 250, 450, 50]) {
      pass(40, false, download_ms);
      expect(reserve_s(download_ms), `${download_ms} ms`).toBeGreaterThan(0.15);
      expect(reserve_s(download_ms), `${download_ms} ms`).toBeLessThan(0.45);
    }
  });

  it('keeps the distance that the slowest recent delivery has needed', () => {
    for (let i = 0; i < 8; i += 1) {
      pass(9);
      pass(1, false, 600);
    }
    expect(reserve_s(600)).toBeGreaterThan(0.15);
  });

  it('keeps a larger reserve while the server says now and then that it is busy, and gives it up afterwards', () => {
    for (let i = 0; i < 4; i += 1) {
      edge.update(edge.listed_s, { isInGap: false, isBusy: true });
      pass(10);
    }
    expect(reserve_s(50)).toBeGreaterThan(0.55);
    pass(20);
    expect(reserve_s(50)).toBeLessThan(0.45);
  });

  it('jumps to the edge after a long stall', () => {
    edge.update(160);
    expect(lead_s()).toBeLessThan(2.5);
    expect(edge.isFollowing).toBe(true);
  });

  it('stays behind after a pause, until the person returns', async () => {
    media.pause();
    pass(10);
    await media.play();
    pass(10);
    expect([edge.isFollowing, media.playbackRate]).toEqual([false, 1]);
    expect(lead_s()).toBeGreaterThan(12);
    edge.join();
    expect(edge.isFollowing).toBe(true);
    expect(lead_s()).toBeLessThan(2.5);
  });

  it('stays behind after five seconds back, and stops playing faster', () => {
    pass(1, true);
    media.currentTime -= 5;
    pass(10);
    expect([edge.isFollowing, media.playbackRate]).toEqual([false, 1]);
  });

  it('stays behind if a segment is listed before the browser reports the jump back', () => {
    media.time_s = 0;
    edge.update(edge.listed_s + SEGMENT_S);
    media.emit('seeking');
    expect([edge.isFollowing, media.currentTime]).toEqual([false, 0]);
  });

  it('keeps the speed that the person chose until the edge is reached', () => {
    media.currentTime = 80;
    media.playbackRate = media.defaultPlaybackRate = 2;
    pass(5);
    expect(media.playbackRate).toBe(2);
    pass(40);
    expect([edge.isFollowing, media.playbackRate]).toEqual([true, 1]);
  });

  it('starts at the edge if Play is clicked long after the page has loaded', async () => {
    media.paused = true;
    pass(60);
    await media.play();
    expect(lead_s()).toBeLessThan(2.5);
  });

  it('tells a missing signal from a missing server', () => {
    media.readyState = 2;
    for (let i = 0; i < 6; i += 1) {
      vi.advanceTimersByTime(1000);
      edge.update(edge.listed_s);
    }
    expect(edge.interruption).toBe('signal');
    vi.advanceTimersByTime(5000);
    expect(edge.interruption).toBe('connection');
    media.emit('playing');
    expect(edge.interruption).toBeNull();
  });

  it('reports a missing signal while the server repeats the last picture', () => {
    edge.update(edge.listed_s + SEGMENT_S, { isInGap: true, isBusy: false });
    vi.advanceTimersByTime(1000);
    expect(edge.interruption).toBe('signal');
    pass(2);
    expect(edge.interruption).toBeNull();
  });

  it('plays the rest at normal speed after the end', () => {
    pass(2, true);
    edge.update(Infinity);
    detach();
    expect([edge.hasEnded, media.playbackRate]).toEqual([true, 1]);
  });
});

it('a short stall adds distance, an interruption does not, and a calm time removes it again', () => {
  const delay = new Delay();
  const first_s = delay.joinAt_s(100);
  delay.noteStall(0, 3_000);
  expect(delay.joinAt_s(100)).toBe(first_s);
  delay.noteStall(5_000, 5_300);
  expect(delay.joinAt_s(100)).toBeLessThan(first_s);
  for (let i = 0; i < 120; i += 1) delay.correct(100, 98, 0);
  expect(delay.joinAt_s(100)).toBe(first_s);
});

it('behind a cache, the distance covers a wait for it, also before the first one and only once', () => {
  const rate = (usesCache: boolean, waits_ms: number[], lead_s: number) => {
    const delay = new Delay();
    delay.usesCache = usesCache;
    waits_ms.forEach((wait_ms, index) => delay.noteDelivery(index, index * 1000 + wait_ms));
    return delay.correct(4, 4 - lead_s, 3_000);
  };
  expect(rate(false, [0, 0, 0], 1.3)).toBe(1);
  expect(rate(true, [0, 0, 0], 1.3)).toBeLessThan(1);
  expect(rate(true, [0, 0, 0], 1.8)).toBe(1);
  expect(rate(true, [0, 500, 0], 1.8)).toBe(1);
});

it('the final encoding of a broadcast is no new edition, but a cut is', () => {
  const edition = (video: object) => editionOf({ playable: true, cuts: null, playback: {}, ...video } as Video, true);
  const ready = edition({ state: 'ready', duration_ms: 60_400 });
  for (const state of ['processing', 'queued']) expect(differs(edition({ state, duration_ms: 60_000 }), ready)).toBe(false);
  expect(differs(ready, edition({ state: 'ready', duration_ms: 50_000 }))).toBe(true);
});

it('unknown problems and ends keep the text of the server', () => {
  for (const text of [problemText, endText]) expect(text({ kind: 'new', message: 'Something new.' })).toBe('Something new.');
  expect(problemText({ kind: 'slow-line', message: '' })).toContain('bit rate');
});
