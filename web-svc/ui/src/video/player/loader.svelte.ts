/** Loads a video into its media element: again after a failure, and with new addresses after the old ones have expired. */

import { tick, untrack } from 'svelte';
import { overload, spread_ms } from '../../api/overload';
import { loadedGenerations } from '../../api/video';
import type { AudioTrack } from './controls/audio-tracks';
import type { Quality } from './controls/quality';
import { differs, matchingTime_s, type Edition } from './edition';
import { Engine, type EngineEvents, type PreparedPlayer, type Source } from './engine';
import type { Failure } from './network/failure';
import { startLead_s } from './live/delay';
import { LiveEdge } from './live/live-edge.svelte';
import type { FirstPlayer } from './start/first-player';

/** If the same address goes missing again this soon, another request does not help. */
const RENEWAL_PAUSE_MS = 60_000;
/** After this time without a picture, people want to know why. */
const PATIENCE_MS = 2_000;
/** The pause before a broadcast that did not load is tried again. */
const REJOIN_MS = 2_000;
/** The `Retry-After` of a full server. */
const QUEUE_PAUSE_MS = 5_000;
const USUAL_FRAME_RATE = 30;

interface Options {
  /** Without it, a broadcast starts at its edge. */
  start_s?: number;
  autoplay: boolean;
  prepared: Promise<PreparedPlayer | null> | null;
  /** Has begun to load the video into the same element. */
  first?: FirstPlayer | null;
  source(): Omit<Source, 'start_s'>;
  onMissing(): Promise<boolean>;
}

export class Loader {
  /** Nothing plays, and this is why. */
  failure: Failure | null = $state.raw(null);
  qualities: Quality[] = $state.raw([]);
  audioTracks: AudioTrack[] = $state.raw([]);
  /** The quality that somebody has picked. */
  pickedQuality: number | null = $state(null);
  /** The browser plays the video without sound, although nobody has muted it. */
  silenced: boolean = $state(false);
  /** False if the browser plays HLS itself, because the playlist then has the captions. */
  hasOwnTracks: boolean = $state(false);
  /** Playback waits for a part of the video that is still being made. */
  isAhead: boolean = $state(false);
  /** Playback pauses this long, because the server cannot encode as fast as it plays. */
  wait_s: number | null = $state(null);
  /** The server is full, and the player waits for its turn. */
  isQueued: boolean = $state(false);
  readonly edge: LiveEdge = new LiveEdge();

  readonly #options: Options;
  /** The position at which the next attempt starts. */
  #from: { time_s: number; playing: boolean };
  #prepared: Promise<PreparedPlayer | null> | null;
  #first: FirstPlayer | null;
  #attempt = $state(0);
  #media: HTMLVideoElement | null = null;
  #engine: Engine | null = null;
  /** One media element has one player at a time: the next waits until the last has let go. */
  #released: Promise<void> = Promise.resolve();
  #rejoin: ReturnType<typeof setTimeout> | undefined;
  #renewing = false;
  #renewed_ms = -Infinity;
  /** The address that was loaded last. */
  #address = '';
  /** The version of the video that was loaded last, and the one that the server has. */
  #editions: { loaded: Edition; latest: Edition } | null = null;

  constructor(options: Options) {
    this.#options = options;
    this.#from = { time_s: options.start_s ?? 0, playing: options.autoplay };
    this.#prepared = options.prepared;
    this.#first = options.first ?? null;
    this.edge.isFollowing = options.start_s === undefined;
  }

