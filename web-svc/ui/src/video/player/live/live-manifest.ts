/** Makes shaka take the live edge from the manifest. It would use the clock, from which a slow or uneven sender strays. */

import shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';
import { listed_s } from '../growing-manifest';

/** Pass it to `load`. It selects the parser below, and never leaves the page. */
export const LIVE_TYPE = 'application/x-live-dash';

/** Half of the server's period. Each wait for a manifest adds to the delay. */
const UPDATE_S = 0.5;
/** Marks a manifest while nothing arrives from the sender. */
const GAP_SCHEME = 'urn:tritontube:gap';

shaka.media.ManifestParser.registerParserByMime(LIVE_TYPE, () => {
  const parser = new shaka.dash.DashParser() as unknown as shaka.extern.ManifestParser;
  const start = parser.start.bind(parser);
  parser.start = async (address, player) => {
    let timeline: shaka.media.PresentationTimeline | null = null;
    const onManifestUpdated = (): void => {
      // Without its final length, the media element refuses to seek beyond its buffer.
      if (timeline?.isDynamic() === false) player.updateDuration();
      else if (timeline) pinEdge(timeline);
      player.onManifestUpdated();
    };
    const manifest = await start(address, Object.assign(Object.create(player) as typeof player, { onManifestUpdated }));
    timeline = manifest.presentationTimeline;
    if (timeline.isDynamic()) pinEdge(timeline);
    return manifest;
  };
  return parser;
});

/** Prepares a player for a broadcast. `onListed` gets its length with each manifest, and infinity after its end. */
export function configureLive(player: shaka.Player, onListed: (listed_s: number, isInGap: boolean) => void): void {
  const manifestPreprocessorTXml = (mpd: shaka.extern.xml.Node): void => {
    const isDynamic = mpd.attributes.type === 'dynamic';
    if (isDynamic) Object.assign(mpd.attributes, { availabilityStartTime: '2000-01-01T00:00:00Z', suggestedPresentationDelay: 'PT0S' });
    onListed(isDynamic ? listed_s(mpd) : Infinity, mpd.children.some(marksGap));
  };
  player.configure({
    // The next update follows anyway. After long retries, shaka would ask less often.
    manifest: { updatePeriod: UPDATE_S, retryParameters: { maxAttempts: 2 }, dash: { autoCorrectDrift: false, manifestPreprocessorTXml } },
    // A server that is away says nothing about a quality, so none is blocked.
    streaming: { updateIntervalSeconds: 0.1, inaccurateManifestTolerance: 0, maxDisabledTime: 0 },
    // When the length becomes known, shaka would wait for ever for an event that browsers send only if media is removed.
    mediaSource: { durationReductionEmitsUpdateEnd: false },
  });
}

function marksGap(node: shaka.extern.xml.Node | string): boolean {
  return typeof node !== 'string' && node.attributes.schemeIdUri === GAP_SCHEME;
}

/** Moves the start of the clock so that the edge is the end of the last segment. */
function pinEdge(timeline: shaka.media.PresentationTimeline): void {
  const ahead_s = timeline.getSegmentAvailabilityEnd() - (timeline.getMaxSegmentEndTime() ?? 0);
  timeline.setPresentationStartTime((timeline.getPresentationStartTime() ?? 0) + ahead_s);
}
