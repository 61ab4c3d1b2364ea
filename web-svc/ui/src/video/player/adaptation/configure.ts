/** Sets how the player chooses its quality, and how much it loads ahead. */

import type shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';
import { connection } from './clues';
import { measureDownloads } from './line';
import { QualityManager } from './manager';
import { loadVideoFirst } from './video-first';
import { VideoSegments } from './video-segments';

/** Long enough for a tunnel. */
const AHEAD_S = 90;
/** People who leave a video have paid for its buffer in vain. */
const SAVING_AHEAD_S = 12;

export function configureAdaptation(player: shaka.Player): void {
  measureDownloads();
  const segments = new VideoSegments(player.getNetworkingEngine());
  loadVideoFirst(player, segments);
  player.configure({
    abrFactory: () => new QualityManager(player, segments),
    // On televisions and in WebKitGTK, shaka would refuse a video whose only quality is larger than the screen.
    ignoreHardwareResolution: true,
    streaming: {
      bufferingGoal: connection().saveData ? SAVING_AHEAD_S : AHEAD_S,
      bufferBehind: 60,
      // A track that is ahead of the other one pauses for this time, and the line may be idle meanwhile.
      updateIntervalSeconds: 0.2,
      // Our manifests are exact. With a tolerance, half of all jumps would first load the segment before their target.
      inaccurateManifestTolerance: 0,
      // A slow download would begin again after 30 s. The limits for silence still apply.
      retryParameters: { timeout: 0 },
    },
  });
  endPrefetching(player);
}

/** Call it before a preload. That would otherwise load two segments, and playback would wait for both. */
export function prefetchFirstSegment(player: shaka.Player): void {
  player.configure('streaming.segmentPrefetchLimit', 1);
}

/**
 * A prefetched segment takes half of the line from the one that the viewer waits for. And if a jump aborts it, shaka waits for
 * it for ever: after a click on the time line, or after picking a quality in Firefox and WebKit.
 */
export function endPrefetching(player: shaka.Player): void {
  player.configure('streaming.segmentPrefetchLimit', 0);
}
