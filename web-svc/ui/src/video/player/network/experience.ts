/**
 * Tells the operator how well a player plays. The reports name no person and no video.
 *
 * This file imports only types. It arrives long before the player's code, so it also sees people leave during that download.
 */

import type { components } from '../../../api/schema';
import type { PlayerState } from '../player-state.svelte';

type Report = Partial<components['schemas']['ExperienceReport']>;
type Activity = 'idle' | 'playing' | 'waiting';

export interface Observed {
  player: Pick<PlayerState, 'media' | 'loader'>;
  /** The element of a first player, which can play before `player` has it. */
  firstMedia?: HTMLVideoElement;
  /** The download of the player's code. */
  code: Promise<unknown>;
  live: boolean;
  /** The time at which the page asked the video to play by itself. Null if it waits for a person. */
  autoplay_ms: number | null;
}

/** The server takes one report in this time for one viewer. */
const REPORT_EVERY_MS = 20_000;
const TICK_MS = 1_000;
/** A longer time without a tick means that the device has slept. */
const STEP_MS_MAX = 5_000;
/** Every start and every jump takes a moment, which does not count as waiting. */
const GRACE_MS = 2_500;
/** After this time, nobody is in front of the screen any more. */
const WAIT_MS_MAX = 600_000;
const EVENTS = ['play', 'playing', 'pause', 'waiting', 'seeking', 'seeked', 'ratechange', 'timeupdate', 'loadedmetadata'];

/** Reports on the player inside `stage`, until the returned function is called. */
export function reportExperience(stage: EventTarget, observed: Observed): () => void {
  const meter = new Meter(observed);
  const stop = new AbortController();
  const { signal } = stop;
  const update = (): void => meter.update();
  const send = (): void => {
    meter.update();
    meter.send();
  };
  const timers = [setInterval(update, TICK_MS), setInterval(send, REPORT_EVERY_MS)];
  // Media events do not bubble.
  for (const name of EVENTS) stage.addEventListener(name, update, { capture: true, signal });
  document.addEventListener('visibilitychange', () => (document.hidden ? send() : update()), { signal });
  addEventListener('pagehide', () => meter.leave(), { signal });
  observed.code.catch(() => meter.fail('network'));
  return () => {
    stop.abort();
    for (const timer of timers) clearInterval(timer);
    meter.leave();
  };
}

class Meter {
  readonly #observed: Observed;
  #report: Report & { played_ms: number; waited_ms: number } = { played_ms: 0, waited_ms: 0 };
  #activity: Activity = 'idle';
  #updated_ms = performance.now();
  /** The length of the current wait, and its part that does not count. */
  #wait_ms = 0;
  #grace_ms = GRACE_MS;
  /** The last position, and the time since which it should have moved. */
  #position = { time_s: 0, since_ms: Infinity };
  #isStarting = true;
  /** The page wants the video to play, and the browser has not decided yet. */
  #awaitsAutoplay: boolean;
  #showsFailure = false;

  constructor(observed: Observed) {
    this.#observed = observed;
    const { autoplay_ms } = observed;
    this.#awaitsAutoplay = autoplay_ms !== null;
    if (autoplay_ms !== null) {
      // The video may have begun before this file arrived.
      const played = this.#media?.played;
      const played_ms = played?.length ? (played.end(0) - played.start(0)) * 1000 : 0;
      this.#addWait(Math.max(0, this.#updated_ms - autoplay_ms - played_ms));
    }
    this.update();
  }

  update(): void {
    this.#countTime();
    const media = this.#media;
    const { loader } = this.#observed.player;
    if (loader?.failure && !this.#showsFailure) this.fail(loader.failure.kind);
    this.#showsFailure = Boolean(loader?.failure);
    if (media?.readyState) this.#awaitsAutoplay = false;
    const activity = this.#activityNow();
    if (activity === 'playing') this.#endStart('played');
    if (activity !== 'waiting') this.#wait_ms = 0;
    else if (this.#activity !== 'waiting') this.#grace_ms = this.#isStarting || media?.seeking ? GRACE_MS : 0;
    if (media?.videoHeight) this.#report.height = Math.min(media.videoWidth, media.videoHeight);
    this.#activity = activity;
  }

  fail(error: Report['error']): void {
    this.#awaitsAutoplay = false;
    this.#report.error = error;
    this.#endStart('failed');
  }

  leave(): void {
    this.#countTime();
    // People who leave sooner are only browsing.
    if (this.#wait_ms > GRACE_MS) this.#endStart('abandoned');
    this.send();
  }

  send(): void {
    const { played_ms, waited_ms, ...rest } = this.#report;
    const report = { ...rest, live: this.#observed.live, played_ms: Math.round(played_ms), waited_ms: Math.round(waited_ms) };
    if (!report.played_ms && !report.waited_ms && !report.start && !report.error) return;
    this.#report = { played_ms: 0, waited_ms: 0, height: report.height };
    // A retry would describe the wrong time. During an upgrade, an older web service refuses the report.
    fetch('/media/experience', {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(report),
      credentials: 'omit',
      referrerPolicy: 'no-referrer',
      keepalive: true,
    }).catch(() => undefined);
  }

  get #media(): HTMLVideoElement | undefined {
    return this.#observed.player.media ?? this.#observed.firstMedia;
  }

  #countTime(): void {
    const now_ms = performance.now();
    const step_ms = Math.min(now_ms - this.#updated_ms, STEP_MS_MAX);
    this.#updated_ms = now_ms;
    if (this.#activity === 'playing') this.#report.played_ms += step_ms;
    if (this.#activity === 'waiting') this.#addWait(step_ms);
  }

  #addWait(step_ms: number): void {
    const from_ms = Math.max(this.#wait_ms, this.#grace_ms);
    this.#wait_ms += step_ms;
    this.#report.waited_ms += Math.max(0, Math.min(this.#wait_ms, WAIT_MS_MAX) - from_ms);
  }

  #activityNow(): Activity {
    const media = this.#media;
    const { loader } = this.#observed.player;
    if (media && this.#isMoving(media)) return 'playing';
    // Browsers delay videos in hidden tabs. A broadcast without a signal has nothing to deliver.
    if (document.hidden || loader?.edge.interruption === 'signal') return 'idle';
    // Only a lost connection can end by itself.
    if (loader?.failure && (loader.failure.kind !== 'network' || loader.failure.isMissing)) return 'idle';
    const isHeldByServer = loader !== null && (loader.isQueued || loader.wait_s !== null);
    return this.#awaitsAutoplay || isHeldByServer || media?.paused === false ? 'waiting' : 'idle';
  }

  /** Shaka waits for data with the rate 0. With its own HLS, a browser may stand still without any sign. */
  #isMoving(media: HTMLVideoElement): boolean {
    const shouldMove = !media.paused && !media.seeking && media.readyState >= media.HAVE_FUTURE_DATA && media.playbackRate > 0;
    if (!shouldMove || media.currentTime !== this.#position.time_s) {
      this.#position = { time_s: media.currentTime, since_ms: Infinity };
    }
    if (!shouldMove) return false;
    this.#position.since_ms = Math.min(this.#position.since_ms, this.#updated_ms);
    return this.#updated_ms - this.#position.since_ms < TICK_MS;
  }

  #endStart(start: Report['start']): void {
    if (this.#isStarting) this.#report = { ...this.#report, start, start_ms: Math.round(this.#wait_ms) };
    this.#isStarting = false;
  }
}
