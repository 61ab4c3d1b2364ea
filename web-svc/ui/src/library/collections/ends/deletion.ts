/** The day on which the videos and the attendance of a collection are deleted. */

import type { Collection } from '../../../api/library/collections';
import { daysBetween, formatDate } from '../../../utilities/format';
import { m } from '../../../paraglide/messages';

const WARNING_DAYS = 30;

type Deletion = Pick<Collection, 'can_manage' | 'delete_on' | 'deletion_waits'>;

/** The server deletes at noon in UTC. */
export function hasCome(day: string, now_ms = Date.now()): boolean {
  return Date.parse(`${day}T12:00:00Z`) <= now_ms;
}

/** Returns true if the editors get a warning. */
export function isDeletionNear({ can_manage, delete_on }: Deletion, now = new Date()): boolean {
  return can_manage && Boolean(delete_on) && daysBetween(now, new Date(`${delete_on}T12:00`)) <= WARNING_DAYS;
}

export function describeDeletion({ delete_on, deletion_waits }: Deletion): string {
  // Without a time of day, the date would be read as UTC, and be a day early in America.
  const date = formatDate(`${delete_on}T12:00`);
  return deletion_waits ? m.ends_deletion_waits({ date }) : m.ends_deletion_on({ date });
}
