import { mount, unmount } from 'svelte';
import { explain } from '../../../api/problem';
import { toaster } from '../../../utilities/toast.svelte';
import { m } from '../../../paraglide/messages';
import type { Correction } from '../correct-captions';
import { TextEditing } from './model/text-editing.svelte';
import TextEditor, { type Ending } from './TextEditor.svelte';

export async function openEditor(correction: Correction): Promise<void> {
  const { id, of = 'captions', caption } = correction;
  try {
    show(await TextEditing.open({ id, of, language: caption.language }), correction);
  } catch (error) {
    toaster.show(explain(error).what);
  }
}

function show(editing: TextEditing, correction: Correction): void {
  // Somebody may have clicked twice.
  if (document.querySelector('dialog[open]')) return;
  // The message may offer an older draft.
  toaster.hide();
  // The page's player is out of reach behind the dialog.
  document.querySelector('video')?.pause();
  const editor = mount(TextEditor, { target: document.body, props: { editing, start_s: correction.start_s, onClose } });

  function onClose(ending: Ending): void {
    void unmount(editor);
    editing.flush();
    if (ending === 'saved') {
      correction.onChange(editing.video);
      toaster.show(editing.warnings.join(' ') || (editing.isOvertaken ? m.edit_text_moved() : m.edit_text_saved()));
    } else if (editing.isUnsaved) {
      if (ending === 'cancelled') editing.forget();
      toaster.offer(ending === 'cancelled' ? m.edit_text_discarded() : m.edit_unsaved(), m.edit_continue(), resume);
    }
  }

  /** Needs no connection. */
  function resume(): void {
    editing.keep();
    show(editing, correction);
  }
}
