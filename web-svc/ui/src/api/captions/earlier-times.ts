import { forVersion, request, videoUrl } from '../client';
import { getCaptionVersion, type CaptionVersion } from '../library/captions-and-poster';
import { isConflict, RequestFailed } from '../problem';
import type { TextKind } from '../video';

/** The server stores descriptions as captions with this ending. */
const DESCRIPTIONS_ENDING = '-x-tritonad';

/**
 * The latest texts with the times of an earlier version of the video, so that a draft can be compared with them. If the server
 * cannot convert them, they have the times and the `generation` of the version that plays.
 */
export async function getCaptionsInTimeOf(
  generation: number | undefined,
  id: string,
  language: string,
  of: TextKind,
): Promise<CaptionVersion> {
  const latest = await getCaptionVersion(id, language, of);
  if (!generation || generation === latest.generation) return latest;
  // An older web service has answered, or nothing plays at the moment.
  if (!latest.generation) return { ...latest, generation };
  const tag = of === 'descriptions' ? language + DESCRIPTIONS_ENDING : language;
  try {
    const response = await request(forVersion(`${videoUrl(id)}/uncut/${encodeURIComponent(tag)}.vtt`, generation), {});
    return { ...latest, generation, file: await response.text() };
  } catch (error) {
    if (isConflict(error)) return latest;
    if (error instanceof RequestFailed && error.problem.status === 404) return { ...latest, generation, file: '' };
    throw error;
  }
}
