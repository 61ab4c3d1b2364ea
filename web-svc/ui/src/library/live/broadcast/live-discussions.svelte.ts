/** All discussions of a broadcast as one list. Each class has its own discussion, and the sender must not miss any. */

import { choiceOf, type Comment, type Discussion } from '../../../api/library/comments';
import type { Explanation } from '../../../api/problem';
import { OpenDiscussion } from '../../comments/open-discussion.svelte';

export class LiveDiscussions {
  /** The discussion that the server chooses. Its answer names the others. */
  readonly #first: OpenDiscussion;
  #others: Record<string, OpenDiscussion> = $state.raw({});
  /** The ids of the comments so far. Null before the first answer. */
  #known: string[] | null = null;

  constructor(video: string) {
    this.#first = new OpenDiscussion(video);
  }

  get error(): Explanation | null {
    return this.#first.error;
  }

  get areOff(): boolean {
    return this.#first.page !== null && this.#enabled.length === 0;
  }

  /** The newest first. */
  get threads(): { thread: Comment; open: OpenDiscussion }[] {
    const all = this.#all.flatMap((open) => open.threads.map((thread) => ({ thread, open })));
    return all.sort((a, b) => Date.parse(b.thread.created_at) - Date.parse(a.thread.created_at));
  }

  get hasOlder(): boolean {
    return this.#all.some((open) => open.page?.next_cursor);
  }

  /** Returns the comments and replies that other people have written since the last call. */
  async refresh(): Promise<Comment[]> {
    await this.#first.refresh();
    const current = this.#first.page?.discussion;
    if (!current) return [];
    const others = this.#enabled.filter((discussion) => keyOf(discussion) !== keyOf(current));
    const opened = await Promise.all(others.map(async (discussion) => [keyOf(discussion), await this.#load(discussion)] as const));
    this.#others = Object.fromEntries(opened);
    return this.#takeNew();
  }

  async showOlder(): Promise<void> {
    await Promise.all(this.#all.map((open) => open.showMore()));
    this.#takeNew();
  }

  get #all(): OpenDiscussion[] {
    return [this.#first, ...Object.values(this.#others)];
  }

  get #enabled(): Discussion[] {
    const { page } = this.#first;
    return page ? page.discussions.filter(({ enabled }) => enabled) : [];
  }

  async #load(discussion: Discussion): Promise<OpenDiscussion> {
    const known = this.#others[keyOf(discussion)];
    const open = known ?? new OpenDiscussion(this.#first.video);
    await (known ? open.refresh() : open.choose(choiceOf(discussion)));
    return open;
  }

  #takeNew(): Comment[] {
    const known = this.#known;
    const comments = this.threads.flatMap(({ thread }) => [thread, ...thread.replies]);
    const fresh = comments.filter(({ id }) => !known?.includes(id));
    this.#known = [...(known ?? []), ...fresh.map(({ id }) => id)];
    return known ? fresh.filter(({ is_own }) => !is_own) : [];
  }
}

function keyOf({ own, collection }: Discussion): string {
  return own ? 'own' : (collection ?? 'home');
}
