/** Plays all of a video that is being encoded: follows the growth of its ladder, and pauses if the server cannot keep up. */

import shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';
import { launchHeaders, needsToken } from '../../../utilities/routing/launch';
import { heldBack_ms, isPending } from '../adaptation/download';
import { isLoading } from '../adaptation/line';
import { EncoderPace } from './encoder-pace';
import { isEarlySegment, MixedLadder } from './mixed-ladder';

const POLL_MS = 2_000;
const TICK_MS = 500;
/** Everything in the buffer costs the server work, and keeps the better qualities from the viewer. */
const BUFFER_S = 20;
/** Safari loads nothing while it has 30 s. */
const MANAGED_BUFFER_S = 26;
/** A browser that loads nothing for this many ticks has a lower limit. */
const IDLE_TICKS_MAX = 6;
/** A little longer than the server holds a request. */
const PATIENCE_MS = 130_000;
/** Jumps that follow each other this quickly come from a drag or a held key. Only the last one is worth encoding. */
const SCRUBBING_MS = 400;

export class EarlyPlayback {
  /** Pass these to `load`. */
  readonly address: string;
  readonly type: string;

  readonly #player: shaka.Player;
  readonly #media: HTMLVideoElement;
  readonly #onWait: (left_s: number | null) => void;
  readonly #ladder = new MixedLadder();
  readonly #pace = new EncoderPace('ManagedMediaSource' in window ? MANAGED_BUFFER_S : Infinity);
  readonly #ended = new AbortController();
  /** The settings for a video that is complete. */
  readonly #usual: shaka.extern.StreamingConfiguration;
  /** Ends the wait for the server, while there is one. */
  #holding: AbortController | null = null;
  /** True if the viewer has pressed Play during a wait, and so accepts stops until the next jump. */
  #acceptsStops = false;
  #sought_ms = -Infinity;
  #scrubbed_ms = -Infinity;

