/** Saves the people who can watch a video or a collection shortly after each choice, and can undo the last change. */

import { audienceOf, isSameAudience, type AudienceChoice } from '../../api/library/audiences';
import type { Video } from '../../api/video';
import { Attempt } from '../../api/attempt.svelte';

/** With the arrow keys, people pass choices that they do not mean. */
const PAUSE_MS = 400;

export class AudienceChanges {
  /** The choice that the page shows. */
  current: AudienceChoice = $state.raw({ visibility: 'private', shared_with: { users: [], groups: [] } });
  /** The last saved change, as long as it can be undone. */
  done: { text: string; undo(): Promise<void> } | null = $state.raw(null);
  readonly attempt: Attempt = new Attempt();

  readonly #store: (choice: AudienceChoice) => Promise<void>;
  #saved: AudienceChoice;
  #latest: AudienceChoice | null = null;
  #isSending = false;
  #text = '';
  #timer: ReturnType<typeof setTimeout> | undefined;
  #saving: Promise<void> = Promise.resolve();

  constructor(shared: Pick<Video, 'visibility' | 'shared_with'>, store: (choice: AudienceChoice) => Promise<void>) {
    this.#store = store;
    this.#saved = audienceOf(shared);
    this.current = this.#saved;
  }

  /** Shows an audience that somebody else has saved, in place of any unsaved choice. */
  follow(shared: Pick<Video, 'visibility' | 'shared_with'>): void {
    this.#latest = audienceOf(shared);
    if (!this.#isSending) this.#takeLatest();
  }

  choose(next: AudienceChoice, text: string): void {
    this.current = next;
    this.#text = text;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.save(), PAUSE_MS);
  }

  /** Saves the last choice now. Call it before the page goes. */
  save(): Promise<void> {
    clearTimeout(this.#timer);
    // One after the other, so that the last choice wins.
    this.#saving = this.#saving.then(() => this.#saveNow());
    return this.#saving;
  }

  async #saveNow(): Promise<void> {
    const [before, next, text] = [this.#saved, this.current, this.#text];
    if (next === before) return;
    const isSaved = await this.attempt.run(() => this.#send(next));
    if (isSaved) this.done = { text, undo: () => this.#undo(before) };
    else if (this.current === next) this.current = before;
  }

  async #undo(before: AudienceChoice): Promise<void> {
    clearTimeout(this.#timer);
    await this.#send(before);
    this.current = before;
    this.done = null;
  }

  async #send(next: AudienceChoice): Promise<void> {
    this.#isSending = true;
    try {
      await this.#store(next);
      this.#saved = next;
    } catch (error) {
      this.#takeLatest();
      throw error;
    } finally {
      this.#latest = null;
      this.#isSending = false;
    }
  }

  #takeLatest(): void {
    if (!this.#latest || isSameAudience(this.#latest, this.#saved)) return;
    this.#saved = this.#latest;
    this.current = this.#latest;
    this.done = null;
  }
}
