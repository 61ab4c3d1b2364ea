/** The videos that follow one in the list from which somebody has opened it. */

import { listVideos, type VideoQuery } from '../../../api/client';
import { isPlayable, isWaitingHandIn, type Video } from '../../../api/video';
import { parseRoute } from '../../../utilities/routing/route';
import { loadResults, type Search } from '../../../library/search/search-pages';
import { m } from '../../../paraglide/messages';
import { channelQuery, studioQuery, videosQuery } from '../../../video/lists/list-queries';

/** More than the panel shows, because some may not play. */
const LOADED_VIDEOS = 40;
const PAGES_MAX = 10;
/** A search cannot begin at a video, so its pages are read from the first one. */
const SEARCH_PAGE_VIDEOS = 100;

export interface RestOfList {
  title: string;
  videos: Video[];
}

/** `path` is the address of the list's page. Returns null if the video's place in the list is unknown. */
export async function nextInList(id: string, path: string, signal: AbortSignal): Promise<RestOfList | null> {
  const [pathname = '', search = ''] = path.split('?');
  const route = parseRoute(pathname, search);
  switch (route.page) {
    case 'videos': {
      const title = [m.shell_videos(), route.tag, route.year].filter(Boolean).join(' · ');
      return { title, videos: await listAfter(id, videosQuery(route), signal) };
    }
    case 'channel':
      return { title: `@${route.handle}`, videos: await listAfter(id, channelQuery(route), signal) };
    case 'studio':
      return { title: m.shell_studio(), videos: await listAfter(id, studioQuery(route), signal) };
    case 'search':
      return resultsAfter(id, { q: route.q, filters: route, limit: SEARCH_PAGE_VIDEOS }, signal);
    default:
      return null;
  }
}

async function listAfter(id: string, query: VideoQuery, signal: AbortSignal): Promise<Video[]> {
  let after = id;
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const { items, next_cursor } = await listVideos({ ...query, after, limit: LOADED_VIDEOS }, signal);
    // An older web service ignores `after`.
    const rest = items.slice(items.findIndex((video) => video.id === after) + 1);
    const last = rest.at(-1);
    if (!last || !next_cursor || rest.some((video) => isPlayable(video) && !isWaitingHandIn(video))) return rest;
    after = last.id;
  }
  return [];
}

async function resultsAfter(id: string, search: Search, signal: AbortSignal): Promise<RestOfList | null> {
  const videos: Video[] = [];
  let cursor: string | undefined;
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const page = await loadResults(search, cursor, signal);
    videos.push(...page.items.map(({ video }) => video));
    cursor = page.next_cursor ?? undefined;
    const next = videos.findIndex((video) => video.id === id) + 1;
    const hasEnough = !cursor || videos.length - next >= LOADED_VIDEOS;
    if (next > 0 && hasEnough) return { title: m.search_results({ q: search.q }), videos: videos.slice(next) };
    if (!cursor) break;
  }
  return null;
}
