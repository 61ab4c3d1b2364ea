/** The videos that the attendance of a collection covers. */

import { isAhead, isLentTo, type Video } from '../../../api/video';
import type { Statistics } from '../figures';

export type CountedVideo = Pick<Statistics['videos'][number], 'id' | 'title' | 'unavailable'>;

/** Adds the lent videos among the `entries` of a collection to those at home, which its statistics name. */
export function countedVideos(id: string, atHome: CountedVideo[], entries: Video[]): CountedVideo[] {
  const known = new Map(atHome.map((video) => [video.id, video]));
  return entries.flatMap((video) => {
    if (!isLentTo(video, id)) return known.get(video.id) ?? [];
    const isEarly = isAhead(video.available_from) || isAhead(video.loan?.available_from);
    return { id: video.id, title: video.title, unavailable: isEarly || !video.playable || Boolean(video.audience?.withheld) };
  });
}
