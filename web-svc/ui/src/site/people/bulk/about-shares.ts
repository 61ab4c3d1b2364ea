import type { Group } from '../../../api/accounts/people';
import { formatList } from '../../../utilities/format';
import { m } from '../../../paraglide/messages';

/** Names the videos and collections of a group without members. Empty if it has none. */
export function aboutShares(shares: Group['shares']): string {
  if (!shares) return '';
  const count = shares.count - shares.titles.length;
  const titles = shares.titles.map((title) => title || m.shell_untitled());
  return m.people_shares({ titles: formatList(count > 0 ? [...titles, m.people_more_shares({ count })] : titles) });
}
