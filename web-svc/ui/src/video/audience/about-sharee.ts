import type { Sharee } from '../../api/accounts/accounts';
import { m } from '../../paraglide/messages';

/** The line below a name: the user name of a person, or the size of a group. */
export function aboutSharee({ kind, name, label, members }: Sharee): string {
  if (kind === 'person') return name === label ? '' : name;
  return members === null ? m.people_group() : m.people_count({ count: members });
}
