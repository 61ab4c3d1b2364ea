/** Actions on the videos of a collection, for its editors. */

import { Check, FolderOutput, ListX } from 'lucide';
import { changeAllVideos, changeVideos, listAll, listCollectionVideos, placeVideos, removeShortcut } from '../../api/collections';
import { explain } from '../../api/problem';
import { pendingEdit, type Video } from '../../api/video';
import { removeWithUndo } from '../../cards/video-actions';
import type { MenuEntry } from '../../components/Menu.svelte';
import { toaster } from '../../lib/toast.svelte';
import { m } from '../../paraglide/messages';
import { awaitsRelease } from '../../sharing/reach';
import type { OpenCollection } from './open-collection.svelte';

/** The entries that the menu of a card has only on the page of a collection. */
export function entryActions(video: Video, page: OpenCollection): MenuEntry[] {
  const { collection } = page;
  if (!collection) return [];
  const { id, is_saved, can_manage } = collection;
  const isShortcut = video.collection !== id;
  const entries: MenuEntry[] = [];
  if (awaitsRelease(video)) {
    const onSelect = () => void release([video], page).catch((error) => toaster.show(explain(error).what));
    entries.push({ label: m.collections_release(), icon: Check, onSelect });
  }
  if (isShortcut && (is_saved || can_manage)) {
    const label = is_saved ? m.collections_unsave() : m.collections_remove_shortcut();
    entries.push({ label, icon: ListX, onSelect: () => void takeOut(video, id, page) });
  } else if (!isShortcut && video.can_manage) {
    const hint = video.takes_attendance ? m.collections_take_out_loss() : undefined;
    entries.push({ label: m.collections_take_out(), hint, icon: FolderOutput, onSelect: () => void takeOut(video, id, page) });
  }
  return entries;
}

/** Releases all handed-in videos of the collection, also those that the page has not loaded. */
export async function releaseAll(id: string, page: OpenCollection): Promise<void> {
  const videos = await listAll((cursor) => listCollectionVideos(id, { cursor }));
  const waiting = videos.filter((video) => video.collection === id && video.audience?.withheld === 'hand-in');
  await release(waiting, page);
}

async function release(videos: Video[], page: OpenCollection): Promise<void> {
  // Viewers would get the others as they were before the edit.
  const ready = videos.filter((video) => !pendingEdit(video));
  const skipped = ready.length < videos.length ? m.collections_edit_first({ count: videos.length - ready.length }) : '';
  if (skipped && ready.length === 0) return toaster.show(skipped);
  const set = async (released: boolean): Promise<void> => {
    await changeAllVideos(ready, { released });
    await page.load();
  };
  await set(true);
  toaster.show(`${m.collections_released({ count: ready.length })} ${skipped}`.trim(), () => set(false));
}

function takeOut(video: Video, id: string, page: OpenCollection): Promise<void> {
  const { title } = video;
  const isShortcut = video.collection !== id;
  const items = page.videos?.items ?? [];
  const follower = items[items.indexOf(video) + 1]?.id;
  const remove = async (): Promise<void> => {
    await (isShortcut ? removeShortcut(id, video.id) : changeVideos([video.id], { collection: null }));
  };
  const restore = async (): Promise<void> => {
    if (!isShortcut) await changeVideos([video.id], { collection: id });
    await placeVideos(id, [video.id], follower);
  };
  // An editor loses the right to manage somebody else's video when it leaves.
  const canUndo = isShortcut || (video.can_own && page.collection?.can_manage);
  const text = page.collection?.is_saved ? m.collections_unsaved({ title }) : m.collections_taken_out({ title });
  return removeWithUndo(text, () => page.remove(video.id), remove, canUndo ? restore : null);
}
