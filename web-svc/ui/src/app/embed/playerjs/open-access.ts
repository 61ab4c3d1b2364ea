/**
 * Asks the server if a frame would also show its video to a stranger. Frames get the viewer's cookie on related hosts, such as
 * another subdomain. The page around them must gain nothing from that.
 */

import { request, videoUrl } from '../../../api/client';
import { isGone } from '../../../api/problem';
import type { Video, VideoPage } from '../../../api/video';
import type { PlaylistSource } from '../../../library/guest/playlist.svelte';

const RETRY_MS = 5_000;
/** The media addresses of a signed-in viewer can outlast the access of strangers. */
const RECHECK_MS = 30_000;

/** Reports each answer until the returned function is called. A refusal, or the status 404, is the last one. */
export function followOpenAccess(ask: () => Promise<boolean>, isSignedIn: () => boolean, onAnswer: (isOpen: boolean) => void): () => void {
  let isClosed = false;
  let timer: ReturnType<typeof setTimeout> | undefined;

  async function check(): Promise<void> {
    const isOpen = await ask().catch((error: unknown) => (isGone(error) ? false : null));
    if (isClosed) return;
    if (isOpen === null) timer = setTimeout(() => void check(), RETRY_MS);
    else onAnswer(isOpen);
    if (isOpen) timer = setTimeout(() => isSignedIn() && void check(), RECHECK_MS);
  }

  void check();
  return () => {
    isClosed = true;
    clearTimeout(timer);
  };
}

export async function isOpenVideo(id: string): Promise<boolean> {
  return confirmOpen(await withoutCookie<Video>(videoUrl(id)));
}

/** A guest link needs this, too, because it also lists the shortcuts that only the viewer may watch. */
export async function isOpenEntry(id: string, source: PlaylistSource, password: string | null): Promise<boolean> {
  let cursor: string | undefined;
  do {
    const page = await loadPage(source, password, cursor);
    const video = page.items.find((item) => item.id === id);
    if (video) return confirmOpen(video, 'id' in source ? source.id : undefined);
    cursor = page.next_cursor ?? undefined;
  } while (cursor);
  return false;
}

/**
 * Leaves out the entries that strangers do not get. At such an entry, both an error and silence would tell the embedding page of it.
 * A collection that strangers cannot open stays whole, because the page hears nothing of it at all.
 */
export async function withoutRestricted(videos: Video[], source: PlaylistSource, password: string | null): Promise<Video[]> {
  // Everybody who opens a collection gets its own videos and its loans.
  const isMember = ({ collection, loan }: Video): boolean => 'id' in source && (collection === source.id || Boolean(loan));
  const doubtful = new Set(videos.filter((video) => video.visibility !== 'public' && !isMember(video)).map(({ id }) => id));
  let cursor: string | undefined;
  while (doubtful.size > 0) {
    const page = await unlessGone(loadPage(source, password, cursor));
    if (!page) return videos;
    for (const video of page.items.filter(({ id }) => doubtful.has(id))) {
      if (await unlessGone(confirmOpen(video))) doubtful.delete(video.id);
    }
    cursor = page.next_cursor ?? undefined;
    if (!cursor) break;
  }
  return videos.filter(({ id }) => !doubtful.has(id));
}

async function unlessGone<Answer>(request: Promise<Answer>): Promise<Answer | null> {
  try {
    return await request;
  } catch (error) {
    if (isGone(error)) return null;
    throw error;
  }
}

/** Without accounts, the server's own machine is an administrator even without a cookie. oEmbed always answers as to a stranger. */
async function confirmOpen({ id, can_manage }: Video, collection?: string): Promise<boolean> {
  if (!can_manage) return true;
  const paths = collection ? [`/v/${id}`, `/c/${collection}`] : [`/v/${id}`];
  await Promise.all(paths.map((path) => withoutCookie(`/oembed?${new URLSearchParams({ url: location.origin + path })}`)));
  return true;
}

function loadPage(source: PlaylistSource, password: string | null, cursor: string | undefined): Promise<VideoPage> {
  if ('id' in source) {
    return withoutCookie(`/api/v1/collections/${encodeURIComponent(source.id)}/videos?${new URLSearchParams(cursor ? { cursor } : {})}`);
  }
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ password, cursor }) };
  return withoutCookie(`/api/v1/collection-links/${encodeURIComponent(source.token)}`, init);
}

async function withoutCookie<Body>(address: string, init: RequestInit = {}): Promise<Body> {
  const response = await request(address, { ...init, credentials: 'omit', cache: 'no-store' });
  return (await response.json()) as Body;
}
