/**
 * Measures the line for all players of the page, and remembers its rate between visits. Shaka's own reports treat each
 * download as if it had the line to itself, and include the time for which the server held back an answer.
 */

import shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';
import { saveChoice } from '../../../utilities/storage';
import { takeManifest } from '../network/first-files';
import { guessedRate_bps, RATE_KEY } from './clues';
import { Download, type Progress } from './download';
import { rememberedText } from './first-rate';
import { Throughput } from './throughput';

const { NetworkingEngine, HttpFetchPlugin } = shaka.net;

const SAVE_EVERY_MS = 2_000;

const throughput = new Throughput();
const running = new Map<shaka.extern.Request, Download>();
let saved_ms = -Infinity;

/** Sends the requests of all players through the measurement. */
export function measureDownloads(): void {
  const hasProgress = true;
  for (const scheme of ['http', 'https']) {
    NetworkingEngine.registerScheme(scheme, fetchMeasured, NetworkingEngine.PluginPriority.APPLICATION, hasProgress);
  }
}

export function lineRate_bps(): number {
  for (const download of running.values()) download.measure(performance.now());
  return throughput.rate_bps ?? guessedRate_bps();
}

export function isLoading(): boolean {
  return running.size > 0;
}

/** Null unless the answer to this request is arriving. */
export function progressOf(request: shaka.extern.Request): Progress | null {
  return running.get(request)?.progress(performance.now()) ?? null;
}

const fetchManifest: shaka.extern.SchemePlugin = (uri, request, ...rest) => {
  const load = (): ReturnType<shaka.extern.SchemePlugin> => HttpFetchPlugin.parse(uri, request, ...rest);
  const early = takeManifest(uri);
  if (!early) return load();
  const answer = (text: string): shaka.extern.Response => {
    return {
      uri: new URL(uri, location.href).href,
      originalUri: uri,
      originalRequest: request,
      headers: {},
      data: new TextEncoder().encode(text),
    };
  };
  return shaka.util.AbortableOperation.notAbortable(early).chain((text: string | null) => (text ? answer(text) : load()));
};

const fetchMeasured: shaka.extern.SchemePlugin = (uri, request, type, onProgress, onHeaders, config) => {
  if (type !== NetworkingEngine.RequestType.SEGMENT) return fetchManifest(uri, request, type, onProgress, onHeaders, config);
  const began_ms = performance.now();
  const download = new Download(throughput, began_ms);
  const noteProgress: shaka.extern.ProgressUpdated = (elapsed_ms, bytes, remaining_bytes) => {
    download.noteBytes(bytes);
    onProgress(elapsed_ms, bytes, remaining_bytes);
  };
  const noteHeaders: shaka.extern.HeadersReceived = (headers) => {
    download.noteAnswer(headers, performance.now());
    onHeaders(headers);
  };
  // By default, a slow line would be silent for seconds.
  const operation = HttpFetchPlugin.parse(uri, request, type, noteProgress, noteHeaders, { ...config, minBytesForProgressEvents: 1 });
  // The browser's list of timings is full after 250 requests, but an observer gets all of them.
  const timings: PerformanceEntry[] = [];
  const observer = new PerformanceObserver((list) => timings.push(...list.getEntries()));
  observer.observe({ type: 'resource' });
  running.set(request, download);
  // Shaka never repeats a request after 401 or 403, with which a wrongly configured CDN answers.
  operation.promise.catch((error: shaka.util.Error) => {
    if (new URL(uri, location.href).origin !== location.origin) error.severity = shaka.util.Error.Severity.RECOVERABLE;
  });
  return (operation as shaka.util.AbortableOperation<shaka.extern.Response>).chain(refuseIfEmpty).finally((hasSucceeded: boolean) => {
    timings.push(...observer.takeRecords());
    observer.disconnect();
    running.delete(request);
    if (!hasSucceeded) return;
    finish(
      download,
      // The page may have asked for the first segment earlier.
      timings.find(({ name, startTime }) => name === uri && startTime >= Math.floor(began_ms)),
    );
    remember();
  });
};

/** Some proxies make a segment that fails after its head look complete. */
function refuseIfEmpty(response: shaka.extern.Response): shaka.extern.Response {
  const { Severity, Category, Code } = shaka.util.Error;
  if (response.data.byteLength === 0) throw new shaka.util.Error(Severity.RECOVERABLE, Category.NETWORK, Code.HTTP_ERROR, response.uri);
  return response;
}

/** A busy page notices the end of a download late, so the browser's own time is better. */
function finish(download: Download, timing: PerformanceEntry | undefined): void {
  if (timing instanceof PerformanceResourceTiming) download.finish(timing.transferSize < timing.encodedBodySize, timing.responseEnd);
  else download.finish(false, performance.now());
}

function remember(): void {
  const { rate_bps } = throughput;
  if (rate_bps === null || performance.now() - saved_ms < SAVE_EVERY_MS) return;
  saved_ms = performance.now();
  saveChoice(RATE_KEY, rememberedText(rate_bps, Date.now()));
}
