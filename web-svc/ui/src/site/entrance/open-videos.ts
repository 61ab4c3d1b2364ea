/** The videos that visitors can still watch without signing in after the site has got its first account. */

import { listVideos } from '../../api/client';
import { changeAllVideos, changeCollection, listAll, listCollections } from '../../api/library/collections';
import { isOpenToAll } from '../../api/library/share-urls';
import { widestVisibility } from '../../video/audience/reach';

const PAGE_ITEMS = 100;
/** As `internal`, an unlisted video would appear in everybody's lists. */
const CLOSED = [
  { from: 'public', to: 'internal' },
  { from: 'unlisted', to: 'private' },
] as const;

/** Works only while the site is open. */
export async function countOpenVideos(): Promise<number> {
  const videos = await listAll((cursor) => listVideos({ all: true, cursor, limit: PAGE_ITEMS }));
  return videos.filter((video) => isOpenToAll(widestVisibility(video))).length;
}

/** Also closes collections, because they open their videos. It can be repeated after a failure. */
export async function closeOpenVideos(): Promise<void> {
  const collections = await listAll((cursor) => listCollections({ all: true, cursor, limit: PAGE_ITEMS }));
  for (const { from, to } of CLOSED) {
    for (const { id } of collections.filter(({ visibility }) => visibility === from)) await changeCollection(id, { visibility: to });
    const videos = await listAll((cursor) => listVideos({ all: true, visibility: from, cursor, limit: PAGE_ITEMS }));
    await changeAllVideos(videos, { visibility: to });
  }
}
