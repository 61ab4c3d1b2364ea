/** Tells the server the language of the page, because the person's mails use it. */

import type { User } from '../../api/accounts/accounts';
import { api } from '../../api/operations';
import { language } from '../../utilities/language.svelte';

let told = '';

export function rememberLanguage(user: User, shown: string): void {
  // English only stands in for a catalogue that has not arrived.
  if (shown !== language.wanted) return;
  const news = `${user.id} ${shown}`;
  // Each tab tells its language once, so that two tabs do not take turns.
  if (news === told || (!told && user.language === shown)) return;
  told = news;
  // The next visit tries again.
  api.PATCH('/api/v1/users/{id}', { params: { path: { id: user.id } }, body: { language: shown } }).catch(() => undefined);
}
