/** Actions in the menu of a video that put it into Saved or into a collection. */

import { mount, unmount } from 'svelte';
import { getVideo } from '../../api/client';
import { knownVideos } from '../../api/known-records';
import { getSaved, placeVideos, removeEntry, type Collection } from '../../api/library/collections';
import { explain } from '../../api/problem';
import type { Video } from '../../api/video';
import { navigation } from '../../utilities/routing/navigation.svelte';
import { collectionPath, savedPath } from '../../utilities/routing/route';
import { toaster } from '../../utilities/toast.svelte';
import { m } from '../../paraglide/messages';
import MoveToCollection from './MoveToCollection.svelte';

/** Returns true if the video is now saved or not, as `isSaved` asks. */
export async function saveVideo(video: Video, isSaved = true): Promise<boolean> {
  try {
    const saved = await getSaved();
    if (isSaved) {
      reportShortcut(saved, (await placeVideos(saved.id, [video.id])).hidden);
    } else {
      await removeEntry(saved.id, video.id);
      toaster.show(m.collections_unsaved({ title: video.title }));
    }
    return true;
  } catch (error) {
    toaster.show(explain(error).what);
    return false;
  }
}

/** Opens the dialog over any page. */
export function addToCollection(video: Video, onChange: (video: Video) => void): void {
  // Somebody may have clicked twice.
  if (document.querySelector('dialog[open]')) return;
  const close = (): void => {
    removeEventListener('popstate', close);
    void unmount(dialog);
  };
  const onmoved = ([moved = video]: Video[]): void => {
    onChange(moved);
    const { title, collection: id, home } = moved;
    if (id) offerToOpen(m.collections_moved({ title, collection: home?.title ?? '' }), collectionPath(id));
    else toaster.show(m.collections_taken_out({ title }));
  };
  const onlent = (collection: Collection): void => {
    reportLoan(collection);
    // The loan exists even if the page keeps showing the former audience.
    getVideo(video.id).then(
      (lent) => {
        knownVideos.announce(lent);
        onChange(lent);
      },
      () => undefined,
    );
  };
  const props = { videos: [video], onclose: close, onmoved, onlent, onlinked: reportShortcut };
  const dialog = mount(MoveToCollection, { target: document.body, props });
  addEventListener('popstate', close);
}

export function reportLoan({ id, title }: Collection): void {
  offerToOpen(m.loans_added({ title }), collectionPath(id));
}

export function reportShortcut({ id, title, is_saved }: Collection, hidden: string[]): void {
  if (hidden.length > 0) return toaster.show(m.collections_shortcut_hidden());
  const text = m.collections_shortcut_added({ collection: is_saved ? m.collections_saved() : title });
  offerToOpen(text, is_saved ? savedPath() : collectionPath(id));
}

function offerToOpen(text: string, path: string): void {
  toaster.offer(text, m.collections_open(), () => navigation.go(path));
}