  /** Loads the video, until the returned function is called. For an effect, which each new attempt runs again. */
  attach(media: HTMLVideoElement): () => void {
    void this.#attempt;
    let isOver = false;
    const { time_s, playing } = this.#from;
    // Neither the end of a transcode nor new addresses may restart what is being watched.
    const source = { ...untrack(() => this.#options.source()), start_s: time_s };
    const usesCache = Boolean(source.media_url);
    this.edge.usesCache = usesCache;
    if (source.live && untrack(() => this.edge.isFollowing)) source.start_s = -startLead_s(usesCache);
    if (source.dash !== this.#address) this.#renewed_ms = -Infinity;
    this.#address = source.dash;
    const first = this.#first;
    const loaded = Promise.all([this.#prepared, first?.engine, this.#released]).then(async ([prepared, running]) => {
      if (isOver) return running ? running.close() : prepared?.player.destroy();
      const events: EngineEvents = {
        onTracks: (qualities, audioTracks) => {
          this.qualities = qualities;
          this.audioTracks = audioTracks;
        },
        onFailure: (failure) => void (this.#engine === engine && this.#fail(failure, media)),
        onBusy: () => void (this.#engine === engine && this.#queue(media)),
        onSilenced: () => (this.silenced = true),
        onListed: (listed_s, hints) => this.edge.update(listed_s, hints),
        onWait: (left_s) => (this.wait_s = left_s),
      };
      const engine: Engine = running ?? new Engine(media, prepared, events);
      this.#engine = engine;
      loadedGenerations.set(media, source.generation ?? undefined);
      this.hasOwnTracks = engine.player !== null;
      // The preview of an editor can open over the page's player.
      window.triton ??= { player: engine.player, video: media };
      first?.handOver(events);
      if (!running) await engine.load(source, playing);
      else if (playing && first?.options.waitsForPage) engine.play();
    });
    this.#prepared = this.#first = null;
    this.#media = media;
    overload.isQueued = untrack(() => this.isQueued);
    media.addEventListener('loadedmetadata', this.#leaveQueue);
    return () => {
      isOver = true;
      media.removeEventListener('loadedmetadata', this.#leaveQueue);
      overload.isQueued = false;
      clearTimeout(this.#rejoin);
      const last = this.#engine;
      this.#released = (last ? last.close() : loaded).then(() => undefined);
      this.#engine = null;
      if (window.triton?.video === media) delete window.triton;
    };
  }

  /** Sets `isAhead`, until the returned function is called. */
  followWaiting(media: HTMLVideoElement): () => void {
    let wait: ReturnType<typeof setInterval> | undefined;
    const check = (): void => {
      clearInterval(wait);
      this.isAhead = false;
      const isWaiting = !media.paused && media.readyState < media.HAVE_FUTURE_DATA;
      // A slow connection has the same symptoms, also after the part exists. The loading indicator says enough about it.
      if (isWaiting) wait = setInterval(() => (this.isAhead = this.#engine?.isAtEdge ?? false), PATIENCE_MS);
    };
    const events = ['waiting', 'seeking', 'playing', 'pause'];
    for (const name of events) media.addEventListener(name, check);
    untrack(check);
    return () => {
      for (const name of events) media.removeEventListener(name, check);
      clearInterval(wait);
    };
  }

  /** Loads the video again if it has been cut or replaced. */
  followEdition(latest: Edition): void {
    const known = this.#editions?.loaded;
    this.#editions = { loaded: known?.duration_ms ? known : latest, latest };
    if (known && differs(known, latest) && !this.#renewing) this.#reload();
  }

  /** True if only the early quality exists at the current position. */
  get isAheadOfLadder(): boolean {
    return this.#engine?.isAheadOfLadder ?? false;
  }

  /** The length of a frame. Browsers that play HLS themselves do not tell it. */
  get frame_s(): number {
    return 1 / (this.#engine?.player?.getVariantTracks().find((track) => track.active)?.frameRate || USUAL_FRAME_RATE);
  }

  /** Null gives the choice back to the player. */
  choose(trackId: number | null, { keepsBuffer = false }: { keepsBuffer?: boolean } = {}): void {
    this.pickedQuality = trackId;
    this.#engine?.choose(trackId, keepsBuffer);
  }

  /** Plays another audio track in the same quality. */
  chooseAudio(index: number): void {
    const picked = this.qualities.find((quality) => quality.trackId === this.pickedQuality);
    // The engine reports the change later. Meanwhile, the player would take the former track for the choice.
    this.audioTracks = this.audioTracks.map((track, position) => ({ ...track, active: position === index }));
    const qualities = this.#engine?.chooseAudio(index) ?? [];
    if (picked) this.choose(qualities.find((quality) => quality.label === picked.label)?.trackId ?? null);
  }

  /** Tries again for a person, who may know that the reason is over. */
  retry(): void {
    this.#renewed_ms = -Infinity;
    this.#reload();
  }

  /** Loads the video anew and goes on at the same position. */
  #reload(): void {
    const media = this.#media;
    if (media && media.currentTime > 0) this.#from = { time_s: media.currentTime, playing: !media.paused };
    const editions = this.#editions;
    if (editions && differs(editions.loaded, editions.latest)) {
      this.#from.time_s = matchingTime_s(this.#from.time_s, editions.loaded, editions.latest);
      editions.loaded = editions.latest;
      // The next cut may follow soon.
      this.#renewed_ms = -Infinity;
    }
    this.failure = null;
    this.pickedQuality = null;
    this.qualities = [];
    this.#attempt += 1;
  }

  #queue(media: HTMLVideoElement): void {
    this.isQueued = overload.isQueued = true;
    this.#rejoin = setTimeout(() => {
      this.#from.playing ||= !media.paused;
      this.#reload();
    }, spread_ms(QUEUE_PAUSE_MS));
  }

  readonly #leaveQueue = (): void => {
    this.isQueued = overload.isQueued = false;
  };

  async #fail(failure: Failure, media: HTMLVideoElement): Promise<void> {
    this.#leaveQueue();
    if (this.#renewing) return;
    if (failure.isMissing && Date.now() - this.#renewed_ms > RENEWAL_PAUSE_MS) {
      this.#renewing = true;
      const isRenewed = await this.#options.onMissing();
      // The player passes on the edition of the renewed video.
      await tick();
      this.#renewing = false;
      this.#renewed_ms = Date.now();
      if (isRenewed) return this.#reload();
    }
    if (this.#engine && this.#options.source().live && (failure.kind === 'network' || failure.isMissing)) {
      // A player that has begun keeps trying by itself.
      clearTimeout(this.#rejoin);
      if (media.readyState === 0 || media.error) this.#rejoin = setTimeout(() => this.#reload(), REJOIN_MS);
      return;
    }
    // Nobody notices a lost connection while there is enough to play.
    const isPlayable = failure.kind === 'network' && media.readyState > media.HAVE_CURRENT_DATA;
    if (!isPlayable) this.failure = failure;
  }
}
