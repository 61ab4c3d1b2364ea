import { session } from '../../api/session.svelte';
import type { Video } from '../../api/video';
import { site } from '../../components/branding/site.svelte';

/** Returns true if the person may ask for the comments of a video. Visitors get only public ones. */
export function readsComments(video: Video | null): boolean {
  return session.user !== null || Boolean(session.signedOut && video?.public_comments && site.current.allow_public_comments);
}
