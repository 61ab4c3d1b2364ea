/** The discussion under a player. Every change loads it again, so the server alone decides what it shows. */

import { choiceOf, listComments, type Comment, type CommentPage, type DiscussionChoice } from '../../api/library/comments';
import { explain, RequestFailed, type Explanation } from '../../api/problem';
import { session } from '../../api/session.svelte';

const THREADS_PER_STEP = 20;
const THREADS_PER_REQUEST = 100;

export class OpenDiscussion {
  /** All threads that were asked for. Null before the first answer, and if the person has no discussion of this video. */
  page: CommentPage | null = $state.raw(null);
  error: Explanation | null = $state.raw(null);
  /** The thread whose reply field is open. */
  replyingTo: string | null = $state(null);

  readonly video: string;
  #choice: DiscussionChoice;
  /** A comment whose thread stays in sight, even if it is on a later page. */
  #kept: string | undefined;
  #wasListed = false;
  #wanted = THREADS_PER_STEP;
  #requests = 0;

  constructor(video: string, collection?: string) {
    this.video = video;
    this.#choice = { collection };
  }

  get choice(): DiscussionChoice {
    return this.#choice;
  }

  get threads(): Comment[] {
    const { items = [], linked } = this.page ?? {};
    if (!linked || items.some(({ id }) => id === linked.id)) return items;
    // A thread that newer ones have pushed off the page keeps its place, or its reply field would lose the focus.
    return this.#wasListed ? [...items, linked] : [linked, ...items];
  }

  get mayWrite(): boolean {
    return this.page !== null && !session.signedOut && (!this.page.closed || this.page.discussion.can_manage);
  }

  async refresh(): Promise<void> {
    const request = ++this.#requests;
    try {
      const page = await this.#load();
      if (request !== this.#requests) return;
      this.#wasListed ||= page.items.some(({ id }) => id === page.linked?.id);
      [this.page, this.#choice, this.error] = [page, choiceOf(page.discussion), null];
    } catch (error) {
      if (request !== this.#requests) return;
      const isGone = error instanceof RequestFailed && [400, 401, 404].includes(error.problem.status);
      // The address can name a collection without a discussion, such as the saved videos. Later, a draft must not change its audience.
      if (isGone && !this.page && this.#choice.collection) return this.choose({});
      if (isGone) this.page = null;
      else if (!this.page) this.error = explain(error);
    }
  }

  choose(choice: DiscussionChoice): Promise<void> {
    [this.#choice, this.#kept, this.#wanted, this.replyingTo] = [choice, undefined, THREADS_PER_STEP, null];
    return this.refresh();
  }

  showMore(): Promise<void> {
    this.#wanted += THREADS_PER_STEP;
    return this.refresh();
  }

  /** Opens the discussion of a comment, and returns its thread. */
  async reveal(comment: string): Promise<Comment | undefined> {
    [this.#kept, this.#wasListed] = [comment, false];
    await this.refresh();
    return this.page?.linked ?? undefined;
  }

  replyTo(thread: string): void {
    this.#kept = this.replyingTo = thread;
    this.#wasListed ||= thread !== this.page?.linked?.id;
  }

  async #load(): Promise<CommentPage> {
    const [choice, wanted] = [this.#choice, this.#wanted];
    const page = await listComments(this.video, { ...choice, comment: this.#kept, limit: Math.min(wanted, THREADS_PER_REQUEST) });
    while (page.next_cursor && page.items.length < wanted) {
      const limit = Math.min(wanted - page.items.length, THREADS_PER_REQUEST);
      const next = await listComments(this.video, { ...choiceOf(page.discussion), cursor: page.next_cursor, limit });
      // A thread can lose its pin between two requests.
      page.items.push(...next.items.filter((thread) => !page.items.some(({ id }) => id === thread.id)));
      page.next_cursor = next.next_cursor;
    }
    return page;
  }
}
