/** The problems and notes of an imported file, in the language of the page. */

import { roleName, type Role } from '../../../api/accounts/accounts';
import type { ImportNote, RowProblem } from '../../../api/accounts/people';
import { readsServerTexts } from '../../../api/problem';
import { m } from '../../../paraglide/messages';

const REASONS: Record<string, ((inputs: { value: string }) => string) | undefined> = {
  'not-csv': m.people_row_not_csv,
  'no-header': m.people_row_no_header,
  'repeated-column': m.people_row_repeated_column,
  'no-people': m.people_row_no_people,
  'too-many-people': m.people_row_too_many_people,
  'open-quote': m.people_row_open_quote,
  'cell-count': m.people_row_cell_count,
  'damaged-text': m.people_row_damaged_text,
  'no-user-name': m.people_row_no_user_name,
  'bad-name': m.people_row_bad_name,
  'not-a-person': m.people_row_not_a_person,
  'unknown-role': m.people_row_unknown_role,
  'several-groups': m.people_row_several_groups,
  'bad-group': m.people_row_bad_group,
  'repeated-person': m.people_row_repeated_person,
  'other-person': m.people_row_other_person,
};

export function explainRow({ row, reason, value, detail }: RowProblem): string {
  const text = REASONS[reason]?.({ value });
  return readsServerTexts() || !text ? detail : m.people_row({ row, text });
}

const MEANINGS: Record<string, (() => string) | undefined> = {
  'user-name': m.people_column_user_name,
  'display-name': m.people_column_display_name,
  'first-name': m.people_column_first_name,
  'last-name': m.people_column_last_name,
  'account-status': m.people_column_account_status,
  group: m.people_group,
};

const NOTES: Record<string, ((inputs: { value: string; context: string }) => string) | undefined> = {
  'skipped-row': m.people_note_skipped_row,
  'guessed-column': ({ value, context }) => m.people_note_guessed_column({ value, context: MEANINGS[context]?.() ?? context }),
  'guessed-role': ({ value, context }) => m.people_note_guessed_role({ value, context: roleName(context as Role) }),
  'unclear-date': m.people_note_unclear_date,
  'bad-email': m.mail_note_bad_address,
  'unmatched-email': m.people_note_unmatched_email,
  'left-out': m.people_note_left_out,
  'keeps-account': m.people_note_keeps_account,
};

export function explainNote({ row, reason, value, context, detail }: ImportNote): string {
  const text = NOTES[reason]?.({ value, context });
  return text ? m.people_row({ row, text }) : detail;
}