  /** `onWait` gets the time until playback continues, or null when it does. */
  constructor(player: shaka.Player, media: HTMLVideoElement, dash: string, onWait: (left_s: number | null) => void) {
    this.address = `${dash}?with-ladder`;
    this.type = this.#ladder.register();
    this.#player = player;
    this.#media = media;
    this.#onWait = onWait;
    this.#usual = player.getConfiguration().streaming;
    const retryParameters = { connectionTimeout: PATIENCE_MS };
    player.configure('streaming', { bufferingGoal: BUFFER_S, retryParameters });
    player.getNetworkingEngine()?.registerRequestFilter(() => this.#waitForScrubbing());
    player.getNetworkingEngine()?.registerResponseFilter((type, response, context) => this.#onResponse(type, response, context));
    const { signal } = this.#ended;
    media.addEventListener('seeking', () => this.#onSeeking(), { signal });
    media.addEventListener('waiting', () => this.#holdIfStarving(), { signal });
    media.addEventListener('play', () => this.#onPlay(), { signal });
    // If an early segment cannot be made, the real one has to take its place.
    player.addEventListener('downloadfailed', () => (this.#ladder.arrived_s = 0));
    void this.#follow();
  }

  /** False if the server offers only the encoded beginning, or the complete video. */
  get hasEarly(): boolean {
    return this.#ladder.hasEarly;
  }

  /** True if the other qualities do not exist at the current position yet. */
  get isAheadOfLadder(): boolean {
    return this.hasEarly && this.#media.currentTime >= this.#ladder.encoded_s;
  }

  close(): void {
    this.#ended.abort();
    this.#release();
  }

  #onResponse(type: shaka.net.NetworkingEngine.RequestType, response: shaka.extern.Response, context?: shaka.extern.RequestContext): void {
    if (type === shaka.net.NetworkingEngine.RequestType.MANIFEST) {
      this.#ladder.encoded_s = encodedIn_s(shaka.util.StringUtils.fromUTF8(response.data));
    }
    const segment = context?.segment;
    if (!segment || !isEarlySegment(response.originalUri)) return;
    this.#ladder.arrived_s = segment.getEndTime();
    const held_ms = isPending(response.headers) ? (response.timeMs ?? 0) : heldBack_ms(response.headers['server-timing'] ?? '');
    // The browser's cache repeats the header.
    const held_s = Math.min(held_ms, response.timeMs ?? held_ms) / 1000;
    this.#pace.add({ start_s: segment.getStartTime(), end_s: segment.getEndTime(), at_s: performance.now() / 1000, held_s });
    this.#holdIfStarving();
  }

  /** Shaka takes the manifest for a complete one, and does not read it again. */
  async #follow(): Promise<void> {
    const { signal } = this.#ended;
    while (this.#ladder.encoded_s < Infinity) {
      await pause(POLL_MS);
      if (signal.aborted) return;
      if (!this.hasEarly) continue;
      // The next round tries again. If the video is gone, the player learns it from its segments.
      const headers = needsToken(this.address) ? launchHeaders() : {};
      const manifest = await fetch(this.address, { headers, signal })
        .then((response) => (response.ok ? response.text() : null))
        .catch(() => null);
      // Another web service may know less.
      if (manifest) this.#ladder.encoded_s = Math.max(this.#ladder.encoded_s, encodedIn_s(manifest));
    }
    if (signal.aborted) return;
    const { bufferingGoal, retryParameters } = this.#usual;
    this.#player.configure('streaming', { bufferingGoal, retryParameters });
  }

  #onSeeking(): void {
    const now_ms = performance.now();
    if (now_ms - this.#sought_ms < SCRUBBING_MS) this.#scrubbed_ms = now_ms;
    this.#sought_ms = now_ms;
    this.#ladder.arrived_s = 0;
    this.#acceptsStops = false;
  }

  #onPlay(): void {
    if (!this.#holding) return;
    this.#acceptsStops = true;
    this.#release();
  }

  async #waitForScrubbing(): Promise<void> {
    while (this.isAheadOfLadder && performance.now() - this.#scrubbed_ms < SCRUBBING_MS) await pause(SCRUBBING_MS / 4);
  }

  #holdIfStarving(): void {
    const media = this.#media;
    const isStarving = !media.paused && !media.seeking && media.readyState < media.HAVE_FUTURE_DATA;
    if (isStarving && !this.#holding && !this.#acceptsStops) void this.#hold();
  }

  /** Pauses until the buffer lasts. */
  async #hold(): Promise<void> {
    const media = this.#media;
    const currentWait = (): ReturnType<EncoderPace['waitIn']> => {
      const situation = { buffered_s: bufferedAhead_s(media), remaining_s: media.duration - media.currentTime, rate: media.playbackRate };
      return this.isAheadOfLadder ? this.#pace.waitIn(situation) : null;
    };
    let wait = currentWait();
    if (!wait) return;
    this.#holding = new AbortController();
    const { signal } = this.#holding;
    media.pause();
    let idleTicks = 0;
    while (wait && idleTicks < IDLE_TICKS_MAX) {
      // The larger buffer stays afterwards, so that the server keeps encoding while the viewer watches.
      this.#player.configure('streaming.bufferingGoal', Math.max(BUFFER_S, wait.goal_s + 1));
      this.#onWait(wait.left_s);
      await pause(TICK_MS);
      if (signal.aborted) return;
      idleTicks = isLoading() ? 0 : idleTicks + 1;
      wait = currentWait();
    }
    this.#release();
    // If the browser refuses, the viewer has the button.
    await media.play().catch(() => undefined);
  }

  #release(): void {
    this.#holding?.abort();
    this.#holding = null;
    this.#onWait(null);
  }
}

/** Returns the length of the ladder that exists. A manifest without early renditions lists only existing segments. */
function encodedIn_s(manifest: string): number {
  return Number(/"urn:tritontube:encoded-seconds" value="([\d.]+)"/.exec(manifest)?.[1] ?? Infinity);
}

function bufferedAhead_s({ buffered, currentTime }: HTMLVideoElement): number {
  for (let index = 0; index < buffered.length; index++) {
    if (buffered.start(index) <= currentTime && currentTime <= buffered.end(index)) return buffered.end(index) - currentTime;
  }
  return 0;
}

function pause(duration_ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, duration_ms));
}
