/** The window in which somebody joins the account of a launch with their own. */

import { JOIN_PATH } from '../../../utilities/routing/route';
import { toaster } from '../../../utilities/toast.svelte';
import { m } from '../../../paraglide/messages';
import { announceDone, askOpener, openWithToken } from '../handover';
import { keepInTab, readInTab } from '../tab-storage';

const TOKEN_KEY = 'lti-join-token';

/** For the frame. `onJoined` runs when its session has ended. */
export function openJoinWindow(onJoined: () => void): void {
  if (!openWithToken(JOIN_PATH, onJoined)) toaster.show(m.lti_window_blocked());
}

/** For the window. It keeps the token, because single sign-on leaves the page. Returns null if no launch answers. */
export async function receiveToken(): Promise<string | null> {
  const token = readInTab(TOKEN_KEY) ?? (await askOpener()) ?? null;
  keepInTab(TOKEN_KEY, token);
  return token;
}

export function announceJoined(): void {
  keepInTab(TOKEN_KEY, null);
  announceDone();
}
