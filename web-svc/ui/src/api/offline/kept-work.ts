/** Work that the server does not have yet. The browser keeps it apart for each person, because people share computers. */

import { choiceKeys, readChoice, saveChoice } from '../../utilities/storage';
import { session } from '../session.svelte';

const PREFIX = 'kept:';
const AGE_MAX_MS = 30 * 24 * 3_600_000;

interface Entry {
  at_ms: number;
  value: unknown;
}

/** Entries that the browser has refused to store. They last until the page is closed. */
const inMemory = new Map<string, string>();

/** The first account that has worked in this document. The work stays theirs if their session ends. */
let owner: string | undefined;

/** True after signing out. Players and forms would otherwise store their work again while the page closes. */
let isDiscarded = false;

/** Returns false if the person who has worked in this document is signed out, or if somebody else is signed in. */
export function isOwnerSignedIn(): boolean {
  const account = session.hasAccount ? session.user?.id : undefined;
  owner ??= account;
  return owner === account;
}

/** Null removes the entry. Returns false if the entry would not survive a reload. */
export function keep(key: string, value: unknown): boolean {
  if (isDiscarded || (!isOwnerSignedIn() && session.hasAccount)) return false;
  const text = value === null ? null : JSON.stringify({ at_ms: Date.now(), value } satisfies Entry);
  const isStored = saveChoice(ownKey(key), text);
  if (isStored || text === null) inMemory.delete(ownKey(key));
  else inMemory.set(ownKey(key), text);
  return isStored;
}

export function readKept<T>(key: string): T | null {
  return isOwnerSignedIn() ? ((readEntry(ownKey(key))?.value ?? null) as T | null) : null;
}

/** The person's keys that begin with `start`, sorted. */
export function keptKeys(start: string): string[] {
  if (!isOwnerSignedIn()) return [];
  const all = new Set([...choiceKeys(PREFIX), ...inMemory.keys()]);
  const own = [...all].filter((key) => key.startsWith(ownKey(start)));
  return own.map((key) => key.slice(ownKey('').length)).sort();
}

/** Returns a key that no other tab uses. Such keys sort by their age. */
export function newKey(start: string): string {
  return `${start}${Date.now()}-${Math.random().toString(36).slice(2)}`;
}

/** Deletes the work of a person who has signed out. This document keeps nothing from then on. */
export function discardWork(person: string): void {
  isDiscarded = true;
  inMemory.clear();
  for (const key of choiceKeys(`${PREFIX}${person}:`)) saveChoice(key, null);
}

/** Also covers people who never return to this browser. */
export function removeExpiredWork(): void {
  for (const key of choiceKeys(PREFIX)) if (!readEntry(key)) saveChoice(key, null);
}

function ownKey(key: string): string {
  return `${PREFIX}${owner ?? ''}:${key}`;
}

function readEntry(fullKey: string): Entry | null {
  try {
    const entry = JSON.parse(inMemory.get(fullKey) ?? readChoice(fullKey) ?? '') as Entry;
    return Date.now() - entry.at_ms < AGE_MAX_MS ? entry : null;
  } catch {
    return null;
  }
}
