/**
 * Follows the manifest of a broadcast with requests that wait for the next segment, and makes shaka take the live edge from it.
 * Shaka would use the clock, from which a slow or uneven sender strays.
 */

import shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';
import { sleep } from '../../../utilities/sleep';
import { listed_s } from '../growing-manifest';

/** Pass it to `load`. It selects the parser below, and never leaves the page. */
export const LIVE_TYPE = 'application/x-live-dash';

/** The least time between two requests, because a failure or an older server answers at once. It is shorter than any segment. */
const PAUSE_MS = 400;
/** An older server counts a request with another query as a new viewer. So after an answer that has not waited, the player polls. */
const WAITED_MIN_MS = 2_000;
const POLLING_MS = 10_000;
const GAP_SCHEME = 'urn:tritontube:gap';
const BUSY_SCHEME = 'urn:tritontube:busy';

export interface LiveHints {
  /** Nothing arrives from the sender. */
  isInGap: boolean;
  /** The server has so many viewers that segments may arrive unevenly. */
  isBusy: boolean;
}

shaka.media.ManifestParser.registerParserByMime(LIVE_TYPE, () => {
  const parser = new shaka.dash.DashParser() as unknown as shaka.extern.ManifestParser;
  const start = parser.start.bind(parser);
  const stop = parser.stop.bind(parser);
  const stopped = new AbortController();
  parser.start = async (address, player) => {
    // The next request follows anyway.
    const onError = (error: shaka.util.Error): void =>
      player.onError(Object.assign(error, { severity: shaka.util.Error.Severity.RECOVERABLE }));
    const manifest = await start(address, Object.assign(Object.create(player) as typeof player, { onError }));
    void follow(parser, player, manifest.presentationTimeline, stopped.signal);
    return manifest;
  };
  parser.stop = () => {
    stopped.abort();
    return stop();
  };
  return parser;
});

/** Prepares a player for a broadcast. `onListed` gets its length with each manifest, and infinity after its end. */
export function configureLive(player: shaka.Player, onListed: (listed_s: number, hints: LiveHints) => void): void {
  let segments = 0;
  let lastWait = { wanted: 0, began_ms: 0 };
  let pollsUntil_ms = 0;
  const manifestPreprocessorTXml = (mpd: shaka.extern.xml.Node): void => {
    const isDynamic = mpd.attributes.type === 'dynamic';
    if (isDynamic) Object.assign(mpd.attributes, { availabilityStartTime: '2000-01-01T00:00:00Z', suggestedPresentationDelay: 'PT0S' });
    // Shaka's own updates pause for as long as a request takes, which would double the wait.
    delete mpd.attributes.minimumUpdatePeriod;
    segments = Math.max(segments, countSegments(mpd));
    onListed(isDynamic ? listed_s(mpd) : Infinity, { isInGap: hasMark(mpd, GAP_SCHEME), isBusy: hasMark(mpd, BUSY_SCHEME) });
  };
  player.getNetworkingEngine()?.registerRequestFilter((type, request) => {
    if (type !== shaka.net.NetworkingEngine.RequestType.MANIFEST || segments === 0) return;
    const now_ms = performance.now();
    if (lastWait.wanted > segments && now_ms - lastWait.began_ms < WAITED_MIN_MS) pollsUntil_ms = now_ms + POLLING_MS;
    const waits = now_ms >= pollsUntil_ms;
    lastWait = { wanted: waits ? segments + 1 : 0, began_ms: now_ms };
    request.uris = request.uris.map((uri) => uri.replace(/\?.*|$/, waits ? `?broadcast&wait_for=${segments + 1}` : '?broadcast'));
  });
  player.configure({
    manifest: { retryParameters: { maxAttempts: 2 }, dash: { autoCorrectDrift: false, manifestPreprocessorTXml } },
    // A server that is away says nothing about a quality, so none is blocked.
    streaming: { updateIntervalSeconds: 0.04, inaccurateManifestTolerance: 0, maxDisabledTime: 0 },
    // When the length becomes known, shaka would wait for ever for an event that browsers send only if media is removed.
    mediaSource: { durationReductionEmitsUpdateEnd: false },
  });
}

async function follow(
  parser: shaka.extern.ManifestParser,
  player: shaka.extern.ManifestParser.PlayerInterface,
  timeline: shaka.media.PresentationTimeline,
  stopped: AbortSignal,
): Promise<void> {
  if (timeline.isDynamic()) pinEdge(timeline);
  let pause = sleep(PAUSE_MS);
  while (timeline.isDynamic()) {
    await pause;
    pause = sleep(PAUSE_MS);
    if (!stopped.aborted) await (parser.update() as unknown as Promise<void>);
    if (stopped.aborted) return;
    // Without its final length, the media element refuses to seek beyond its buffer.
    if (timeline.isDynamic()) pinEdge(timeline);
    else player.updateDuration();
    player.onManifestUpdated();
  }
}

/** All tracks of a broadcast repeat one segment equally often. */
function countSegments(node: shaka.extern.xml.Node | string): number {
  if (typeof node === 'string') return 0;
  return node.tagName === 'S' ? Number(node.attributes.r ?? 0) + 1 : Math.max(0, ...node.children.map(countSegments));
}

function hasMark(mpd: shaka.extern.xml.Node, scheme: string): boolean {
  return mpd.children.some((node) => typeof node !== 'string' && node.attributes.schemeIdUri === scheme);
}

/** Moves the start of the clock so that the edge is the end of the last segment. */
function pinEdge(timeline: shaka.media.PresentationTimeline): void {
  const ahead_s = timeline.getSegmentAvailabilityEnd() - (timeline.getMaxSegmentEndTime() ?? 0);
  timeline.setPresentationStartTime((timeline.getPresentationStartTime() ?? 0) + ahead_s);
}
