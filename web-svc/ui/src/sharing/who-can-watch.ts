/** Says who can watch a video or a collection, and why. */

import { audienceName } from '../api/audiences';
import { isOpenToAll } from '../api/share-urls';
import type { SharedWith, Video } from '../api/video';
import { formatList, regionalLocale } from '../lib/format';
import { session } from '../lib/session.svelte';
import { m } from '../paraglide/messages';
import { awaitsRelease, withheldUntil, type Shared } from './reach';

/** More names than this do not fit into a line. */
const NAMES_MAX = 4;

/** For example "You, and Biology 101 through the collection". */
export function whoCanWatch(shared: Shared, now_ms = Date.now()): string {
  const who = describeAudience(shared);
  if (awaitsRelease(shared)) return m.sharing_who_unreleased({ who });
  const until = withheldUntil(shared, now_ms);
  if (!until) return who;
  const time = new Date(until).toLocaleString(regionalLocale(), { dateStyle: 'medium', timeStyle: 'short' });
  return m.sharing_who_scheduled({ time, who });
}

/** The audience of a collection. Guest links count only if it is not open anyway. */
export function whoCanWatchCollection(collection: Shared, hasLinks: boolean): string {
  const hasGuests = hasLinks && !isOpenToAll(collection.visibility);
  return hasGuests ? m.sharing_who_and_guests({ who: describeOwn(collection) }) : describeOwn(collection);
}

/** The groups and people of a list, in few words. */
export function namesOf({ users, groups }: SharedWith): string[] {
  const names = [...groups, ...users];
  if (names.length <= NAMES_MAX) return names;
  return [...names.slice(0, NAMES_MAX - 1), m.sharing_who_more({ count: names.length - NAMES_MAX + 1 })];
}

function describeAudience(shared: Shared): string {
  const { visibility, home } = shared;
  const own = describeOwn(shared);
  const others = home && visibility !== 'public' ? describeHome(home, shared) : [];
  if (others.length > 0) return m.sharing_who_through({ own, others: formatList(others) });
  return home && visibility === 'private' && !session.open ? m.sharing_who_editors({ own }) : own;
}

function describeOwn({ visibility, shared_with, owner }: Shared): string {
  if (visibility !== 'private') return audienceName(visibility);
  if (!shared_with) return m.sharing_who_chosen();
  const other = owner && !session.open && owner !== session.user?.display_name ? [owner] : [];
  return formatList([m.sharing_you(), ...other, ...namesOf(shared_with)]);
}

/** The people whom the home adds. */
function describeHome(home: NonNullable<Video['home']>, { visibility }: Shared): string[] {
  if (home.visibility === 'public') return [m.sharing_who_everyone()];
  if (home.visibility === 'unlisted') return visibility === 'unlisted' ? [] : [m.sharing_who_with_link()];
  const guests = home.has_links ? [m.sharing_who_guests()] : [];
  if (visibility === 'internal') return guests;
  if (home.visibility === 'internal') return [m.sharing_who_accounts(), ...guests];
  return [...(home.shared_with ? namesOf(home.shared_with) : [m.sharing_who_members()]), ...guests];
}
