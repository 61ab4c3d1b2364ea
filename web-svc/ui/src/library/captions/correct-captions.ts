import { mount, unmount } from 'svelte';
import { getCaptionVersion } from '../../api/client';
import { explain } from '../../api/problem';
import type { Caption, TextKind, Video } from '../../api/video';
import { loadOrExplain } from '../../lib/load-code';
import { toaster } from '../../lib/toast.svelte';
import { m } from '../../paraglide/messages';
import type { Draft } from './caption-draft';

export interface Correction {
  /** The id of the video. */
  id: string;
  /** The default is `captions`. */
  of?: TextKind;
  /** New descriptions have only a language. */
  caption: Pick<Caption, 'language'> & Partial<Caption>;
  /** The editor opens at the text of this time, otherwise at the beginning. */
  start_s?: number;
  /** Gets the video with the corrected captions. */
  onChange(video: Video): void;
}

/** Corrections that are not saved, by video, kind and language. The message that offers them disappears. */
const drafts = new Map<string, Draft>();

/** Opens the editor for the texts of captions or descriptions over any page. Its code is loaded at the first call. */
export async function correctCaptions(correction: Correction): Promise<void> {
  try {
    const { id, of = 'captions', caption } = correction;
    const key = `${id} ${of} ${caption.language}`;
    const draft = drafts.get(key);
    const [code, version] = await Promise.all([
      loadOrExplain(() => import('./CaptionEditor.svelte')),
      draft?.version ?? getCaptionVersion(id, caption.language, of),
    ]);
    if (!code) return;
    const onClose = (unsaved: Draft | null): void => {
      void unmount(editor);
      drafts.delete(key);
      // Escape or a click beside the dialog must not lose them.
      if (!unsaved) return;
      drafts.set(key, unsaved);
      toaster.offer(m.edit_unsaved(), m.edit_continue(), () => void correctCaptions(correction));
    };
    const editor = mount(code.default, { target: document.body, props: { ...correction, version, kept: draft, onClose } });
  } catch (error) {
    toaster.show(explain(error).what);
  }
}
