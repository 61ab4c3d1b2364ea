/** Holds back later audio while the viewer is about to wait for a video segment. Otherwise, each would get half of the line. */

import type shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';
import { progressOf } from './line';
import type { VideoSegments } from './video-segments';

const CHECK_MS = 50;
/** With a longer buffer, parallel downloads use the line better. */
const URGENT_S = 4;
/** Audio and video segments that belong together begin within this time. */
const TOGETHER_S = 0.5;

export function loadVideoFirst(player: shaka.Player, segments: VideoSegments): void {
  player.getNetworkingEngine()?.registerRequestFilter(async (_type, _request, context) => {
    const { request, start_s } = segments;
    if (!request || !context?.segment || context.stream?.type !== 'audio') return;
    const position_s = player.getMediaElement()?.currentTime ?? 0;
    const isVideoUrgent = start_s - position_s < URGENT_S;
    const isAudioLater = context.segment.getStartTime() - start_s > TOGETHER_S;
    if (!isVideoUrgent || !isAudioLater) return;
    while (progressOf(request)) await new Promise((resolve) => setTimeout(resolve, CHECK_MS));
  });
}
