/** Reads the server's answer to who can watch. Only the people who manage a video or a collection get that answer. */

import { isAhead, type Video, type Visibility } from '../../api/video';

/** A video or a collection. */
export type Shared = Pick<Video, 'visibility'> &
  Partial<Pick<Video, 'audience' | 'can_manage' | 'available_from' | 'available_until'>> & { home?: Pick<Video, 'visibility'> | null };

/** From the audience that needs the least to open a link to the one that needs the most. */
const WIDEST_FIRST: Visibility[] = ['public', 'unlisted', 'internal', 'private'];

/** The people for whom the address works. Viewers know only the two visibilities. */
export function widestVisibility({ audience, visibility, home }: Shared): Visibility {
  return audience?.visibility ?? WIDEST_FIRST.find((known) => known === visibility || known === home?.visibility) ?? visibility;
}

/** Returns true if only the owner, the editors and administrators can watch the video for now. */
export function isWithheld({ audience }: Shared): boolean {
  return Boolean(audience?.withheld);
}

/** Also covers a video that starts later in the collection that lists it than in its home. */
export function isWithheldHere(video: Video): boolean {
  return isWithheld(video) || isAhead(video.loan?.available_from);
}

export function awaitsRelease(shared: Shared): boolean {
  return isWithheld(shared) && shared.audience?.withheld !== 'scheduled' && !hasEnded(shared);
}

/** Returns true if `available_until` has passed. */
export function hasEnded({ audience }: Shared): boolean {
  return audience?.withheld === 'ended';
}

/** The time at which a scheduled video appears. */
export function withheldUntil({ audience, available_from = null }: Shared): string | null {
  return audience?.withheld === 'scheduled' ? available_from : null;
}

/** Returns true if guest links admit people who could not watch otherwise. */
export function hasGuests({ audience }: Shared): boolean {
  return audience ? [...audience.own, ...audience.home, ...(audience.lent ?? [])].some(({ kind }) => kind === 'guests') : false;
}

/** Returns true if a video admits people whom its home does not. */
export function exceedsHome({ audience }: Shared): boolean {
  return audience ? audience.wider_than_home || audience.own.some(({ kind }) => kind === 'guests') : false;
}
