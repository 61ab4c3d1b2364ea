/** The recent searches in this browser. Each person has a separate list, because people share computers. */

import { session } from '../../api/session.svelte';
import { readChoice, saveChoice } from '../../utilities/storage';

const SEARCHES_MAX = 5;

export function recentSearches(): string[] {
  return (readChoice(key()) ?? '').split('\n').filter(Boolean);
}

export function rememberSearch(q: string): void {
  const others = recentSearches().filter((other) => other.toLowerCase() !== q.toLowerCase());
  saveChoice(key(), [q.replace(/\n/g, ' '), ...others].slice(0, SEARCHES_MAX).join('\n'));
}

export function forgetSearches(): void {
  saveChoice(key(), null);
}

function key(): string {
  return `searches ${session.user?.id ?? ''}`;
}
