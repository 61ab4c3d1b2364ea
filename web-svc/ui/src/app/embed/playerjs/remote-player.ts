/** The methods and events of Player.js for one video. */

import type { Video } from '../../../api/video';
import type { PlayerState } from '../../../video/player/player-state.svelte';
import type { FrameOptions } from '../frame-options';
import { ERRORS, type Methods, type Receiver } from './receiver';

interface Parts {
  media: HTMLMediaElement;
  player: PlayerState;
  receiver: Receiver;
  options: FrameOptions;
  video(): Video;
}

export class RemotePlayer {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Gives the embedding page control until the returned function is called. */
  connect(): () => void {
    const { media, receiver } = this.#parts;
    const closed = new AbortController();
    const on = (name: string, listener: () => void): void => media.addEventListener(name, listener, { signal: closed.signal });
    for (const name of ['timeupdate', 'seeked'] as const) on(name, () => receiver.emit(name, this.#timing(media.currentTime)));
    on('progress', () => {
      const timing = this.#timing(bufferedUntil_s(media));
      receiver.emit('progress', { ...timing, percent: (100 * timing.seconds) / timing.duration || 0 });
    });
    for (const name of ['play', 'pause']) on(name, () => this.reportState());
    const disconnect = receiver.connect(this.#methods());
    this.reportState();
    return () => {
      closed.abort();
      disconnect();
    };
  }

  /** Browsers also pause at the end of a video that is about to repeat, so `reportEnd` has that pause. */
  reportState(): void {
    const { media, receiver } = this.#parts;
    const isPlaying = this.#isPlaying;
    if (!media.ended) receiver.setPlaying(isPlaying);
  }

  reportEnd(): void {
    this.#parts.receiver.setPlaying(false);
    this.#parts.receiver.emit('ended');
  }

  #methods(): Methods {
    const { media, options, receiver } = this.#parts;
    const refuse = (): void => receiver.emit('error', ERRORS.value);
    const withNumber = (max: number, set: (number: number) => void) => (value: unknown) => {
      // The value of a slider is a text.
      const number = typeof value === 'string' && value.trim() ? Number(value) : value;
      return typeof number === 'number' && number >= 0 && number <= max ? set(number) : refuse();
    };
    return {
      play: () => this.#play(),
      pause: () => this.#pause(),
      getPaused: () => !this.#isPlaying,
      mute: () => (media.muted = true),
      unmute: () => (media.muted = false),
      getMuted: () => media.muted,
      setVolume: withNumber(100, (percent) => (media.volume = percent / 100)),
      getVolume: () => Math.round(media.volume * 100),
      getDuration: () => this.#duration_s,
      setCurrentTime: withNumber(Infinity, (time_s) => (media.currentTime = Math.min(time_s, this.#duration_s))),
      getCurrentTime: () => this.#timing(media.currentTime).seconds,
      setLoop: (value) => (typeof value === 'boolean' ? (options.loop = value) : refuse()),
      getLoop: () => options.loop,
    };
  }

  #play(): void {
    // Another start would cut off a spoken description.
    if (this.#isPlaying) return;
    this.#parts.media.play().catch((error: unknown) => {
      if (error instanceof DOMException && error.name === 'NotAllowedError') this.#parts.receiver.emit('error', ERRORS.refused);
    });
  }

  /** A video that waits is paused already, and would continue by itself. Both kinds of waiting end with a request to play. */
  #pause(): void {
    const { media, player } = this.#parts;
    if (player.isHeld) media.dispatchEvent(new Event('mediaplayrequest'));
    else if (this.#waitsForEncoder) media.play().catch(() => undefined);
    media.pause();
  }

  get #isPlaying(): boolean {
    return this.#parts.player.isHeld || this.#waitsForEncoder || !this.#parts.media.paused;
  }

  get #waitsForEncoder(): boolean {
    return typeof this.#parts.player.loader?.wait_s === 'number';
  }

  /** The element's own duration is endless in a broadcast, and too long while a video is encoded. */
  get #duration_s(): number {
    const { media, player, video } = this.#parts;
    const { live, duration_ms } = video();
    if (!live && duration_ms) return duration_ms / 1000;
    return player.loader?.edge.listed_s || (Number.isFinite(media.duration) ? media.duration : 0);
  }

  #timing(time_s: number): { seconds: number; duration: number } {
    const duration = this.#duration_s;
    return { seconds: Math.min(time_s, duration), duration };
  }
}

function bufferedUntil_s({ buffered }: HTMLMediaElement): number {
  return buffered.length > 0 ? buffered.end(buffered.length - 1) : 0;
}
