/** The problems of an imported file, in the language of the page. */

import type { RowProblem } from '../../api/people';
import { readsServerTexts } from '../../api/problem';
import { m } from '../../paraglide/messages';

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
