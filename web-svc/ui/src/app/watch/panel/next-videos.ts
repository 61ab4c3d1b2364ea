/** The videos that follow one: those after it in the list that led to it or in its collection, and then related ones, older ones and the newest. */

import { listVideos, type VideoQuery } from '../../../api/client';
import { getCollection, listCollectionVideos, type Collection } from '../../../api/library/collections';
import { api, bodyOf } from '../../../api/operations';
import { launch } from '../../../utilities/routing/launch';
import { RequestFailed } from '../../../api/problem';
import { isPlayable, isWaitingHandIn, type Video } from '../../../api/video';
import { session } from '../../../api/session.svelte';
import { isWithheldHere } from '../../../video/audience/reach';

const SHOWN_MAX = 20;

/** The videos that this tab has shown. Related videos lead to each other, so Autoplay would go round in a circle. */
const visited = new Set<string>();

export interface CurrentVideo {
  id: string;
  created_at: string;
  /** The link of a hand-in that waits for its release. */
  assignment?: string;
  /** The address of the list from which it was opened. */
  list?: string;
}

export interface NextVideos {
  /** Null if the videos are from no collection. */
  from: Collection | null;
  /** The page that lists the videos, if it is not that of a collection. */
  list?: { path: string; title: string };
  videos: Video[];
  /** Suggestions after the last video of a collection or a list. They do not play by themselves. */
  others?: Video[];
}

/** Hand-ins that the class cannot watch yet follow only each other, within their assignment. */
export async function nextVideos(current: CurrentVideo, collection: string | null, signal: AbortSignal): Promise<NextVideos> {
  visited.add(current.id);
  // The video has successors without the list, too.
  const listed = await nextAsListed(current, signal).catch(() => null);
  const following = listed ?? (collection ? await nextInCollection(current, collection, signal) : null);
  if (!following) return { from: null, videos: await suggested(current, signal) };
  // A course and an assignment keep people with their work.
  if (following.videos.length > 0 || launch.token || current.assignment) return following;
  return { ...following, others: await suggested(current, signal).catch(() => []) };
}

/** The first video that may play by itself. The screen may be a projector, so it is never one that the audience cannot watch. */
export function playsNext(videos: Video[]): Video | undefined {
  return videos.find((video) => !isWithheldHere(video));
}

async function nextAsListed({ id, assignment, list: path }: CurrentVideo, signal: AbortSignal): Promise<NextVideos | null> {
  if (!path || assignment) return null;
  const { nextInList } = await import('./next-in-list');
  const rest = await nextInList(id, path, signal);
  if (!rest) return null;
  const videos = rest.videos.filter((video) => isPlayable(video) && !isWaitingHandIn(video));
  return { from: null, list: { path, title: rest.title }, videos: videos.slice(0, SHOWN_MAX) };
}

/** Returns null if the person cannot open the collection, as after a link that somebody has passed on. */
async function nextInCollection({ id, assignment }: CurrentVideo, collection: string, signal: AbortSignal): Promise<NextVideos | null> {
  const filter = assignment ? { hand_in_link: assignment } : { unreleased: false };
  try {
    const [from, page] = await Promise.all([
      getCollection(collection, signal),
      listCollectionVideos(collection, { ...filter, after: id, limit: SHOWN_MAX }, signal),
    ]);
    return { from, videos: page.items.filter(isPlayable) };
  } catch (error) {
    if (error instanceof RequestFailed && [400, 401, 404].includes(error.problem.status)) return null;
    throw error;
  }
}

async function suggested(current: CurrentVideo, signal: AbortSignal): Promise<Video[]> {
  const params = { path: { id: current.id }, query: { limit: SHOWN_MAX } };
  // An older web service has no related videos.
  const page = await bodyOf(api.GET('/api/v1/videos/{id}/related', { params, signal })).catch(() => null);
  const related = page?.items.filter(({ id }) => !visited.has(id)) ?? [];
  return related.length < SHOWN_MAX ? unique([...related, ...(await nextByAge(current, signal))]).slice(0, SHOWN_MAX) : related;
}

/** The viewer's own private and unlisted videos are among them. */
async function nextByAge({ id, created_at }: CurrentVideo, signal: AbortSignal): Promise<Video[]> {
  const list = async (query: VideoQuery): Promise<Video[]> => {
    // Without accounts, videos have no owner.
    const own = session.open ? { all: true } : { mine: true };
    const queries = session.mayUpload ? [query, { ...query, ...own }] : [query];
    const pages = await Promise.all(queries.map((one) => listVideos({ ...one, limit: SHOWN_MAX + 1 }, signal)));
    const videos = pages.flatMap((page) => page.items).filter((video) => video.id !== id && isPlayable(video) && !isWaitingHandIn(video));
    return unique(videos.sort((a, b) => Date.parse(b.created_at) - Date.parse(a.created_at)));
  };
  const older = await list({ before: created_at });
  const newest = older.length < SHOWN_MAX ? await list({}) : [];
  return unique([...older, ...newest]).slice(0, SHOWN_MAX);
}

function unique(videos: Video[]): Video[] {
  return [...new Map(videos.map((video) => [video.id, video])).values()];
}
