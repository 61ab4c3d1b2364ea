/**
 * Measures the line for all players of the page, and remembers its rate between visits. Shaka's own reports treat each
 * download as if it had the line to itself, and include the time for which the server held back an answer.
 */

import shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';
import { readChoice, saveChoice } from '../../lib/storage';
import { Download, type Progress } from './download';
import { firstRate_bps, rememberedText, type Clues } from './first-rate';
import { Throughput } from './throughput';

const { NetworkingEngine, HttpFetchPlugin } = shaka.net;

const KEY = 'line rate';
const SAVE_EVERY_MS = 2_000;

const throughput = new Throughput();
const running = new Map<shaka.extern.Request, Download>();
let saved_ms = -Infinity;

/** Only Chromium has this information. */
interface Connection {
  saveData?: boolean;
  /** In Mb/s. */
  downlink?: number;
}

export function connection(): Connection {
  return (navigator as { connection?: Connection }).connection ?? {};
}

/** Sends the requests of all players through the measurement. */
export function measureDownloads(): void {
  const hasProgress = true;
  for (const scheme of ['http', 'https']) {
    NetworkingEngine.registerScheme(scheme, fetchMeasured, NetworkingEngine.PluginPriority.APPLICATION, hasProgress);
  }
}

export function lineRate_bps(): number {
  for (const download of running.values()) download.measure(performance.now());
  return throughput.rate_bps ?? firstRate_bps(clues(), Date.now());
}

export function isLoading(): boolean {
  return running.size > 0;
}

/** Null unless the answer to this request is arriving. */
export function progressOf(request: shaka.extern.Request): Progress | null {
  return running.get(request)?.progress(performance.now()) ?? null;
}

const fetchMeasured: shaka.extern.SchemePlugin = (uri, request, type, onProgress, onHeaders, config) => {
  if (type !== NetworkingEngine.RequestType.SEGMENT) return HttpFetchPlugin.parse(uri, request, type, onProgress, onHeaders, config);
  const download = new Download(throughput, performance.now());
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
  return operation.finally((hasSucceeded) => {
    timings.push(...observer.takeRecords());
    observer.disconnect();
    running.delete(request);
    if (!hasSucceeded) return;
    finish(
      download,
      timings.find(({ name }) => name === uri),
    );
    remember();
  });
};

function clues(): Clues {
  const files = performance.getEntriesByType('resource') as PerformanceResourceTiming[];
  const scripts = files.filter(({ name }) => name.endsWith('.js'));
  return { remembered: readChoice(KEY), scripts, downlink_mbps: connection().downlink };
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
  saveChoice(KEY, rememberedText(rate_bps, Date.now()));
}
