/** Plays a video's manifest: shaka-player over Media Source, or the browser's own HLS without it. */

import shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';
import type { Playback } from '../../api/video';
import { launchHeaders, needsToken } from '../../utilities/routing/launch';
import { configureAdaptation, endPrefetching, prefetchFirstSegment } from './adaptation/configure';
import { offerToAirPlay } from './browsers/airplay';
import type { AudioTrack } from './controls/audio-tracks';
import { qualitiesOf, withActiveSize, type Quality } from './controls/quality';
import { EarlyPlayback } from './early/early-playback';
import { failureOf, isAboutManifest, isAboutMissing, isAboutNetwork, isBusy, isInterrupted, isRecoverable, type Failure } from './network/failure';
import { forgetFirstFiles } from './network/first-files';
import { listed_s, openWholeLength } from './growing-manifest';
import { configureLive, LIVE_TYPE, type LiveHints } from './live/live-manifest';
import { loadSegmentsFrom, noteCacheFailure, throughCache } from './network/media-cache';
import { recoverFromOutages } from './network/weak-line';
import { keepInitSegments } from './browsers/webkit-on-linux';
import { noteClosingEngine } from './start/media-element';

export interface EngineEvents {
  /** The tracks, or the one being played, have changed. */
  onTracks(qualities: Quality[], audioTracks: AudioTrack[]): void;
  /** Nothing plays. If the network is the cause, playback may continue by itself. */
  onFailure(failure: Failure): void;
  /** The server takes no new viewers. Load the video again later. */
  onBusy(): void;
  /** The browser allows playback only without sound. */
  onSilenced(): void;
  /** The length of a broadcast so far. It is infinite after the end. In a gap, it grows by still pictures. */
  onListed(listed_s: number, hints?: LiveHints): void;
  /** Playback waits this long for a server that encodes too slowly. Null when it continues. */
  onWait(left_s: number | null): void;
}

export interface Source extends Pick<Playback, 'dash' | 'hls' | 'media_url' | 'generation'> {
  /** The whole length, also while only the beginning can be played. */
  duration_s: number;
  /** False while the transcode still adds segments: playback then starts at the beginning, not at the edge. */
  complete: boolean;
  /** True for a broadcast that has not ended. */
  live?: boolean;
  /** In a broadcast, negative times count from the edge. */
  start_s: number;
}

/** A player that loads the beginning of a video before there is a page for it. */
export interface PreparedPlayer {
  player: shaka.Player;
  beginning: shaka.media.PreloadManager;
  dash: string;
  start_s: number;
}

/** Patient enough for a busy server. An address that has expired is known after two seconds. */
const RETRIES = { maxAttempts: 4, baseDelay: 300, stallTimeout: 10_000 };
/** How long a player that has lost its connection waits before it asks again. */
const RECONNECT_S = 2;

/** Shorter than any segment. */
const EDGE_S = 0.5;

/** A picked quality shows at once, also after a jump back, because the whole buffer of the old one is dropped. */
const CLEAR_BUFFER = true;

let polyfilled = false;

function newPlayer(): shaka.Player | null {
  if (!polyfilled) {
    shaka.polyfill.installAll();
    keepInitSegments();
  }
  polyfilled = true;
  // Shaka also accepts a browser that only plays HLS itself, but it cannot play our DASH manifest there.
  const hasMediaSource = 'MediaSource' in window || 'ManagedMediaSource' in window;
  if (!hasMediaSource || !shaka.Player.isBrowserSupported()) return null;
  const player = new shaka.Player();
  // Captions are <track> elements, which come and go while a video plays; those in the manifest are for other players.
  player.configure({
    streaming: { retryParameters: RETRIES },
    manifest: { disableText: true, retryParameters: RETRIES },
    // Otherwise, a weak device would choose AV1 although it cannot decode it in time.
    preferredDecodingAttributes: ['smooth'],
  });
  configureAdaptation(player);
  // Quick retries would add to the overload.
  player.getNetworkingEngine()?.addEventListener('retry', (event) => {
    if ('error' in event && isBusy(event.error)) event.preventDefault();
  });
  player.getNetworkingEngine()?.registerRequestFilter((_type, { uris, headers }) => {
    if (uris.every(needsToken)) Object.assign(headers, launchHeaders());
  });
  return player;
}

