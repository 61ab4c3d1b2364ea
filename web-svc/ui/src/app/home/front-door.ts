/** Loads the parts of the home page that only public sites and followers have. */

import type { Component } from 'svelte';
import { listVideos, type VideoQuery } from '../../api/client';
import { getFrontPage, type FrontPage } from '../../api/site/site';
import type { Video } from '../../api/video';
import { site } from '../../components/branding/site.svelte';

/** Enough for the longest row. */
const ROW_VIDEOS = 12;

export interface FrontDoorLists {
  front: FrontPage | null;
  followed: Video[];
  mostWatched: Video[];
}

export interface FrontDoor {
  lists: FrontDoorLists;
  Rows: Component<FrontDoorLists>;
}

/** Returns null if there is nothing to show. The home page is useful without any of these lists. */
export async function loadFrontDoor(isSignedIn: boolean): Promise<FrontDoor | null> {
  const row = async (isWanted: boolean, query: VideoQuery): Promise<Video[]> =>
    (isWanted ? await listVideos({ ...query, limit: ROW_VIDEOS }).catch(() => null) : null)?.items ?? [];
  const [front, followed, byViews] = await Promise.all([
    getFrontPage().catch(() => null),
    row(isSignedIn, { followed: true, sort: 'published' }),
    row(site.current.show_views, { sort: 'views' }),
  ]);
  const mostWatched = byViews.filter((video) => video.views);
  const rows = [followed, mostWatched, front?.featured_videos, front?.featured_collections, front?.upcoming];
  if (!site.current.description && !site.current.allow_channels && !rows.some((items) => items?.length)) return null;
  const code = await import('./FrontDoor.svelte').catch(() => null);
  return code && { lists: { front, followed, mostWatched }, Rows: code.default };
}
