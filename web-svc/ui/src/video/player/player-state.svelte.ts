/** The reactive state of a player. Other parts of the page can also seek with it. */

import { untrack } from 'svelte';
import { gently } from '../../utilities/routing/scroll';
import type { Loader } from './loader.svelte';

const EVENTS = ['play', 'playing', 'pause', 'timeupdate', 'seeking', 'seeked', 'durationchange', 'loadeddata', 'volumechange', 'ratechange', 'ended', 'progress'];
/** Longer than the short first segment of a video. */
const RESERVE_S = 2;

/** The video that follows. */
export interface NextVideo {
  title: string;
  /** True if it begins by itself after a countdown. */
  isAutomatic: boolean;
  open(): void;
}

export class PlayerState {
  /** The media element, as soon as the player is in the page. */
  media: HTMLVideoElement | null = $state.raw(null);
  /** The loader of that element. */
  loader: Loader | null = null;
  time_s: number = $state(0);
  duration_s: number = $state(0);
  paused: boolean = $state(true);
  /** The video is paused only until a description has been spoken. */
  isHeld: boolean = $state(false);
  ended: boolean = $state(false);
  muted: boolean = $state(false);
  rate: number = $state(1);
  /** The first frame has arrived. The poster may still cover it. */
  hasData: boolean = $state(false);
  /** A picture of the video has replaced the poster. */
  hasPicture: boolean = $state(false);
  hasPlayed: boolean = $state(false);
  /** More than the first moments of the video have arrived. */
  hasReserve: boolean = $state(false);
  /** The moments that have comments. */
  marks: { time_s: number; onSelect(): void }[] = $state.raw([]);
  next: NextVideo | null = $state.raw(null);
  /** True while the video plays in a corner of another page. */
  isSmall: boolean = $state(false);
  /** The part of the video that somebody has chosen last. */
  #chosen: { start_s: number; end_s: number } = $state.raw({ start_s: 0, end_s: 0 });

  /** For the viewer, a video that waits for a description is playing. */
  get isPlaying(): boolean {
    return !this.paused || this.isHeld;
  }

  /** The time for links: the beginning of a chosen part while that plays, or else the current position. */
  get linkTime_s(): number {
    const { start_s, end_s } = this.#chosen;
    // Browsers may jump to a slightly earlier time.
    return this.time_s > start_s - 0.05 && this.time_s < end_s ? start_s : this.time_s;
  }

  /** Follows a media element until the returned function is called. */
  attach(media: HTMLVideoElement, loader: Loader | null = null): () => void {
    const read = (event: Event): void => this.#read(media, event.type === 'playing');
    for (const name of EVENTS) media.addEventListener(name, read);
    // The first player may have begun long ago.
    if (media.readyState > 0 || !media.paused || media.muted) untrack(() => this.#read(media, media.played.length > 0));
    this.media = media;
    this.loader = loader;
    return () => {
      for (const name of EVENTS) media.removeEventListener(name, read);
      this.media = this.loader = null;
    };
  }

  /** Jumps to a position and plays from there. Until `end_s`, links to the current time lead to this position. */
  playFrom(time_s: number, end_s = time_s): void {
    const { media } = this;
    if (!media) return;
    this.#chosen = { start_s: time_s, end_s };
    const jump = (): void => {
      // The element may have gone on to another video.
      if (this.media) media.currentTime = time_s;
    };
    if (media.readyState > 0) jump();
    else media.addEventListener('loadedmetadata', jump, { once: true });
    void media.play().catch(() => undefined);
    media.scrollIntoView({ block: 'nearest', behavior: gently() });
  }

  #read(media: HTMLVideoElement, isPlaying: boolean): void {
    this.time_s = media.currentTime;
    this.duration_s = media.duration;
    this.paused = media.paused;
    this.ended = media.ended;
    this.muted = media.muted || media.volume === 0;
    // The rate is 0 while the player waits for data.
    this.rate = media.playbackRate || this.rate;
    this.hasData ||= media.readyState >= media.HAVE_CURRENT_DATA;
    this.hasReserve ||= media.ended || (media.buffered.length > 0 && media.buffered.end(0) - media.buffered.start(0) > RESERVE_S);
    this.hasPlayed ||= isPlaying;
    this.hasPicture ||= isPlaying || (media.readyState >= media.HAVE_CURRENT_DATA && media.currentTime > 0);
  }
}
