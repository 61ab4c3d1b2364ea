/** The decisions that the watch page shares with its first player. */

import type { Video } from '../../api/video';

/** The key of the remembered theatre mode. */
export const THEATRE = 'theatre';

export function isPortrait(video: Video | null): boolean {
  return (video?.height ?? 0) > (video?.width ?? 0);
}

/** People who follow a link to a comment read first. */
export function startsByItself(comment: string | undefined): boolean {
  return !comment && (navigator.userActivation?.hasBeenActive ?? false);
}
