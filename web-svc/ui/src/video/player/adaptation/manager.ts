/** Takes the place of shaka's ABR manager, which knows neither the buffer nor the progress of a download. */

import type shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';
import { firstQuality, forgetFirstFiles } from '../network/first-files';
import { chooseRung, rungAfterJump, rungInstead, type Rung, type Situation } from './choice';
import { usefulHere } from './clues';
import { lineRate_bps, progressOf } from './line';
import type { Size } from './useful-sizes';
import type { VideoSegments } from './video-segments';

const LIVE_SEGMENT_S = 1;
const CHECK_MS = 250;
const LATE_CHECK_MS = 1.5 * CHECK_MS;
/** The first frame may come a little after the position. */
const GAP_S = 0.2;

interface Option extends Rung, Size {
  variant: shaka.extern.Variant;
}

export class QualityManager implements shaka.extern.AbrManager {
  readonly #player: shaka.Player;
  readonly #segments: VideoSegments;
  #variants: shaka.extern.Variant[] = [];
  #switchTo: shaka.extern.AbrManager.SwitchCallback | null = null;
  #media: HTMLMediaElement | null = null;
  #speed = 1;
  /** Ends the listeners and the timer. Null while the choice is not ours. */
  #enabled: AbortController | null = null;
  #hasBegun = false;
  #checked_ms = 0;

  constructor(player: shaka.Player, segments: VideoSegments) {
    this.#player = player;
    this.#segments = segments;
  }

  init(switchTo: shaka.extern.AbrManager.SwitchCallback): void {
    this.#switchTo = switchTo;
  }

  configure(): void {
    // Shaka's settings are those of its own manager.
  }

  setVariants(variants: shaka.extern.Variant[]): boolean {
    const isSame = variants.length === this.#variants.length && variants.every((variant) => this.#variants.includes(variant));
    this.#variants = [...variants].sort((a, b) => a.bandwidth - b.bandwidth);
    return !isSame;
  }

  setMediaElement(media: HTMLMediaElement | null): void {
    this.#media = media;
    // Shaka reports only later changes, and a video can begin at a remembered speed.
    this.#speed = media?.defaultPlaybackRate ?? 1;
  }

  playbackRateChanged(speed: number): void {
    this.#speed = Math.abs(speed) || 1;
  }

  getBandwidthEstimate(): number {
    return lineRate_bps();
  }

  chooseVariant(): shaka.extern.Variant {
    const requested = this.#variants.find(({ video }) => video?.originalId === firstQuality());
    if (requested) return requested;
    const chosen = chooseRung(this.#options(), this.#present(), this.#situation());
    if (!chosen) throw new Error('shaka has offered no variant');
    return chosen.variant;
  }

  /** Shaka also calls this after each change of its configuration. */
  enable(): void {
    if (!this.#enabled) this.#listen();
  }

  disable(): void {
    this.#enabled?.abort();
    this.#enabled = null;
  }

  stop(): void {
    this.disable();
    this.#variants = [];
    this.#hasBegun = false;
    this.#media = null;
  }

  release(): void {
    this.stop();
  }

  trySuggestStreams(): void {
    if (this.#enabled) this.#switchTo?.(this.chooseVariant());
  }

  segmentDownloaded(): void {
    // line.ts measures the downloads.
  }

  setCmsdManager(): void {
    // The server sends no CMSD.
  }

  /** A switch can abort the running download of the video, so the choice is made between two segments. */
  #listen(): void {
    this.#enabled = new AbortController();
    const { signal } = this.#enabled;
    const onAppended = (event: Event): void => {
      if (!('contentType' in event) || event.contentType !== 'video') return;
      this.#hasBegun = true;
      forgetFirstFiles();
      this.trySuggestStreams();
    };
    const onSeeking = (): void => {
      // The jump to the start position must keep the segment that is being loaded for it.
      if (!this.#hasBegun || this.#buffered_s() > 0) return;
      const options = this.#options();
      const situation = this.#situation();
      const chosen = chooseRung(options, this.#present(), situation);
      if (chosen) this.#switchTo?.(rungAfterJump(options, chosen, situation).variant);
    };
    const timer = setInterval(() => this.#checkDownload(), CHECK_MS);
    this.#media?.addEventListener('seeking', onSeeking, { signal });
    this.#player.addEventListener('segmentappended', onAppended);
    signal.addEventListener('abort', () => {
      clearInterval(timer);
      this.#player.removeEventListener('segmentappended', onAppended);
    });
  }

  #checkDownload(): void {
    const previous_ms = this.#checked_ms;
    this.#checked_ms = performance.now();
    // A late timer shows that the page was busy, and has not yet seen all bytes that have arrived.
    if (this.#checked_ms - previous_ms > LATE_CHECK_MS) return;
    const progress = this.#segments.request && progressOf(this.#segments.request);
    if (!progress) return;
    const present = this.#present();
    if (!present) return;
    const instead = rungInstead(this.#options(), present, progress, this.#situation());
    if (instead === present) return;
    forgetFirstFiles();
    this.#switchTo?.(instead.variant);
  }

  /** The qualities to choose from, lowest first. */
  #options(): Option[] {
    return usefulHere(this.#variants.map((variant) => this.#optionOf(variant)));
  }

  #present(): Option | undefined {
    const active = this.#player.getVariantTracks().find((track) => track.active);
    const variant = this.#variants.find(({ id }) => id === active?.id);
    return variant && this.#optionOf(variant);
  }

  #optionOf(variant: shaka.extern.Variant): Option {
    const { video, audio } = variant;
    return {
      variant,
      video_bps: (video?.bandwidth ?? 0) * this.#segments.shareOfPeak,
      audio_bps: audio?.bandwidth ?? 0,
      width: video?.width ?? 0,
      height: video?.height ?? 0,
    };
  }

  #situation(): Situation {
    const segment_s = this.#player.isLive() ? LIVE_SEGMENT_S : this.#segments.length_s;
    return { line_bps: lineRate_bps(), speed: this.#speed, buffered_s: this.#buffered_s(), segment_s };
  }

  #buffered_s(): number {
    const time_s = this.#media?.currentTime ?? 0;
    const range = this.#player.getBufferedInfo().video.find(({ start, end }) => start <= time_s + GAP_S && time_s < end);
    return range ? range.end - time_s : 0;
  }
}
