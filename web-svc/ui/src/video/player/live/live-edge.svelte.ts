/** Keeps a player at the live edge of a broadcast, unless the person has paused or gone back. */

import { CATCH_UP_RATE, Delay, FALL_BACK_RATE, NEEDED_MAX_S } from './delay';
import type { LiveHints } from './live-manifest';

/** After this time without a new segment, a player at the edge has nothing left to play. The server answers sooner. */
const SILENCE_MS = 4_000;
const CHECK_MS = 1_000;
/** A position that is closer to the end would stall at once. */
const TOO_CLOSE_S = 0.5;
/** After a start or a jump, segments wait for earlier ones and for the page. That says nothing about later deliveries. */
const SETTLING_MS = 2_000;
const DELIVERY_CHECK_MS = 20;
/** The buffer of the segment before may reach this far into the next one. */
const OVERLAP_S = 0.1;

export class LiveEdge {
  /** The length of the broadcast so far. */
  listed_s: number = $state(0);
  /** The manifest has ended. The page may learn it seconds later. */
  hasEnded: boolean = $state(false);
  isFollowing: boolean = $state(true);
  /** The reason why playback waits: nothing reaches the server, or the server does not answer. */
  interruption: 'signal' | 'connection' | null = $state(null);

  readonly #delay = new Delay();
  #media: HTMLVideoElement | null = null;
  /** The position before a seek. */
  #position_s = 0;
  /** The beginning of a stall at the edge. */
  #stalled_ms: number | null = null;
  #answered_ms = performance.now();
  #grown_ms = performance.now();
  #sought_ms = performance.now();
  /** Nothing reaches the server, which repeats the last picture. */
  #isInGap = false;

  set usesCache(usesCache: boolean) {
    this.#delay.usesCache = usesCache;
  }

  /** Follows a media element until the returned function is called. */
  attach(media: HTMLVideoElement): () => void {
    const stop = new AbortController();
    const on = (name: string, listener: () => void): void => media.addEventListener(name, listener, stop);
    on('timeupdate', () => void (media.seeking || (this.#position_s = media.currentTime)));
    on('seeking', () => this.#onSeeking(media));
    // A player that loads the video again pauses an element without a picture.
    on('pause', () => media.readyState > 0 && this.#leave(media));
    // The first click on Play may come long after the page has loaded.
    on('play', () => this.isFollowing && !this.#isNear(media) && this.join());
    on('waiting', () => (this.#stalled_ms = this.isFollowing && !media.seeking && media.played.length > 0 ? performance.now() : null));
    on('playing', () => this.#onPlaying());
    // Shaka restores the rate from before a stall, also after the person has left the edge or the broadcast has ended.
    media.onratechange = () => {
      const isCorrecting = [CATCH_UP_RATE, FALL_BACK_RATE].includes(media.playbackRate);
      if (isCorrecting && !this.isFollowing) media.playbackRate = media.defaultPlaybackRate;
    };
    const timer = setInterval(() => this.#checkSilence(media), CHECK_MS);
    this.#media = media;
    return () => {
      stop.abort();
      clearInterval(timer);
      this.#leave(media);
      this.#media = null;
    };
  }

  /** Call it with each manifest. `listed_s` is infinite after the end. */
  update(listed_s: number, hints?: LiveHints): void {
    this.#isInGap = hints?.isInGap ?? false;
    this.#answered_ms = performance.now();
    if (hints?.isBusy) this.#delay.noteBusyServer(this.#answered_ms);
    this.hasEnded = listed_s === Infinity;
    if (this.hasEnded || listed_s <= this.listed_s) return;
    const start_s = this.listed_s;
    this.listed_s = listed_s;
    this.#grown_ms = this.#answered_ms;
    const media = this.#media;
    // Media Chrome then reads the range of its seek bar again.
    media?.dispatchEvent(new Event('seekablechange'));
    if (!media || media.paused || media.readyState === 0) return;
    this.#keepUp(media);
    if (this.isFollowing && performance.now() - this.#sought_ms > SETTLING_MS) this.#timeDelivery(media, start_s);
  }

  /** Goes to the edge and plays from there. */
  join(): void {
    const media = this.#media;
    if (!media || media.readyState === 0) return;
    if (!this.isFollowing || !this.#isNear(media)) media.currentTime = this.#delay.joinAt_s(this.listed_s);
    media.defaultPlaybackRate = media.playbackRate = 1;
    this.isFollowing = true;
    void media.play().catch(() => undefined);
  }

  #keepUp(media: HTMLVideoElement): void {
    // The default rate is the person's choice.
    if (media.defaultPlaybackRate < 1) return this.#leave(media);
    // The event of a seek can arrive after the next manifest.
    if (this.#hasGoneBack(media)) return this.#leave(media);
    if (!this.isFollowing && !this.#isNear(media)) return;
    this.isFollowing = true;
    const correction = this.#delay.correct(this.listed_s, media.currentTime, performance.now());
    if (correction === 'jump') media.currentTime = this.#delay.joinAt_s(this.listed_s);
    media.defaultPlaybackRate = 1;
    media.playbackRate = correction === 'jump' ? 1 : correction;
  }

  /** No event of the element tells that a segment has arrived. */
  #timeDelivery(media: HTMLVideoElement, start_s: number): void {
    const listed_ms = performance.now();
    const timer = setInterval(() => {
      const { buffered } = media;
      const hasArrived = buffered.length > 0 && buffered.end(buffered.length - 1) > start_s + OVERLAP_S;
      if (hasArrived) this.#delay.noteDelivery(start_s, performance.now());
      if (hasArrived || performance.now() - listed_ms > NEEDED_MAX_S * 1000) clearInterval(timer);
    }, DELIVERY_CHECK_MS);
  }

  #onPlaying(): void {
    if (this.#stalled_ms !== null) this.#delay.noteStall(this.#stalled_ms, performance.now());
    this.#stalled_ms = this.interruption = null;
  }

  #onSeeking(media: HTMLVideoElement): void {
    this.#stalled_ms = null;
    this.#sought_ms = performance.now();
    const joinAt_s = this.#delay.joinAt_s(this.listed_s);
    const isBeyond = media.currentTime > Math.max(joinAt_s, this.listed_s - TOO_CLOSE_S);
    if (this.#hasGoneBack(media)) this.#leave(media);
    else if (isBeyond && this.listed_s > 0) media.currentTime = joinAt_s;
    this.#position_s = media.currentTime;
  }

  #leave(media: HTMLVideoElement): void {
    if (this.isFollowing) media.playbackRate = media.defaultPlaybackRate;
    this.isFollowing = false;
  }

  /** The player itself skips small gaps, and only forwards. */
  #hasGoneBack(media: HTMLVideoElement): boolean {
    return media.currentTime < this.#position_s && !this.#isNear(media);
  }

  #isNear(media: HTMLVideoElement): boolean {
    return this.#delay.isNear(this.listed_s - media.currentTime);
  }

  #checkSilence(media: HTMLVideoElement): void {
    const now_ms = performance.now();
    const isWaiting = media.readyState === 0 || (!media.paused && media.readyState < media.HAVE_FUTURE_DATA);
    const isStalled = isWaiting && now_ms - this.#grown_ms >= SILENCE_MS;
    if (!isStalled) this.interruption = this.#isInGap && this.isFollowing ? 'signal' : null;
    else if (now_ms - this.#answered_ms > SILENCE_MS) this.interruption = 'connection';
    else this.interruption = this.#isNear(media) ? 'signal' : null;
  }
}
