/**
 * The page's copy of each video and collection. Every answer of the server updates it, and the views follow it. A change names the
 * version of this copy, so the server refuses one that was meant for another state.
 */

import { statusOf } from './problem';
import type { components } from './schema';

type Schemas = components['schemas'];

export class KnownRecords<T extends { id: string; etag?: string | null }> {
  readonly #copies = new Map<string, { record: T; at_ms: number }>();
  readonly #listeners = new Set<(record: T) => void>();
  readonly #changes = new Map<string, Promise<unknown>>();

  get(id: string): T | undefined {
    return this.#copies.get(id)?.record;
  }

  /** Calls `listener` with each changed record, until the returned function is called. */
  follow(listener: (record: T) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Takes an answer, unless its request began before that of the copy. */
  learn(record: T, at_ms: number): void {
    const copy = this.#copies.get(record.id);
    if (copy && copy.at_ms > at_ms) return;
    if (copy && copy.record.etag !== record.etag) this.announce(record, at_ms);
    else this.#copies.set(record.id, { record, at_ms });
  }

  /** Takes the result of a change. The views get it even if its tag is the same. */
  announce(record: T, at_ms: number = performance.now()): void {
    this.#copies.set(record.id, { record, at_ms });
    for (const listener of this.#listeners) listener(record);
  }

  /** Sends a change after the earlier ones of these records. If it is outdated, `reload` lets the views show the present state. */
  change<R>(ids: string[], send: () => Promise<R>, reload: (id: string) => Promise<unknown>): Promise<R> {
    const sent = Promise.allSettled(ids.map((id) => this.#changes.get(id)))
      .then(send)
      .catch(async (error: unknown) => {
        if (statusOf(error) === 412) for (const id of ids) await reload(id).catch(() => undefined);
        throw error;
      });
    for (const id of ids) this.#changes.set(id, sent);
    return sent;
  }
}

export const knownVideos = new KnownRecords<Schemas['Video']>();
export const knownCollections = new KnownRecords<Schemas['Collection']>();

/** Finds the videos and collections in an answer. Its request began at `at_ms`. */
export function learnFrom(answer: unknown, at_ms: number): void {
  if (typeof answer !== 'object' || answer === null) return;
  if (!('etag' in answer)) for (const part of Object.values(answer)) learnFrom(part, at_ms);
  else if ('playable' in answer) knownVideos.learn(answer as Schemas['Video'], at_ms);
  else if ('video_count' in answer) knownCollections.learn(answer as Schemas['Collection'], at_ms);
}

/** Calls `listener` when somebody returns to this tab, until the returned function is called. */
export function whenTabReturns(listener: () => void): () => void {
  const onChange = (): void => void (document.hidden || listener());
  document.addEventListener('visibilitychange', onChange);
  return () => document.removeEventListener('visibilitychange', onChange);
}
