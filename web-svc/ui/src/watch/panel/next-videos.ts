/** The videos that follow one: those after it in its collection, or else older ones and then the newest. */

import { listVideos, type VideoQuery } from '../../api/client';
import { getCollection, listCollectionVideos, type Collection } from '../../api/collections';
import { RequestFailed } from '../../api/problem';
import { isPlayable, type Video } from '../../api/video';
import { session } from '../../lib/session.svelte';

const SHOWN_MAX = 20;

export interface NextVideos {
  /** Null if the videos are from no collection. */
  from: Collection | null;
  videos: Video[];
}

export async function nextVideos(id: string, created_at: string, collection: string | null, signal: AbortSignal): Promise<NextVideos> {
  const following = collection ? await nextInCollection(id, collection, signal) : null;
  return following ?? { from: null, videos: await nextByAge(id, created_at, signal) };
}

/** Returns null if the person cannot open the collection, as after a link that somebody has passed on. */
async function nextInCollection(id: string, collection: string, signal: AbortSignal): Promise<NextVideos | null> {
  try {
    const [from, page] = await Promise.all([
      getCollection(collection, signal),
      listCollectionVideos(collection, { after: id, limit: SHOWN_MAX }, signal),
    ]);
    return { from, videos: page.items.filter(isPlayable) };
  } catch (error) {
    if (error instanceof RequestFailed && [400, 401, 404].includes(error.problem.status)) return null;
    throw error;
  }
}

/** The viewer's own private and unlisted videos are among them. */
async function nextByAge(id: string, created_at: string, signal: AbortSignal): Promise<Video[]> {
  const list = async (query: VideoQuery): Promise<Video[]> => {
    // Without accounts, videos have no owner.
    const own = session.open ? { all: true } : { mine: true };
    const queries = session.mayUpload ? [query, { ...query, ...own }] : [query];
    const pages = await Promise.all(queries.map((one) => listVideos({ ...one, limit: SHOWN_MAX + 1 }, signal)));
    const videos = pages.flatMap((page) => page.items).filter((video) => video.id !== id && isPlayable(video));
    return unique(videos.sort((a, b) => Date.parse(b.created_at) - Date.parse(a.created_at)));
  };
  const older = await list({ before: created_at });
  const newest = older.length < SHOWN_MAX ? await list({}) : [];
  return unique([...older, ...newest]).slice(0, SHOWN_MAX);
}

function unique(videos: Video[]): Video[] {
  return [...new Map(videos.map((video) => [video.id, video])).values()];
}
