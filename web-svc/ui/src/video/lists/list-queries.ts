/** The requests behind the pages Videos, My videos and channels. Up next repeats them. */

import type { VideoQuery } from '../../api/client';
import { session } from '../../api/session.svelte';
import type { StudioFilters, VideoFilters, VideoSort } from '../../utilities/routing/route';

export function videosQuery({ sort, mine, tag, year }: VideoFilters): VideoQuery {
  const newYear = (later: number) => year && new Date(Number(year) + later, 0).toISOString();
  return { all: session.user !== null, sort: sort ?? 'published', mine, tag, recorded_from: newYear(0), recorded_before: newYear(1) };
}

/** Without `all`, even its owner gets no private or unlisted videos. */
export function channelQuery({ handle, sort }: { handle: string; sort?: VideoSort }): VideoQuery {
  return { channel: handle, sort: sort ?? 'published' };
}

export function studioQuery({ q, tag, state, visibility, captions, sort }: StudioFilters): VideoQuery {
  // Without accounts, videos have no owner.
  return { q, tag, state, visibility, captions, sort, all: true, mine: session.hasAccount, inherited: true };
}
