/** An assignment is a hand-in link of the API. Its one date is the end of the link. */

import type { HandInLink } from '../../api/library/collections';
import { isAhead } from '../../api/video';
import { formatMoment } from '../../utilities/format';
import { m } from '../../paraglide/messages';

export function titleOf({ name }: Pick<HandInLink, 'name'>): string {
  return name ?? m.desk_assignment();
}

export function describeDate({ expires_at }: Pick<HandInLink, 'expires_at'>): string {
  const time = formatMoment(expires_at);
  return isAhead(expires_at) ? m.desk_due({ time }) : m.desk_was_due({ time });
}

/** Sorts the earliest date first. */
export function byDate(a: Pick<HandInLink, 'expires_at'>, b: Pick<HandInLink, 'expires_at'>): number {
  return Date.parse(a.expires_at) - Date.parse(b.expires_at);
}
