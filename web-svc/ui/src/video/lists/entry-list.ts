/** A list of entries that each belong to a video, such as the results of a search. */

import { knownVideos } from '../../api/known-records';
import type { Video } from '../../api/video';
import { navigation } from '../../utilities/routing/navigation.svelte';
import { PagedList } from './paged-list.svelte';
import type { Page } from './video-pages';

export class EntryList<T extends { video: Video }> extends PagedList<T> {
  constructor(loadPage: (cursor: string | undefined, signal: AbortSignal) => Promise<Page<T>>) {
    super(loadPage, ({ video }) => video.id);
  }

  replace(video: Video): void {
    this.change(video.id, (entry) => ({ ...entry, video }));
  }
}

// The back button returns to these lists without loading them again.
knownVideos.follow((video) => {
  for (const list of navigation.kept.filter((kept) => kept instanceof EntryList)) {
    if (video.deleted_at) list.remove(video.id);
    else list.replace(video);
  }
});
