/** An assignment is a hand-in link of the API. Its one date is the end of the link. */

import type { HandInLink } from '../../api/library/collections';
import { isAhead } from '../../api/video';
import { formatMoment } from '../../lib/format';
import { m } from '../../paraglide/messages';

export function titleOf({ name }: Pick<HandInLink, 'name'>): string {
  return name ?? m.desk_assignment();
}

export function describeDate({ expires_at }: Pick<HandInLink, 'expires_at'>): string {
  const time = formatMoment(expires_at);
  return isAhead(expires_at) ? m.desk_due({ time }) : m.desk_was_due({ time });
}
