/** The requests that follow a complete upload. None of them can make it fail. */

import { putCaption, type NewCaption } from '../../api/library/captions-and-poster';
import { api, bodyOf } from '../../api/operations';
import { explain } from '../../api/problem';
import type { Video } from '../../api/video';
import { untilAnswered } from './queue/until-answered';
import { m } from '../../paraglide/messages';

/** The id of another video with the same file, if the person can watch one. */
export async function findDuplicate(id: string): Promise<string | null> {
  const found = await bodyOf(api.GET('/api/v1/videos/{id}/duplicates', { params: { path: { id } } })).catch(() => null);
  return found?.items[0]?.id ?? null;
}

/** Returns a sentence for each file that was refused. */
export async function sendCaptions(video: Video, captions: NewCaption[]): Promise<string[]> {
  const problems: string[] = [];
  for (const caption of captions) {
    // Somebody may have corrected the captions of a video that was there already.
    if (video.captions.some(({ language, automatic }) => language.toLowerCase() === caption.language && !automatic)) continue;
    try {
      await untilAnswered(() => putCaption(video.id, caption));
    } catch (error) {
      const { what, why } = explain(error);
      problems.push(`${notAdded(caption)} ${why ?? what}`);
    }
  }
  return problems;
}

export function notAdded({ file, language }: NewCaption): string {
  return m.collect_captions_refused({ name: file instanceof File ? file.name : language });
}
