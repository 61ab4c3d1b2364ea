/** Starts and cancels the automatic captions of a video. */

import { api, bodyOf } from '../operations';
import type { components } from '../schema';
import type { Transcription, Video } from '../video';

type NewTranscription = components['schemas']['NewTranscription'];

/** The languages that the server transcribes. A unit test compares them with its API document. */
export const SPOKEN_LANGUAGES = (
  'af am ar as az ba be bg bn bo br bs ca cs cy da de el en es et eu fa fi fo fr gl gu ha haw he hi hr ht hu hy id is it ja jv ka kk ' +
  'km kn ko la lb ln lo lt lv mg mi mk ml mn mr ms mt my ne nl nn no oc pa pl ps pt ro ru sa sd si sk sl sn so sq sr su sv sw ta te ' +
  'tg th tk tl tr tt uk ur uz vi yi yo zh'
).split(' ');

/** Without a language, the server detects it. With `background`, all other transcriptions go first. */
export function startTranscription(id: string, language?: string, background = false): Promise<Transcription> {
  const body = { language: language as NewTranscription['language'], background };
  return bodyOf(api.POST('/api/v1/videos/{id}/transcription', { params: { path: { id } }, body }));
}

export async function cancelTranscription(id: string): Promise<void> {
  await api.DELETE('/api/v1/videos/{id}/transcription', { params: { path: { id } } });
}

/** Returns false if the video has failed, or if it is known to have no sound. */
export function canTranscribe({ state, renditions }: Video): boolean {
  if (state === 'uploading' || state === 'failed') return false;
  return state !== 'ready' || renditions.some(({ name }) => name.startsWith('audio-'));
}
