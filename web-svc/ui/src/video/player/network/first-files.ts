/** Requests the first segments before the player's code runs. The browser's cache keeps the segments for it. */

import { isEncoded, type Video } from '../../../api/video';
import { chooseRung, segmentLength_s } from '../adaptation/choice';
import { guessedRate_bps, usefulHere } from '../adaptation/clues';
import { throughCache } from './media-cache';

/** After this time, the video may have changed. */
const KEPT_MS = 30_000;

let quality = '';
const unwanted = new AbortController();
const manifests = new Map<string, Promise<string | null>>();

/** Returns the downloads of the segments when they have begun. The player repeats or explains all requests that fail. */
export async function requestFirstFiles(video: Video, start_s: number): Promise<Promise<unknown>[]> {
  const hasMediaSource = 'MediaSource' in window || 'ManagedMediaSource' in window;
  const early = window.headStart?.answer;
  // The beginning of a growing video would be out of date soon.
  if (!early || !hasMediaSource || !video.playback || !isEncoded(video)) return [];
  const { dash, media_url } = video.playback;
  manifests.set(dash, early.manifest);
  setTimeout(() => manifests.delete(dash), KEPT_MS);
  const text = await early.manifest;
  if (!text || unwanted.signal.aborted) return [];
  return firstFilesIn(text, start_s).map((file) =>
    fetch(throughCache(new URL(file, new URL(dash, location.href)).href, media_url), { signal: unwanted.signal })
      .then((response) => response.arrayBuffer())
      .catch(() => undefined),
  );
}

/** The player has to begin with this rendition, unless it is empty. */
export function firstQuality(): string {
  return quality;
}

/** Call it when the player has the first segment, or does not want it any more. */
export function forgetFirstFiles(): void {
  quality = '';
  unwanted.abort();
}

/** Returns the text of a requested manifest once. It is null if the request has failed. */
export function takeManifest(address: string): Promise<string | null> | undefined {
  const [dash = '', manifest] = [...manifests].find(([path]) => address.endsWith(path)) ?? [];
  manifests.delete(dash);
  return manifest;
}

function firstFilesIn(manifest: string, start_s: number): string[] {
  const mpd = new DOMParser().parseFromString(manifest, 'text/xml');
  const [audio] = tracksOf(mpd, 'audio');
  const rungs = tracksOf(mpd, 'video').map((track) => ({
    track,
    video_bps: numberOf(track, 'bandwidth'),
    audio_bps: numberOf(audio, 'bandwidth'),
    width: numberOf(track, 'width'),
    height: numberOf(track, 'height'),
  }));
  rungs.sort((a, b) => a.video_bps - b.video_bps);
  const situation = { line_bps: guessedRate_bps(), speed: 1, buffered_s: 0, segment_s: segmentLength_s(manifest) };
  const video = chooseRung(usefulHere(rungs), undefined, situation)?.track;
  quality = video?.id ?? '';
  const folder = mpd.querySelector('Period > BaseURL')?.textContent ?? '';
  return [video, audio].flatMap((track) =>
    track ? [segmentAt(track, start_s), 'init.mp4'].map((file) => `${folder}${track.id}/${file}`) : [],
  );
}

/** Returns none if there are several codecs or languages, because the player chooses among them. */
function tracksOf(mpd: Document, type: string): Element[] {
  const [set, other] = mpd.querySelectorAll(`AdaptationSet[contentType=${type}]`);
  return set && !other ? [...set.querySelectorAll('Representation')] : [];
}

function segmentAt(track: Element, time_s: number): string {
  let ticks = time_s * numberOf(track.querySelector('SegmentTemplate'), 'timescale');
  let number = 1;
  for (const run of track.querySelectorAll('S')) {
    const count = numberOf(run, 'r') + 1;
    const passed = Math.min(count, Math.floor(ticks / numberOf(run, 'd')));
    number += passed;
    if (passed < count) break;
    ticks -= count * numberOf(run, 'd');
  }
  return `seg-${String(number).padStart(5, '0')}.m4s`;
}

function numberOf(element: Element | null | undefined, attribute: string): number {
  return Number(element?.getAttribute(attribute) ?? 0);
}
