/** Plays the video with which a visit begins, until the page's player adopts its element and its engine. */

import { isEncoded, thumbnailUrl, type Playback, type Video } from '../../../api/video';
import type { Engine, EngineEvents } from '../engine';
import { startLead_s } from '../live/delay';
import { forgetFirstFiles, requestFirstFiles } from '../network/first-files';
import { beginsSilenced, takeMedia } from './media-element';

/** After this time, a video that nobody has seen yet may have changed. */
const UNSEEN_MS = 30_000;
/** By then, the decoder has started, and the next segment is on its way. */
const BEGUN_S = 0.05;
/** A page that has not adopted the player by then shows something else, such as an error. */
const ADOPTION_MS = 2_000;
const KEPT_PRESSES_MAX = 8;

export interface FirstOptions {
  video: Video;
  playback: Playback;
  start_s: number | undefined;
  autoplay: boolean;
  /** True if the address asks for no sound. */
  muted: boolean;
  /** True if the video does not play before its page says so. */
  waitsForPage: boolean;
  /** Stands in for the page, and has a `.stage` where that will have its player. Without it, the element is out of sight. */
  place: HTMLElement | null;
}

/** Undefined until a player has started, and null after the page has taken it or has gone on without it. */
let waiting: FirstPlayer | null | undefined;

/** Returns null if the page has been quicker. */
export function startFirstPlayer(options: FirstOptions): FirstPlayer | null {
  if (waiting === undefined) waiting = new FirstPlayer(options);
  if (!options.place) setTimeout(dropFirstPlayer, UNSEEN_MS);
  return waiting;
}

/** Returns the first player once, if it has begun this video at this time. The caller must close it. */
export function takeFirstPlayer(playback: Playback, start_s: number | undefined): FirstPlayer | null {
  if (waiting?.options.playback.dash !== playback.dash || waiting.options.start_s !== start_s) dropFirstPlayer();
  const taken = waiting ?? null;
  waiting = null;
  return taken;
}

/** Call it when the page is in the document. */
export function expectAdoption(): void {
  if (waiting?.options.place) setTimeout(dropFirstPlayer, ADOPTION_MS);
}

export function dropFirstPlayer(): void {
  waiting?.close();
  waiting = null;
}

export class FirstPlayer {
  readonly options: FirstOptions;
  readonly media: HTMLVideoElement;
  /** Resolves when the line is free for the page's files. */
  readonly requested: Promise<unknown>;
  /** Null if its code has not arrived in time. */
  readonly engine: Promise<Engine | null>;
  /** The time at which the video was asked to play by itself. */
  readonly autoplay_ms: number | null;
  readonly isSilenced: boolean;
  /** True if the first picture needs nothing more from the line. */
  hasFiles = false;

  /** Ends when the page's player takes over. */
  readonly #alone = new AbortController();
  #events: EngineEvents | null = null;
  /** The latest event of each kind, until somebody listens. */
  readonly #reports = new Map<keyof EngineEvents, (events: EngineEvents) => void>();
  readonly #presses: KeyboardEvent[] = [];
  #isClicked = false;

