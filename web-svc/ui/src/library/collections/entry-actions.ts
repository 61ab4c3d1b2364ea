/** Actions on the videos of a collection, for its editors. */

import { CalendarClock, Check, Download, FolderOutput, Handshake, Image, ListX } from 'lucide';
import {
  changeAllVideos,
  changeCollection,
  changeVideos,
  listCollectionVideos,
  placeVideos,
  removeEntry,
  type Collection,
} from '../../api/library/collections';
import { allowLentDownload, lendVideos, scheduleLoan } from '../../api/library/loans';
import { explain } from '../../api/problem';
import { isLentTo, pendingEdit, type Video } from '../../api/video';
import { removeWithUndo, type CardList } from '../actions/video-actions';
import type { MenuEntry } from '../../components/menu/Menu.svelte';
import { toaster } from '../../utilities/toast.svelte';
import { m } from '../../paraglide/messages';
import { awaitsRelease } from '../../video/audience/reach';
import type { OpenCollection } from './open-collection.svelte';

/** The entries that the menu of a card has only on the page of a collection. `list` shows the card. */
export function entryActions(video: Video, page: OpenCollection, list: CardList = page): MenuEntry[] {
  const { collection } = page;
  if (!collection) return [];
  const { id, is_saved, can_manage } = collection;
  const isAtHome = video.collection === id;
  const entries: MenuEntry[] = [];
  if (awaitsRelease(video)) {
    const onSelect = () => void release([video], page).catch((error) => toaster.show(explain(error).what));
    entries.push({ label: m.collections_release(), icon: Check, onSelect });
  }
  if (can_manage && !is_saved && video.playback?.poster && collection.cover !== video.id) {
    const choose = async (): Promise<void> => page.show(await changeCollection(id, { cover: video.id }));
    entries.push({
      label: m.channels_use_as_cover(),
      icon: Image,
      onSelect: () => void choose().catch((error) => toaster.show(explain(error).what)),
    });
  }
  if (video.hidden_from_audience && video.can_manage) {
    const onSelect = () => void lendInPlace([video], collection, page).catch((error) => toaster.show(explain(error).what));
    entries.push({ label: m.loans_lend_here(), icon: Handshake, onSelect });
  }
  if (isLentTo(video, id) && can_manage) {
    const hint = video.can_manage ? undefined : m.loans_remove_final();
    entries.push({ label: m.loans_start(), icon: CalendarClock, onSelect: () => (page.scheduling = video) });
    if (video.can_manage) entries.push(downloadEntry(video, id, page));
    entries.push({ label: m.loans_remove(), hint, icon: ListX, onSelect: () => void takeOut(video, id, page, list) });
  } else if (!isAtHome && (is_saved || can_manage)) {
    const label = is_saved ? m.collections_unsave() : m.collections_remove_shortcut();
    entries.push({ label, icon: ListX, onSelect: () => void takeOut(video, id, page, list) });
  } else if (isAtHome && video.can_manage) {
    const hint = video.takes_attendance ? m.collections_take_out_loss() : undefined;
    entries.push({ label: m.collections_take_out(), hint, icon: FolderOutput, onSelect: () => void takeOut(video, id, page, list) });
  }
  return entries;
}

/** Turns shortcuts into loans. Each keeps its place. */
export async function lendInPlace(videos: Video[], { id, title }: Collection, page: OpenCollection): Promise<void> {
  try {
    for (const video of videos) {
      const [follower] = (await listCollectionVideos(id, { after: video.id, limit: 1 })).items;
      await lendVideos(id, [video.id], follower?.id);
    }
  } finally {
    await page.load();
  }
  toaster.show(m.loans_added({ title }));
}

export async function release(videos: Video[], page: OpenCollection): Promise<void> {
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

function downloadEntry({ id, title, loan }: Video, collection: string, page: OpenCollection): MenuEntry {
  const allows = !loan?.allow_download;
  const toggle = async (): Promise<void> => {
    await allowLentDownload(collection, id, allows);
    await page.load();
    toaster.show(allows ? m.loans_download_allowed({ title }) : m.loans_download_stopped({ title }));
  };
  const onSelect = () => void toggle().catch((error) => toaster.show(explain(error).what));
  return { label: allows ? m.loans_download_on() : m.loans_download_off(), icon: Download, onSelect };
}

function takeOut(video: Video, id: string, page: OpenCollection, list: CardList): Promise<void> {
  const { title } = video;
  const [isAtHome, isLent] = [video.collection === id, isLentTo(video, id)];
  const items = page.videos?.items ?? [];
  const follower = items.includes(video) ? items[items.indexOf(video) + 1]?.id : undefined;
  const remove = async (): Promise<void> => {
    await (isAtHome ? changeVideos([video.id], { collection: null }) : removeEntry(id, video.id));
  };
  const restore = async (): Promise<void> => {
    if (isAtHome) await changeVideos([video.id], { collection: id });
    await (isLent ? lendVideos : placeVideos)(id, [video.id], follower);
    if (isLent && video.loan?.available_from) await scheduleLoan(id, video.id, video.loan.available_from);
    if (isLent && video.loan?.allow_download) await allowLentDownload(id, video.id, true);
  };
  // An editor loses the right to manage somebody else's video when it leaves.
  const mayReturnHome = video.can_own && page.collection?.can_manage;
  // A new loan would show a picked video to the whole course.
  const mayLendAgain = video.can_manage && !video.loan?.needs_launch;
  const canUndo = isAtHome ? mayReturnHome : !isLent || mayLendAgain;
  const text = page.collection?.is_saved ? m.collections_unsaved({ title }) : m.collections_taken_out({ title });
  return removeWithUndo(text, () => list.remove(video.id), remove, canUndo ? restore : null);
}
