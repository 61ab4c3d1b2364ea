/** Tells the server the language of the page, because the person's mails use it. */

import { changeUser, type User } from '../api/accounts';

let told = '';

export function rememberLanguage(user: User, language: string): void {
  const news = `${user.id} ${language}`;
  // Each tab tells its language once, so that two tabs do not take turns.
  if (news === told || (!told && user.language === language)) return;
  told = news;
  // The next visit tries again.
  changeUser(user.id, { language }).catch(() => undefined);
}
