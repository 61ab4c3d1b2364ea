/** The list of changes, for administrators. */

import { api, bodyOf } from '../operations';
import type { components, paths } from '../schema';

type ActivityQuery = paths['/api/v1/activity']['get']['parameters']['query'];
export type Activity = components['schemas']['Activity'];
export type SiteChange = components['schemas']['SiteChange'];

/** The newest changes come first. With `person`, the list has only changes by or about this person. */
export async function listActivity(query: ActivityQuery, signal: AbortSignal): Promise<{ items: (Activity | SiteChange)[]; next_cursor: string | null }> {
  const { items, site_changes = [], next_cursor } = await bodyOf(api.GET('/api/v1/activity', { params: { query }, signal }));
  // Later changes have smaller ids.
  return { items: [...items, ...site_changes].sort((a, b) => (a.id < b.id ? -1 : 1)), next_cursor };
}
