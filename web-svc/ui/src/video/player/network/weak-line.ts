/** Keeps the line busy while the viewer waits: after a request that hangs, and after an outage. */

import shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';

/** The time for which a request may be silent. A first attempt gets only as long as the buffer lasts, within these limits. */
const SILENCE_MIN_MS = 4_000;
const SILENCE_MAX_MS = 10_000;

/** Not for a video whose segments are encoded on request. Call it after other filters that set time limits. */
export function recoverFromOutages(player: shaka.Player, media: HTMLMediaElement): void {
  const network = player.getNetworkingEngine();
  network?.registerRequestFilter((type, request) => {
    if (type !== shaka.net.NetworkingEngine.RequestType.SEGMENT) return;
    const { retryParameters, attempt } = request;
    const silence_ms = attempt > 0 ? SILENCE_MAX_MS : Math.min(SILENCE_MAX_MS, Math.max(SILENCE_MIN_MS, buffered_ms(media)));
    const connectionTimeout = attempt > 0 ? silence_ms : Math.min(silence_ms, retryParameters.connectionTimeout);
    request.retryParameters = { ...retryParameters, connectionTimeout, stallTimeout: silence_ms };
  });
  // After any error but a timeout, shaka bans the quality for 30 s. That is often the lowest one, which a weak line needs most.
  network?.addEventListener('retry', (event) => {
    const { Code } = shaka.util.Error;
    const error = 'error' in event ? event.error : null;
    if (error instanceof shaka.util.Error && error.code === Code.HTTP_ERROR) error.code = Code.TIMEOUT;
  });
}

function buffered_ms({ buffered, currentTime }: HTMLMediaElement): number {
  return buffered.length > 0 ? (buffered.end(buffered.length - 1) - currentTime) * 1000 : 0;
}
