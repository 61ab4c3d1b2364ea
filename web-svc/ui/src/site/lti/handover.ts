/** Carries the token of a launch from its frame to a window of this site. It must never enter an address. */

import { launch } from '../../utilities/routing/launch';

type Message = { subject: 'launch.ready' | 'launch.done' } | { subject: 'launch.token'; token: string };

const ANSWER_TIMEOUT_MS = 5_000;

/** For the frame. Returns false if the browser has blocked the window. */
export function openWithToken(path: string, onDone?: () => void): boolean {
  const opened = window.open(path, '_blank');
  if (!opened) return false;
  listenTo(opened, ({ subject }) => {
    if (subject === 'launch.ready' && launch.token) send(opened, { subject: 'launch.token', token: launch.token });
    if (subject === 'launch.done') onDone?.();
  });
  return true;
}

/** For the window. Returns undefined if no launch answers. */
export function askOpener(): Promise<string | undefined> {
  const frame = window.opener as Window | null;
  if (!frame) return Promise.resolve(undefined);
  return new Promise((resolve) => {
    listenTo(frame, (message) => {
      if (message.subject === 'launch.token') resolve(message.token);
    });
    send(frame, { subject: 'launch.ready' });
    setTimeout(() => resolve(undefined), ANSWER_TIMEOUT_MS);
  });
}

/** For the window. */
export function announceDone(): void {
  if (window.opener) send(window.opener as Window, { subject: 'launch.done' });
}

function send(target: Window, message: Message): void {
  target.postMessage(message, location.origin);
}

function listenTo(sender: Window, listener: (message: Message) => void): void {
  addEventListener('message', ({ origin, source, data }: MessageEvent<Message | null>) => {
    if (origin === location.origin && source === sender && data) listener(data);
  });
}
