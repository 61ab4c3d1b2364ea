/** Chooses between the operator's cache and the service. After a failure of the cache, the service steps in for a while. */

import type shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';

const REST_MS = 300_000;
/** The first picture waits this long for a cache that is silent. */
const ANSWER_MS = 4_000;
/** No cache stores early renditions, and their answers take long. */
const CACHED_PATH = /^(\/g\/[\w-]+)?\/media\/[\w-]+\/(?!.*early\/)/;

let failed_ms = -Infinity;

/** Returns the address from which to load a file of the service. */
export function throughCache(address: string, cache: string | null | undefined): string {
  const { pathname } = new URL(address, location.href);
  return cache && CACHED_PATH.test(pathname) && performance.now() - failed_ms > REST_MS ? cache + pathname : address;
}

export function noteCacheFailure(): void {
  failed_ms = performance.now();
}

/** Sends the first attempt for each segment to the cache. Manifests come from the service, so they are never out of date. */
export function loadSegmentsFrom(cache: string, player: shaka.Player): void {
  const direct = new WeakMap<shaka.extern.Request, Pick<shaka.extern.Request, 'uris' | 'retryParameters'>>();
  // Shaka runs this again for each retry.
  player.getNetworkingEngine()?.registerRequestFilter((_type, request, context) => {
    const { uris, retryParameters } = request;
    if (direct.has(request)) {
      Object.assign(request, direct.get(request));
      return;
    }
    const cached = uris.map((uri) => throughCache(uri, cache));
    if (!context?.stream || cached[0] === uris[0]) return;
    direct.set(request, { uris, retryParameters });
    request.uris = cached;
    request.retryParameters = { ...retryParameters, connectionTimeout: ANSWER_MS };
  });
  // If the service fails, too, the cache is not to blame. After a cut, the whole audience would leave it.
  player.getNetworkingEngine()?.registerResponseFilter((_type, { originalRequest }) => {
    if (direct.has(originalRequest) && originalRequest.attempt > 0) noteCacheFailure();
  });
}
