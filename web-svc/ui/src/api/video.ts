/** The types of web-svc's REST API, generated from its OpenAPI document (`npm run types`), and helpers for videos. */

import type { components } from './schema';

type Schemas = components['schemas'];

export type Viewers = Schemas['Viewers'];
export type Caption = Schemas['Caption'];
export type Playback = Schemas['Playback'];
export type Rendition = Schemas['Rendition'];
export type Transcription = Schemas['Transcription'];
export type VideoState = Schemas['VideoState'];
export type Visibility = Schemas['Visibility'];
export type SharedWith = Schemas['SharedWith'];
export type Video = Schemas['Video'];
export type VideoChange = Schemas['VideoEvent'];
export type VideoPatch = Schemas['VideoPatch'];
export type VideoPage = Schemas['Page_Video'];

/** Descriptions are timed texts like captions, but say what the picture shows. */
export type TextKind = 'captions' | 'descriptions';

/** The server's limits, in characters as it counts them (Unicode scalar values). */
export const TITLE_CHARS_MAX = 300;
export const DESCRIPTION_CHARS_MAX = 10_000;
export const LABEL_CHARS_MAX = 100;
export const CAPTION_BYTES_MAX = 2 * 1024 * 1024;

/** The address of the small preview image, for lists. Null until it exists. */
export function thumbnailUrl(playback: Playback | null | undefined): string | null {
  return playback?.poster ? `${playback.poster}&small=true` : null;
}

/** The time of the recording, or else of the upload. */
export function dateOf(video: Pick<Video, 'recorded_at' | 'created_at'>): string {
  return video.recorded_at ?? video.created_at;
}

/** The time that cards show. In a channel, people ask how new a video is, and not when it was recorded. */
export function shownDateOf({ recorded_at, published_at, created_at, channel }: Video): string {
  return (channel ? null : recorded_at) ?? published_at ?? created_at;
}

/** Returns true if the video is in this collection as a loan. Its `collection` then names its home, or nothing. */
export function isLentTo({ loan }: Pick<Video, 'loan'>, collection: string): boolean {
  return loan?.collection === collection;
}

/** Returns true for a time in the future. */
export function isAhead(time: string | null | undefined): boolean {
  return Date.parse(time ?? '') > Date.now();
}

/** True while the server still works on the video, so that its state will change by itself. */
export function isActive(video: Video): boolean {
  return video.state === 'uploading' || video.state === 'queued' || video.state === 'processing';
}

/** True while more automatic captions may follow. */
export function isTranscribing({ state, transcription }: Video): boolean {
  return state !== 'failed' && (transcription?.state === 'queued' || transcription?.state === 'running');
}

/** True while speech recognition still writes the captions in this language. Saving or deleting them ends that. */
export function areCaptionsGrowing(video: Video, language: string): boolean {
  const isAutomatic = video.captions.some((caption) => caption.language === language && caption.automatic);
  return isAutomatic && isTranscribing(video) && (video.transcription?.language ?? language) === language;
}

/** True when the player has something to show, which may be before the transcode has ended. */
export function isPlayable(video: Video): boolean {
  return video.playable && Boolean(video.playback);
}

/** True while only the beginning or a first quality plays. A video that is cut or replaced is whole, so it has its storyboard. */
export function isGrowing(video: Video): boolean {
  return video.state === 'processing' && video.playable && !video.playback?.storyboard && !pendingEdit(video);
}

/** The change that viewers do not get yet. Only the people who manage the video see it. */
export function pendingEdit({ cuts, files }: Video): 'cuts' | 'file' | null {
  return files?.replacement ? 'file' : cuts?.pending ? 'cuts' : null;
}

/** Includes videos that are still being processed, because the editor waits for them. */
export function canBeCut(video: Video): boolean {
  if (!video.files || video.files.replacement || video.live) return false;
  return !['uploading', 'failed'].includes(video.state) || pendingEdit(video) === 'cuts';
}

/** The tags of a video. During an upgrade, an older web service may answer, which sends none. */
export function tagsOf({ tags = [] }: Partial<Video>): string[] {
  return tags;
}

/** The captions or the descriptions of a video, one for each language. */
export function textsOf(video: Video, of: TextKind): Caption[] {
  return video[of] ?? [];
}

/** The notices about a video's file. During an upgrade, an older web service may answer, which sends none. */
export function noticesOf({ notices = [] }: Partial<Video>): Video['notices'] {
  return notices;
}

/** Returns true for the kinds of notices that tell of mended sound. */
export function isMendedSound(kind: string): boolean {
  return ['sound-raised', 'sound-centred', 'sound-track-changed'].includes(kind);
}

/** The server's estimate of the time until the video is ready, if that is more than a minute. It includes the queue. */
export function readyIn_ms({ ready_in_minutes }: Video): number | null {
  return ready_in_minutes && ready_in_minutes > 1 ? ready_in_minutes * 60_000 : null;
}

/** The collection that records what the person watches. During an upgrade, an older web service may answer, which knows no loans. */
export function attendanceOf({ id, attendance, loan, home, takes_attendance }: Video): Schemas['AttendanceNote'] | null {
  if (attendance || loan || !takes_attendance) return attendance ?? null;
  return { report: `/api/v1/videos/${encodeURIComponent(id)}/attendance`, title: home?.title ?? null, owner: null };
}

/** Returns true for a hand-in that the class cannot watch yet. Only the people who manage it learn this. */
export function isWaitingHandIn({ hand_in }: Pick<Video, 'hand_in'>): boolean {
  return hand_in?.released === false;
}

/** The name for a video's byline. The owner of a hand-in is the teacher, who did not make it. */
export function authorOf({ owner, channel, hand_in, is_handed_in }: Video): string | null {
  if (channel) return channel.name;
  return hand_in || is_handed_in ? null : (owner ?? null);
}

/** The version that plays. During an upgrade, an older web service may answer, which names none. */
export function generationOf(video: Video): number | undefined {
  return video.playback?.generation ?? undefined;
}

/** The version that each element has loaded. The page can already know a newer one, such as the recording of a broadcast. */
export const loadedGenerations: WeakMap<HTMLMediaElement, number | undefined> = new WeakMap();

/** Returns true if all segments of the video exist. Otherwise, the server encodes them while people wait. */
export function isEncoded({ state, missing_qualities }: Video): boolean {
  return state === 'ready' && !missing_qualities?.on_request;
}
