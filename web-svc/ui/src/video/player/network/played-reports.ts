/** Follows what a player really plays, and reports it to the server. Seeking and loading do not count. */

import { forVersion } from '../../../api/client';
import { statusOf } from '../../../api/problem';
import type { components } from '../../../api/schema';
import { loadedGenerations } from '../../../api/video';
import { sendReport } from '../../../api/offline/reports';
import { session } from '../../../api/session.svelte';

type PlayReport = components['schemas']['PlayReport'];
export type OnAnswer = (answer: Response) => void;
type Range = PlayReport['played'][number];

/** The position of a player at one time. */
interface Mark {
  position_ms: number;
  at_ms: number;
  isMoving: boolean;
}

interface Options {
  onAnswer?: OnAnswer;
  /** The server counts live viewers by their reports, also beyond the limit of its statistics. */
  isLive?: boolean;
  /** True for attendance and grades, which count each part once. */
  isRepeatable?: boolean;
  /** True if the playback before the call counts, too. */
  countsEarlier?: boolean;
}

/** A view begins after this much playback, or after half of a shorter video. */
const VIEW_MS = 3_000;
/** The playback between two reports. */
const REPORT_EVERY_MS = 20_000;
/** The server's limit for one report. */
const RANGES_MAX = 100;
/** The position may be this much further than the clock explains. A larger step is a jump. */
const STEP_SLACK_MS = 1_000;
/** The server takes no further reports of this view. */
const FINAL_STATUSES = [403, 422, 429];

/** Reports to the address that `address` returns at that time. Call the answer when the player goes. */
export function reportPlayed(media: HTMLMediaElement, address: () => string | null | undefined, options: Options = {}): () => void {
  const stop = new AbortController();
  const { signal } = stop;
  const reports = new Reports(address, options);
  let last: Mark | null = null;

  // During a seek, the position is already its target, from which the next range begins.
  const mark = (): void => {
    const isMoving = !media.paused && !media.seeking;
    last = media.readyState > 0 ? { position_ms: Math.round(media.currentTime * 1000), at_ms: performance.now(), isMoving } : null;
  };
  const step = (event?: Event): void => {
    const before = last;
    mark();
    if (!before || !last) return;
    const elapsed_ms = last.at_ms - before.at_ms;
    const isSeek = media.seeking || event?.type === 'seeking';
    const end_ms = isSeek ? positionBeforeSeek(media, before, elapsed_ms) : last.position_ms;
    const step_ms = end_ms - before.position_ms;
    if (step_ms <= 0 || step_ms > elapsed_ms * Math.max(1, media.playbackRate) + STEP_SLACK_MS) return;
    reports.add({ start_ms: before.position_ms, end_ms }, media.duration * 1000, loadedGenerations.get(media));
  };
  const send = (): void => {
    step();
    void reports.send();
  };

  mark();
  if (options.countsEarlier && media.played.length > 0) {
    const position_ms = Math.round(media.played.start(0) * 1000);
    last = { position_ms, at_ms: performance.now() - (media.currentTime * 1000 - position_ms), isMoving: true };
  }
  for (const name of ['timeupdate', 'playing', 'seeking', 'seeked']) media.addEventListener(name, step, { signal });
  for (const name of ['loadedmetadata', 'emptied']) media.addEventListener(name, mark, { signal });
  media.addEventListener('pause', send, { signal });
  document.addEventListener('visibilitychange', () => document.hidden && send(), { signal });
  addEventListener('pagehide', send, { signal });
  return () => {
    stop.abort();
    send();
  };
}

/** No event tells where a seek began. The clock gives an estimate, and the player's own ranges limit it. */
function positionBeforeSeek({ played, playbackRate }: HTMLMediaElement, before: Mark, elapsed_ms: number): number {
  const estimate_ms = before.position_ms + Math.min(elapsed_ms, STEP_SLACK_MS) * playbackRate;
  for (let index = 0; before.isMoving && index < played.length; index += 1) {
    const end_ms = played.end(index) * 1000;
    if (Math.floor(played.start(index) * 1000) <= before.position_ms && before.position_ms < end_ms) {
      return Math.round(Math.min(estimate_ms, end_ms));
    }
  }
  return before.position_ms;
}

/** The reports of one view. */
class Reports {
  readonly #address: () => string | null | undefined;
  readonly #options: Options;
  #person: string | undefined;
  #ranges: Range[] = [];
  /** The version of the video whose times the ranges have. */
  #generation: number | undefined;
  #state: 'too-short' | 'new' | 'begun' | 'refused' = 'too-short';
  /** The playback since the last attempt to send. */
  #played_ms = 0;

  constructor(address: () => string | null | undefined, options: Options) {
    this.#address = address;
    this.#options = options;
  }

  add(range: Range, duration_ms: number, generation: number | undefined): void {
    if (generation !== this.#generation) {
      void this.send();
      this.#ranges = [];
      this.#generation = generation;
    }
    this.#person ??= session.user?.id;
    const previous = this.#ranges.at(-1);
    if (previous?.end_ms === range.start_ms) previous.end_ms = range.end_ms;
    else if (this.#ranges.length < RANGES_MAX) this.#ranges.push(range);
    this.#played_ms += range.end_ms - range.start_ms;
    const beginsView = this.#state === 'too-short' && this.#played_ms >= Math.min(VIEW_MS, duration_ms / 2 || VIEW_MS);
    if (beginsView) this.#state = 'new';
    if (beginsView || this.#played_ms >= REPORT_EVERY_MS || this.#ranges.length === RANGES_MAX) void this.send();
  }

  async send(): Promise<void> {
    // After a change of the person, the report would count for the next one.
    if (session.user && this.#person && session.user.id !== this.#person) return;
    const address = this.#address();
    if (!address || this.#ranges.length === 0 || this.#state === 'too-short' || this.#state === 'refused') return;
    const { isLive, isRepeatable, onAnswer } = this.#options;
    const body: PlayReport = { begins_view: this.#state === 'new', played: this.#ranges };
    [this.#ranges, this.#state, this.#played_ms] = [[], 'begun', 0];
    try {
      const answer = await sendReport({ url: forVersion(address, this.#generation), method: 'POST', body, isRepeatable });
      onAnswer?.(answer);
    } catch (error) {
      const status = statusOf(error) ?? 0;
      if (FINAL_STATUSES.includes(status) && !(status === 429 && (isLive || isRepeatable))) this.#state = 'refused';
    }
  }
}
