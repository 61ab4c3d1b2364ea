/** The requests for the captions and the preview image of a video. */

import { alterVideo, forVersion, getVideo, ifMatch, request, sendForVideo, videoUrl } from '../client';
import type { components } from '../schema';
import { generationOf, textsOf, type Caption, type TextKind, type Video } from '../video';

/** The server waits five minutes for a picture, and needs up to 45 seconds for it. */
const PICTURE_TIMEOUT_MS = 345_000;

/** A picture, or the time of a frame of the video. */
export type PosterChoice = Blob | components['schemas']['PosterTime'];

/** Chooses the picture that people see before they play the video. Null stands for the automatic one. */
export function choosePoster(id: string, choice: PosterChoice | null, generation?: number): Promise<Video> {
  const url = forVersion(`${videoUrl(id)}/poster`, generation);
  const isPicture = choice instanceof Blob;
  const type = { 'content-type': isPicture ? choice.type : 'application/json' };
  const init = choice ? { method: 'PUT', body: isPicture ? choice : JSON.stringify(choice) } : { method: 'DELETE' };
  return alterVideo(id, (headers) => sendForVideo(url, { ...init, headers: { ...headers, ...type } }, PICTURE_TIMEOUT_MS));
}

export interface NewCaption {
  /** The default is `captions`. Descriptions have neither a label nor a kind. */
  of?: TextKind;
  language: string;
  label?: string | null;
  kind?: Caption['kind'];
  file: Blob;
  /** The version of the video whose times the file has. */
  generation?: number;
}

/**
 * Adds captions. The answer has warnings about everything that was left out or guessed. With `etag`, it replaces only that
 * version, and otherwise fails with status 412.
 */
export async function putCaption(id: string, caption: NewCaption, etag?: string): Promise<Caption> {
  const { of = 'captions', language, kind = 'subtitles', label } = caption;
  const params = new URLSearchParams({ kind });
  if (label) params.set('label', label);
  const url = captionUrl(id, language, of) + (of === 'captions' ? `?${params}` : '');
  const response = await request(forVersion(url, caption.generation), { method: 'PUT', headers: ifMatch(etag), body: caption.file });
  return (await response.json()) as Caption;
}

/** The captions of one language at one moment. */
export interface CaptionVersion {
  video: Video;
  /** Undefined if they do not exist, or no longer. */
  caption: Caption | undefined;
  /** The WebVTT file. It is never older than `caption.etag`. */
  file: string;
  /** The version of the video whose times the file has. */
  generation: number | undefined;
}

export async function getCaptionVersion(id: string, language: string, of: TextKind = 'captions'): Promise<CaptionVersion> {
  const video = await getVideo(id);
  const caption = textsOf(video, of).find((one) => one.language === language);
  return { video, caption, generation: generationOf(video), file: caption ? await (await request(caption.url, {})).text() : '' };
}

export async function deleteCaption(id: string, language: string, etag?: string, of: TextKind = 'captions'): Promise<void> {
  await request(captionUrl(id, language, of), { method: 'DELETE', headers: ifMatch(etag) });
}

function captionUrl(id: string, language: string, of: TextKind): string {
  return `${videoUrl(id)}/${of}/${encodeURIComponent(language)}`;
}
