/** Carries the token of a launch from its frame to the window for joining. It must never enter an address. */

import { launch } from '../../lib/launch';
import { JOIN_PATH } from '../../lib/route';
import { toaster } from '../../lib/toast.svelte';
import { m } from '../../paraglide/messages';
import { keepInTab, readInTab } from '../tab-storage';

type Message = { subject: 'join.ready' | 'join.done' } | { subject: 'join.token'; token: string };

const TOKEN_KEY = 'lti-join-token';
const ANSWER_TIMEOUT_MS = 5_000;

/** For the frame. `onJoined` runs when its session has ended. */
export function openJoinWindow(onJoined: () => void): void {
  const opened = window.open(JOIN_PATH, '_blank');
  if (!opened) return toaster.show(m.lti_join_blocked());
  listenTo(opened, ({ subject }) => {
    if (subject === 'join.ready' && launch.token) send(opened, { subject: 'join.token', token: launch.token });
    if (subject === 'join.done') onJoined();
  });
}

/** For the window. It keeps the token, because single sign-on leaves the page. Returns null if no launch answers. */
export function receiveToken(): Promise<string | null> {
  const [kept, frame] = [readInTab(TOKEN_KEY), window.opener as Window | null];
  if (kept || !frame) return Promise.resolve(kept);
  return new Promise((resolve) => {
    listenTo(frame, (message) => {
      if (message.subject !== 'join.token') return;
      keepInTab(TOKEN_KEY, message.token);
      resolve(message.token);
    });
    send(frame, { subject: 'join.ready' });
    setTimeout(() => resolve(null), ANSWER_TIMEOUT_MS);
  });
}

export function announceJoined(): void {
  keepInTab(TOKEN_KEY, null);
  if (window.opener) send(window.opener as Window, { subject: 'join.done' });
}

function send(target: Window, message: Message): void {
  target.postMessage(message, location.origin);
}

function listenTo(sender: Window, listener: (message: Message) => void): void {
  addEventListener('message', ({ origin, source, data }: MessageEvent<Message | null>) => {
    if (origin === location.origin && source === sender && data) listener(data);
  });
}