/** The qualities with the audio track that plays. */
function qualitiesNow(player: shaka.Player): Quality[] {
  const variants = player.getVariantTracks();
  const playing = variants.find((variant) => variant.active);
  return qualitiesOf(variants.filter((variant) => !playing || variant.audioId === playing.audioId));
}

/** After a pick, shaka keeps to the qualities with the same level of H.264, until its preferences change. */
function forgetPickedCodec(player: shaka.Player): void {
  const { preferredVideo } = player.getConfiguration();
  player.configure('preferredVideo', []);
  player.configure('preferredVideo', preferredVideo);
}

function startOf(source: Pick<Source, 'start_s' | 'complete' | 'live'>): number | null {
  if (source.live) return source.start_s;
  return source.start_s || (source.complete ? null : 0);
}

/** Returns null where the browser plays HLS itself. */
export async function preparePlayer(source: Omit<Source, 'duration_s'>): Promise<PreparedPlayer | null> {
  const player = newPlayer();
  if (!player) return null;
  if (source.media_url) loadSegmentsFrom(source.media_url, player);
  prefetchFirstSegment(player);
  const beginning = await player.preload(source.dash, startOf(source));
  // `Engine.load` gets the error, too.
  beginning?.waitForFinish().catch(() => undefined);
  return beginning ? { player, beginning, dash: source.dash, start_s: source.start_s } : null;
}

export class Engine {
  /** Null where the browser plays HLS itself (iPhones before iOS 17.1). */
  readonly player: shaka.Player | null;
  readonly #prepared: PreparedPlayer | null;
  readonly #media: HTMLVideoElement;
  readonly #events: EngineEvents;
  /** The part of the video that exists so far. */
  #made_s = Infinity;
  #early: EarlyPlayback | null = null;
  #plays = false;
  #endAirPlay: (() => void) | null = null;
  readonly #closed = new AbortController();

  constructor(media: HTMLVideoElement, prepared: PreparedPlayer | null, events: EngineEvents) {
    this.player = prepared?.player ?? newPlayer();
    this.#prepared = prepared;
    this.#media = media;
    this.#events = events;
  }

  /** True if the next part of the video does not exist yet. Players stop a little before the end of their buffer. */
  get isAtEdge(): boolean {
    return this.isAheadOfLadder || this.#media.currentTime > this.#made_s - EDGE_S;
  }

  /** True if only the early quality exists at the current position. */
  get isAheadOfLadder(): boolean {
    return this.#early?.isAheadOfLadder ?? false;
  }

