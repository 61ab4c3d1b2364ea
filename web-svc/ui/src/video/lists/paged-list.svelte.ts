/** A list that is loaded page by page. Keep it with `navigation.keep`, so that the back button returns to the same place. */

import { isAborted } from '../../api/client';
import { explain, type Explanation } from '../../api/problem';
import { appendPage, type Page } from './video-pages';

export class PagedList<T> {
  items: T[] = $state.raw([]);
  nextCursor: string | null = $state(null);
  loading: boolean = $state(true);
  error: Explanation | null = $state.raw(null);

  readonly #loadPage: (cursor: string | undefined, signal: AbortSignal) => Promise<Page<T>>;
  readonly #idOf: (item: T) => string;
  #abort = new AbortController();

  constructor(loadPage: (cursor: string | undefined, signal: AbortSignal) => Promise<Page<T>>, idOf: (item: T) => string) {
    this.#loadPage = loadPage;
    this.#idOf = idOf;
  }

  get empty(): boolean {
    return !this.loading && !this.error && this.items.length === 0 && this.nextCursor === null;
  }

  /** Aborts requests that nobody waits for any more. */
  protected get signal(): AbortSignal {
    return this.#abort.signal;
  }

  /** Loads the list unless the back button has brought it back. Call the answer when the page goes. */
  open(): () => void {
    this.#abort = new AbortController();
    if (this.items.length === 0) void this.load();
    return () => this.close();
  }

  /** Loads the first or the next page. */
  async load(): Promise<void> {
    this.loading = true;
    this.error = null;
    const { signal } = this;
    try {
      const page = await this.#loadPage(this.nextCursor ?? undefined, signal);
      this.items = appendPage(this.items, page, this.#idOf);
      this.nextCursor = page.next_cursor;
    } catch (error) {
      if (isAborted(error)) return;
      this.error = explain(error);
    }
    this.loading = false;
  }

  /** Removes an entry. Call the answer to put it back. */
  remove(id: string): () => void {
    const index = this.items.findIndex((item) => this.#idOf(item) === id);
    if (index < 0) return () => {};
    const taken = this.items.slice(index, index + 1);
    this.items = this.items.toSpliced(index, 1);
    return () => {
      this.items = this.items.toSpliced(index, 0, ...taken);
    };
  }

  /** Changes an entry where it is. */
  change(id: string, edit: (item: T) => T): void {
    this.items = this.items.map((item) => (this.#idOf(item) === id ? edit(item) : item));
  }

  /** Stops all requests. */
  close(): void {
    this.#abort.abort();
    this.loading = false;
  }
}
