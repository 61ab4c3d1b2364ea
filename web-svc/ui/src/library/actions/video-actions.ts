/** Actions in the menus of video cards. Those that remove a card take effect at once and can be undone. */

import { Bookmark, ChartNoAxesColumn, Link, ListPlus, Pencil, Scissors, Share2, Trash2 } from 'lucide';
import { flushSync } from 'svelte';
import { cancelUpload, deleteVideo, restoreVideo } from '../../api/client';
import { explain } from '../../api/problem';
import { canBeCut, type Video } from '../../api/video';
import type { MenuEntry } from '../../components/menu/Menu.svelte';
import { launch } from '../../utilities/routing/launch';
import { loadOrExplain } from '../../utilities/load-code';
import { cutPath, editPath, statisticsPath } from '../../utilities/routing/route';
import { session } from '../../api/session.svelte';
import { toaster } from '../../utilities/toast.svelte';
import { m } from '../../paraglide/messages';
import { copyLink, shareVideo } from '../sharing/share-video';

/** The list that shows a video. */
export interface CardList {
  /** Takes a video out. Call the answer to put it back. */
  remove(id: string): () => void;
  /** Shows a changed video in place of the old one. */
  replace(video: Video): void;
  /** The collection whose videos it lists. */
  collection?: { id: string; is_saved: boolean } | null;
}

/** `others` are actions that only this list has. */
export function videoEntries(video: Video, cardList: CardList, others: MenuEntry[] = []): MenuEntry[] {
  const onChange = (changed: Video): void => cardList.replace(changed);
  const share = (): void => void shareVideo(video.id, { onChange, collection: cardList.collection?.id });
  const entries: MenuEntry[] = [];
  if (!launch.token) {
    entries.push({ label: m.home_share(), icon: Share2, onSelect: share });
    entries.push({ label: m.home_copy_link(), icon: Link, onSelect: () => void copyLink(video, share) });
  }
  if (session.user && !launch.token && !cardList.collection?.is_saved) {
    entries.push({ label: m.collections_save(), icon: Bookmark, onSelect: () => void loadCollecting().then((code) => code?.saveVideo(video)) });
  }
  if (session.mayUpload && !launch.token) entries.push(collectEntry(video, onChange));
  if (video.can_manage) {
    const { id } = video;
    const title = video.title || m.shell_untitled();
    const hide = () => cardList.remove(id);
    const onDelete = () =>
      void (video.state === 'uploading'
        ? removeWithUndo(m.upload_cancelled({ title }), hide, () => cancelUpload(id), null)
        : removeWithUndo(m.home_deleted({ title }), hide, () => deleteVideo(id), () => restoreVideo(id)));
    entries.push({ label: m.home_edit(), icon: Pencil, href: editPath(video.id) });
    if (canBeCut(video)) entries.push({ label: m.cut_title(), icon: Scissors, href: cutPath(video.id) });
    if (video.playable) entries.push({ label: m.statistics_title(), icon: ChartNoAxesColumn, href: statisticsPath('video', id) });
    return [...entries, ...others, 'line', { label: m.home_delete(), icon: Trash2, onSelect: onDelete, danger: true }];
  }
  return [...entries, ...others];
}

/** Opens the dialog that lends or moves a video to a collection, or adds a shortcut. */
export function collectEntry(video: Video, onChange: (video: Video) => void): MenuEntry {
  return { label: m.collections_add(), icon: ListPlus, onSelect: () => void loadCollecting().then((code) => code?.addToCollection(video, onChange)) };
}

/** The home page has no room for this code. */
export function loadCollecting(): Promise<typeof import('./collect-video') | null> {
  return loadOrExplain(() => import('./collect-video'));
}

/**
 * Hides a card at once. `hide` returns a function that shows it again, which is also called if `remove` fails. Without
 * `restore`, there is no undo.
 */
export async function removeWithUndo(
  text: string,
  hide: () => () => void,
  remove: () => Promise<void>,
  restore: (() => Promise<void>) | null,
): Promise<void> {
  const show = hideCard(hide);
  try {
    await remove();
  } catch (error) {
    show();
    toaster.show(explain(error).what);
    return;
  }
  const undo = restore && (async () => {
    await restore();
    show();
  });
  toaster.show(text, undo);
}

/** Moves the focus from the card that `hide` removes to the next one, so that people with a keyboard keep their place. */
export function hideCard(hide: () => () => void): () => void {
  const cards = (): HTMLElement[] => [...document.querySelectorAll<HTMLElement>('#main [data-video]')];
  const index = cards().findIndex((card) => card.contains(document.activeElement));
  const show = flushSync(hide);
  if (index >= 0) (cards()[index]?.querySelector('button') ?? document.getElementById('main'))?.focus({ preventScroll: true });
  return show;
}
