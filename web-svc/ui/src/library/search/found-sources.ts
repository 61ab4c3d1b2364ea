/** The channels and the collections that match a search. */

import { listChannels, type Channel } from '../../api/library/channels';
import { listCollections, type Collection } from '../../api/library/collections';
import { site } from '../../components/branding/site.svelte';

export interface Sources {
  channels: Channel[];
  collections: Collection[];
}

/** Returns up to `limit` of each. The search is useful without them, so a failure finds none. */
export async function findSources(q: string, limit: number, signal: AbortSignal): Promise<Sources> {
  const [channels, collections] = await Promise.all([
    site.current.allow_channels ? listChannels({ q, limit }, signal).catch(() => null) : null,
    listCollections({ q, limit, archived: false }, signal).catch(() => null),
  ]);
  return { channels: channels?.items ?? [], collections: collections?.items ?? [] };
}
