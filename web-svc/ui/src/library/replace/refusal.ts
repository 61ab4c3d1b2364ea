import { pendingEdit, type Video } from '../../api/video';
import { m } from '../../paraglide/messages';

/** The server's limit for the former files of one video. */
const FORMER_FILES_MAX = 10;

/** Returns the reason why the server would refuse another file now. A pending file has a notice of its own. */
export function replacementRefusal(video: Video): string | null {
  if (pendingEdit(video) === 'file') return null;
  if (video.live || !['ready', 'failed'].includes(video.state)) return m.replace_too_early();
  return (video.files?.former.length ?? 0) >= FORMER_FILES_MAX ? m.replace_too_many({ count: FORMER_FILES_MAX }) : null;
}