  constructor(options: FirstOptions) {
    const { video, playback, start_s, autoplay, waitsForPage, place } = options;
    const plays = autoplay && !waitsForPage;
    this.options = options;
    this.autoplay_ms = plays ? performance.now() : null;
    this.isSilenced = beginsSilenced(video, plays) && !options.muted;
    this.media = takeMedia(video);
    this.media.muted ||= this.isSilenced || options.muted;
    if (place) this.#show(place);

    // The download of the engine shows the rate of the line. The segments then arrive while its code runs.
    const files = Promise.resolve(window.headStart?.preload('engine')).then(() => requestFirstFiles(video, start_s ?? 0));
    void files.then((started) => Promise.all(started)).then((loaded) => (this.hasFiles = loaded.length > 0));
    this.requested = files;
    const source = { ...playback, duration_s: (video.duration_ms ?? 0) / 1000, complete: isEncoded(video), live: Boolean(video.live) };
    this.engine = files
      .then(() => import('../engine'))
      .then(({ Engine }) => {
        // Another video may have the element by now.
        if (this.#isClosed) return null;
        const engine = new Engine(this.media, null, this.#relay());
        const usualStart_s = source.live ? -startLead_s(Boolean(source.media_url)) : 0;
        void engine.load({ ...source, start_s: start_s ?? usualStart_s }, plays);
        return engine;
      })
      .catch(() => null);
  }

  /** True if the picture is there, or if only the page can answer the viewer or explain a wait. */
  get needsPage(): boolean {
    const { paused, played, readyState, HAVE_CURRENT_DATA } = this.media;
    const hasBegun = paused ? readyState >= HAVE_CURRENT_DATA : played.length > 0 && played.end(0) - played.start(0) > BEGUN_S;
    return hasBegun || this.#isClicked || this.#presses.length > 0 || this.#reports.has('onFailure') || this.#reports.has('onBusy');
  }

  /** An element plays on if it is out of the document only within one task. */
  moveInto(stage: HTMLElement): void {
    if (!stage.contains(this.media)) stage.append(this.media);
    this.options.place?.remove();
  }

  /** Passes on the events and the key presses so far, and all further events. The listener must close the engine. */
  handOver(events: EngineEvents): void {
    this.#alone.abort();
    this.#events = events;
    for (const report of this.#reports.values()) report(events);
    // Media Chrome ignores requests until it has noticed the element.
    for (const press of this.#presses.filter(({ defaultPrevented }) => !defaultPrevented)) {
      setTimeout(() => this.media.dispatchEvent(new KeyboardEvent(press.type, press)));
    }
  }

  /** Does nothing after `handOver`. */
  close(): void {
    if (this.#alone.signal.aborted) return;
    this.#alone.abort();
    this.options.place?.remove();
    forgetFirstFiles();
    void this.engine.then((engine) => engine?.close());
  }

  get #isClosed(): boolean {
    return this.#alone.signal.aborted && this.#events === null;
  }

  #show(place: HTMLElement): void {
    const { media } = this;
    const { playback, autoplay } = this.options;
    const { signal } = this.#alone;
    // The page shows the same picture.
    const poster = autoplay ? thumbnailUrl(playback) : playback.poster;
    if (poster) media.poster = poster;
    media.addEventListener('playing', () => media.removeAttribute('poster'), { once: true });
    media.addEventListener('click', () => this.#onClick(), { signal });
    addEventListener('keydown', (event) => this.#keep(event), { signal });
    place.querySelector('.stage')?.append(media);
    document.body.prepend(place);
  }

  /** Browsers allow sound only if the click itself starts the video. */
  #onClick(): void {
    const { media } = this;
    // The controls are there, and handle it.
    if (media.closest('media-controller')) return;
    this.#isClicked = true;
    const play = (): void => void media.play().catch(() => undefined);
    if (media.readyState === 0) media.addEventListener('loadedmetadata', play, { once: true });
    else if (media.paused) play();
    else media.pause();
  }

  #keep(press: KeyboardEvent): void {
    if (press.target === document.body && this.#presses.length < KEPT_PRESSES_MAX) this.#presses.push(press);
  }

  #relay(): EngineEvents {
    const tell = (name: keyof EngineEvents, report: (events: EngineEvents) => void): void => {
      if (this.#events) report(this.#events);
      else this.#reports.set(name, report);
    };
    return {
      onTracks: (...values) => tell('onTracks', (events) => events.onTracks(...values)),
      onFailure: (...values) => tell('onFailure', (events) => events.onFailure(...values)),
      onBusy: () => tell('onBusy', (events) => events.onBusy()),
      onSilenced: () => tell('onSilenced', (events) => events.onSilenced()),
      onListed: (...values) => tell('onListed', (events) => events.onListed(...values)),
      onWait: (...values) => tell('onWait', (events) => events.onWait(...values)),
    };
  }
}
