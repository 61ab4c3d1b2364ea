/** Observes the video segments that one player loads. */

import shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';
import { isEarlySegment } from '../early/mixed-ladder';
import { SEGMENT_S, segmentLength_s } from './choice';
import { FadingRatio } from './throughput';

const HALF_LIFE_S = 12;
/** A still scene says little about the next one. */
const SHARE_MIN = 0.5;

export class VideoSegments {
  /** The latest request, which may have ended. */
  request: shaka.extern.Request | null = null;
  /** The time in the video at which its segment begins. */
  start_s = 0;
  /** The typical length of a segment. */
  length_s = SEGMENT_S;
  readonly #shareOfPeak = new FadingRatio(HALF_LIFE_S);

  constructor(network: shaka.net.NetworkingEngine | null) {
    network?.registerRequestFilter((_type, request, context) => {
      if (!context?.segment || context.stream?.type !== 'video') return;
      // An early segment is the same in every quality, so giving it up gains nothing.
      this.request = request.uris.some(isEarlySegment) ? null : request;
      this.start_s = context.segment.getStartTime();
    });
    network?.registerResponseFilter((type, response, context) => {
      if (type === shaka.net.NetworkingEngine.RequestType.MANIFEST) {
        this.length_s = segmentLength_s(shaka.util.StringUtils.fromUTF8(response.data));
      }
      const { segment, stream } = context ?? {};
      if (!segment || stream?.type !== 'video' || !stream.bandwidth || isEarlySegment(response.originalUri)) return;
      const duration_s = segment.getEndTime() - segment.getStartTime();
      this.#shareOfPeak.add((response.data.byteLength * 8) / stream.bandwidth, duration_s);
    });
  }

  /** The manifest names only the peak bit rate of each quality. Recent segments had this share of it. */
  get shareOfPeak(): number {
    return Math.max(SHARE_MIN, this.#shareOfPeak.value ?? 1);
  }
}