  /** Loads a video, and plays it as soon as there is a picture if `play` is true. */
  async load(source: Source, play: boolean): Promise<void> {
    const { player } = this;
    this.#plays = play;
    if (!player) return this.#loadNative(source, play);
    if (source.media_url && !this.#prepared) loadSegmentsFrom(source.media_url, player);
    player.configure('manifest.dash', {
      autoCorrectDrift: false,
      manifestPreprocessorTXml: (mpd: shaka.extern.xml.Node) => {
        this.#made_s = mpd.attributes.type === 'dynamic' ? listed_s(mpd) : Infinity;
        openWholeLength(mpd, source.duration_s);
      },
    });
    if (source.live) configureLive(player, this.#events.onListed);
    else if (!source.complete) this.#early = new EarlyPlayback(player, this.#media, source.dash, this.#events.onWait);
    if (!this.#early) recoverFromOutages(player, this.#media);
    const report = (): void => this.#events.onTracks(this.#qualities(player), player.getAudioTracks());
    this.#media.addEventListener('resize', report, { signal: this.#closed.signal });
    for (const name of ['trackschanged', 'adaptation', 'variantchanged']) player.addEventListener(name, report);
    try {
      await player.attach(this.#media);
      await this.#begin(player, source);
      endPrefetching(player);
      this.#endAirPlay = offerToAirPlay(this.#media, source.hls);
      player.addEventListener('error', (event) => this.#onError(player, (event as ShakaErrorEvent).detail));
    } catch (error) {
      if (isBusy(error)) this.#events.onBusy();
      else if (!isInterrupted(error)) this.#fail(error);
    }
  }

  /** Plays a video that has begun to load without playing. */
  play(): void {
    this.#plays = true;
    void this.#play();
  }

  /** Null gives the choice back to the player. */
  choose(trackId: number | null, keepsBuffer: boolean): void {
    const { player } = this;
    if (!player) return;
    player.configure('abr.enabled', trackId === null);
    const track = player.getVariantTracks().find((candidate) => candidate.id === trackId);
    if (track) player.selectVariantTrack(track, keepsBuffer ? !CLEAR_BUFFER : CLEAR_BUFFER);
    else forgetPickedCodec(player);
  }

  /** Plays another audio track. Returns the qualities with it, because their ids differ. */
  chooseAudio(index: number): Quality[] {
    const { player } = this;
    const track = player?.getAudioTracks()[index];
    if (!player || !track) return [];
    player.selectAudioTrack(track);
    return qualitiesNow(player);
  }

  async close(): Promise<void> {
    if (this.#closed.signal.aborted) return;
    this.#closed.abort();
    forgetFirstFiles();
    this.#early?.close();
    this.#endAirPlay?.();
    const closed = Promise.resolve(this.player?.destroy()).then(() => this.#media.removeAttribute('src'));
    noteClosingEngine(closed);
    await closed;
  }

  /** Shaka does not know where the early video stands in for its choice, so the picture tells the active quality then. */
  #qualities(player: shaka.Player): Quality[] {
    const qualities = qualitiesNow(player);
    return this.#early?.hasEarly ? withActiveSize(qualities, this.#media.videoWidth, this.#media.videoHeight) : qualities;
  }

  async #begin(player: shaka.Player, source: Source): Promise<void> {
    const beginning = this.#beginningOf(source);
    if (this.#plays) void this.#play();
    const type = source.live ? LIVE_TYPE : this.#early?.type;
    try {
      await player.load(this.#early?.address ?? beginning ?? source.dash, startOf(source), type);
    } catch (error) {
      if (!beginning || isInterrupted(error)) throw error;
      // It may have failed long before somebody opened the video.
      await player.load(source.dash, startOf(source));
      if (this.#plays) void this.#play();
    }
  }

  #beginningOf(source: Source): shaka.media.PreloadManager | null {
    const prepared = this.#prepared;
    const fits = prepared?.dash === source.dash && prepared.start_s === source.start_s;
    return fits ? prepared.beginning : null;
  }

  /** Safari allows sound only right after a click, other browsers only after the first click on the page. */
  async #play(): Promise<void> {
    const media = this.#media;
    try {
      await media.play();
    } catch (error) {
      // Another reason is the end of this attempt.
      if (!(error instanceof DOMException) || error.name !== 'NotAllowedError' || media.muted) return;
      media.muted = true;
      await media.play().then(
        () => this.#events.onSilenced(),
        () => (media.muted = false),
      );
    }
  }

  #loadNative({ hls, media_url, start_s, complete, live }: Source, play: boolean): void {
    const media = this.#media;
    // The browser does not say how much exists. While a video grows, a missing part is the likeliest reason to wait.
    this.#made_s = complete ? Infinity : 0;
    const on = (name: string, listener: () => void): void => media.addEventListener(name, listener, { signal: this.#closed.signal });
    const reportEdge = (): void => {
      if (live && media.seekable.length > 0) this.#events.onListed(media.seekable.end(media.seekable.length - 1));
    };
    on('error', () => void this.#onNativeError(hls));
    on('loadedmetadata', () => {
      if (start_s > 0 || (live && start_s === 0)) media.currentTime = start_s;
    });
    on('timeupdate', reportEdge);
    on('progress', reportEdge);
    media.src = throughCache(hls, media_url);
    if (play) void this.#play();
  }

  /** The browser does not tell the status of a failed request. */
  async #onNativeError(hls: string): Promise<void> {
    const { error } = this.#media;
    const answer = await fetch(hls, { method: 'HEAD' }).catch(() => null);
    if (answer?.status === 503) return this.#events.onBusy();
    // The loader tries once more.
    if (answer?.ok) noteCacheFailure();
    this.#fail(error);
  }

  /** Handles an error of a video that has been loaded. */
  #onError(player: shaka.Player, error: unknown): void {
    if (isRecoverable(error) && !(isAboutMissing(error) && isAboutManifest(error))) return;
    if (isAboutNetwork(error)) player.retryStreaming(RECONNECT_S);
    this.#fail(error);
  }

  #fail(error: unknown): void {
    this.#events.onFailure(failureOf(error));
  }
}

interface ShakaErrorEvent extends Event {
  detail?: unknown;
}

