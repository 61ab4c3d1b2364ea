/** The browser's part in a launch and in a registration. The server names the next step in a tag of the page. */

import type { LtiStep } from '../../api/site/lti';
import { COURSE_PAGES, launch, tokenInHistory } from '../../utilities/routing/launch';
import { askOpener } from '../../site/lti/handover';
import { postForm } from '../../site/lti/post-form';
import { keepInTab, readInTab } from '../../site/lti/tab-storage';

const secretKey = (state: string): string => `lti-secret ${state}`;

export function readStep(): LtiStep | null {
  const tag = document.querySelector<HTMLMetaElement>('meta[name=lti-step]');
  tag?.remove();
  return tag ? (JSON.parse(tag.content) as LtiStep) : null;
}

/** Returns false if the launch needs a new window, because this frame could not prove later that it began the launch. */
export function takeStep(step: LtiStep): boolean {
  switch (step.step) {
    case 'login':
      if (!keepInTab(secretKey(step.state), step.secret) && window.parent !== window && !keepsPartitionedCookies()) return false;
      location.replace(step.url);
      break;
    case 'confirm': {
      const browser_secret = readInTab(secretKey(step.state)) ?? '';
      keepInTab(secretKey(step.state), null);
      postForm('/lti/launch', { state: step.state, id_token: step.id_token, browser_secret });
      break;
    }
    case 'launched':
      Object.assign(launch, { collection: step.collection, token: step.token });
      break;
    case 'registered':
      ((window.opener as Window | null) ?? window.parent).postMessage({ subject: 'org.imsglobal.lti.close' }, '*');
      break;
    case 'refused':
      break;
  }
  return true;
}

/** Continues a launch after a reload, or in a window that its frame has opened. */
export async function resumeLaunch(): Promise<void> {
  const [collection] = location.pathname.startsWith(COURSE_PAGES) ? location.pathname.slice(COURSE_PAGES.length).split('/') : [];
  if (collection) Object.assign(launch, { collection, token: tokenInHistory() ?? (await askOpener()) });
}

function keepsPartitionedCookies(): boolean {
  try {
    document.cookie = 'lti-probe=1; Max-Age=5; SameSite=None; Secure; Partitioned';
    return document.cookie.includes('lti-probe=1');
  } catch {
    return false;
  }
}
