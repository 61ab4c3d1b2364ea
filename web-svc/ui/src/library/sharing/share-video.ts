import { mount, unmount } from 'svelte';
import { getVideo } from '../../api/client';
import { explain } from '../../api/problem';
import type { Video } from '../../api/video';
import { copyText } from '../../utilities/clipboard';
import { formatList } from '../../utilities/format';
import { loadOrExplain } from '../../utilities/load-code';
import { watchPath } from '../../utilities/routing/route';
import { session } from '../../api/session.svelte';
import { toaster } from '../../utilities/toast.svelte';
import { navigation } from '../../utilities/routing/navigation.svelte';
import { m } from '../../paraglide/messages';
import { hasEnded, hasGuests, isWithheld, widestVisibility, type Shared } from '../../video/audience/reach';
import { chosenNames } from '../../video/audience/who-can-watch';

export const OTHER_DEVICES_GUIDE = '/help/run/accounts#other-devices';

export interface ShareOptions {
  /** The current position of the player. The link can start there. */
  position_s?: number;
  /** Gets the video after its audience has changed. */
  onChange?(video: Video): void;
  /** The collection through which the person came. */
  collection?: string;
}

/** Opens the share dialog over any page, with the present audience. */
export async function shareVideo(id: string, options: ShareOptions = {}): Promise<void> {
  try {
    const [code, video] = await Promise.all([loadOrExplain(() => import('./ShareDialog.svelte')), getVideo(id, undefined, options.collection)]);
    // Somebody may have clicked twice.
    if (!code || document.querySelector('dialog[open]')) return;
    const dialog = mount(code.default, { target: document.body, props: { video, ...options, onClose: () => void unmount(dialog) } });
  } catch (error) {
    toaster.show(explain(error).what);
  }
}

/** Copies the link of a video and says who can open it, because people send it next. `share` opens the share dialog. */
export async function copyLink(video: Shared & Pick<Video, 'id'>, share: () => void, start_s?: number): Promise<void> {
  const button = document.activeElement;
  const isCopied = await copyText(new URL(watchPath(video.id, start_s), location.origin).href);
  if (!isCopied) return toaster.show(m.home_link_not_copied());
  const text = `${m.sharing_copied()} ${whoCanOpen(video)}`;
  if (session.open) return toaster.offer(text, m.sharing_let_others_in(), () => navigation.go(OTHER_DEVICES_GUIDE));
  if (!video.can_manage) return toaster.show(text);
  toaster.offer(text, m.sharing_change(), () => {
    // The message is gone when the dialog closes, so the focus returns to this button.
    if (button instanceof HTMLElement) button.focus();
    share();
  });
}

/** Says for whom the link of a video or a collection works. */
export function whoCanOpen(shared: Shared): string {
  // Without accounts, only the computer itself can open the page.
  if (session.open) return m.sharing_opens_here();
  if (hasEnded(shared)) return m.ends_opens();
  if (isWithheld(shared)) return m.sharing_opens_withheld();
  const text = whoOpensAddress(shared);
  return hasGuests(shared) ? `${text} ${m.sharing_opens_guests()}` : text;
}

function whoOpensAddress(shared: Shared): string {
  const visibility = widestVisibility(shared);
  if (visibility === 'public') return m.sharing_opens_public();
  if (visibility === 'unlisted') return m.sharing_opens_unlisted();
  if (visibility === 'internal') return m.sharing_opens_internal();
  const names = chosenNames(shared);
  return names ? whoWasChosen(names) : m.sharing_opens_private();
}

/** More names than this do not fit into a line. */
const NAMES_MAX = 3;

function whoWasChosen(names: string[]): string {
  if (names.length === 0) return m.sharing_opens_nobody();
  return names.length > NAMES_MAX ? m.sharing_opens_chosen() : m.sharing_opens_named({ names: formatList(names) });
}
