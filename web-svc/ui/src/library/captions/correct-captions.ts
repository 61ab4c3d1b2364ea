import type { Caption, TextKind, Video } from '../../api/video';
import { loadOrExplain } from '../../utilities/load-code';

export interface Correction {
  /** The id of the video. */
  id: string;
  /** The default is `captions`. */
  of?: TextKind;
  caption: Pick<Caption, 'language'>;
  /** The editor opens at the text of this time, otherwise at the beginning. */
  start_s?: number;
  /** Gets the video with the corrected captions. */
  onChange(video: Video): void;
}

/** Opens the editor for captions or descriptions over any page. Its code is loaded at the first call. */
export async function correctCaptions(correction: Correction): Promise<void> {
  const code = await loadOrExplain(() => import('./editor/open-editor'));
  await code?.openEditor(correction);
}
