/** Decides how far a video reaches: its own audience and that of its home add up, unless the video is withheld. */

import type { Video, Visibility } from '../api/video';

/** A video or a collection. People who may not manage it do not know `shared_with`. */
export type Shared = Pick<Video, 'visibility' | 'shared_with'> &
  Partial<Pick<Video, 'owner' | 'home' | 'available_from' | 'hand_in' | 'notices'>>;

/** From the audience that needs the least to open a link to the one that needs the most. */
const WIDEST_FIRST: Visibility[] = ['public', 'unlisted', 'internal', 'private'];

/** The audience for which a link to the video works. */
export function widestVisibility({ visibility, home }: Pick<Shared, 'visibility' | 'home'>): Visibility {
  return WIDEST_FIRST.find((known) => known === visibility || known === home?.visibility) ?? visibility;
}

/** Returns true if everybody with an account finds the video in lists. */
export function isListed({ visibility, home }: Shared): boolean {
  return [visibility, home?.visibility].some((known) => known === 'public' || known === 'internal');
}

export function awaitsReview({ notices = [] }: Shared): boolean {
  return notices.some(({ kind }) => kind === 'recovered');
}

export function awaitsRelease(shared: Shared): boolean {
  return shared.hand_in?.released === false || awaitsReview(shared);
}

/** The time until which the video is kept from its audience. Null if there is none, or if it has passed. */
export function withheldUntil({ available_from }: Shared, now_ms = Date.now()): string | null {
  return available_from && Date.parse(available_from) > now_ms ? available_from : null;
}

/** Returns true if only the owner, the editors and administrators can watch the video for now. */
export function isWithheld(shared: Shared): boolean {
  return awaitsRelease(shared) || withheldUntil(shared) !== null;
}

/** The groups and people with whom the video or its home is shared. Null if the person does not know them all. */
export function chosenNames({ shared_with, home }: Shared): string[] | null {
  if (!shared_with || (home && !home.shared_with)) return null;
  const lists = [shared_with, home?.shared_with].filter((list) => !!list);
  return [...new Set([...lists.flatMap((list) => list.groups), ...lists.flatMap((list) => list.users)])];
}
