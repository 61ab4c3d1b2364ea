/** Keeps the text of a form in the browser until the server has it. Call these functions while a component starts. */

import { untrack } from 'svelte';
import { toaster } from '../../utilities/toast.svelte';
import { m } from '../../paraglide/messages';
import { keep, readKept } from './kept-work';

/** `read` returns null while nothing is typed. Call the returned function after sending, because the form may be gone by then. */
export function keepDraft<T>(name: () => string, read: () => T | null, restore: (kept: T) => void): () => void {
  let key = '';
  const follow = (wanted: string, typed: T | null): void => {
    const former = key;
    key = wanted;
    if (former === key) return void keep(key, typed);
    if (typed !== null) {
      // The person has taken the text along, for example into another discussion.
      keep(former, null);
      return void keep(key, typed);
    }
    const kept = readKept<T>(key);
    if (kept !== null) restore(kept);
  };
  $effect(() => {
    const wanted = `draft:${name()}`;
    const typed = read();
    untrack(() => follow(wanted, typed));
  });
  return () => void keep(key, null);
}

/** Like `keepDraft`, for the text fields of a dialog. Only changed fields return, because somebody else may change the others. */
export function keepFields<Field extends string>(name: () => string, form: Record<NoInfer<Field>, string>, fields: Field[]): () => void {
  const first = { ...form };
  const read = (): object | null => {
    const changed = fields.filter((field) => form[field] !== first[field]);
    return changed.length > 0 ? Object.fromEntries(changed.map((field) => [field, form[field]])) : null;
  };
  return keepDraft(name, read, (kept) => {
    Object.assign(form, kept);
    toaster.show(m.errors_text_restored());
  });
}
