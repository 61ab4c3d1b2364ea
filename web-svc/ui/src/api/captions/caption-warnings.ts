/** Says in sentences which parts of a caption file the server left out or guessed. */

import { m } from '../../paraglide/messages';
import { readsServerTexts } from '../problem';
import type { Caption } from '../video';

export function captionWarnings({ warnings = [], warning_details = [] }: Caption): string[] {
  return readsServerTexts() ? warnings : warning_details.map(describe);
}

function describe({ kind, line, reason }: NonNullable<Caption['warning_details']>[number]): string {
  switch (reason) {
    case 'after-the-end':
      return m.edit_after_the_end({ line: line ?? 0 });
    case 'hours-removed':
      return m.edit_hours_removed();
    case 'late-start':
      return m.edit_late_start();
    case 'rest-omitted':
      return m.edit_rest_omitted({ line: line ?? 0 });
  }
  switch (kind) {
    case 'line-omitted':
      return m.edit_line_omitted({ line: line ?? 0 });
    case 'damaged-letters':
      return m.edit_damaged_letters();
    case 'guessed-encoding':
      return m.edit_guessed_encoding();
    default:
      return m.edit_more_warnings();
  }
}
