/** The loaded pages of the list of people. The server filters and sorts them. */

import type { User } from '../../api/accounts/accounts';
import { getPeople, PAGE_PEOPLE_MAX, type PeopleFilter } from '../../api/accounts/people';

/** Large schools have thousands of people, and nobody reads them all. */
const STEP = 100;

export class PeopleList {
  /** Null until the first answer. */
  people: User[] | null = $state.raw(null);
  /** The filter of `people`. */
  filter: PeopleFilter = $state.raw({ text: '' });
  #cursor: string | undefined = $state();
  #wanted: PeopleFilter = { text: '' };
  #wantedCount = STEP;
  /** Counts requests and changes, so that a late answer changes nothing. */
  #version = 0;

  get hasMore(): boolean {
    return this.#cursor !== undefined;
  }

  get isFiltered(): boolean {
    return this.filter.text !== '' || this.filter.group !== undefined;
  }

  /** Shows the first page for a filter. */
  find(filter: PeopleFilter): Promise<void> {
    this.#wanted = filter;
    this.#wantedCount = STEP;
    return this.reload();
  }

  /** Loads the same number of people again. */
  reload(): Promise<void> {
    return this.#load([], undefined);
  }

  extend(count = STEP): Promise<void> {
    if (this.filter !== this.#wanted || !this.people) return Promise.resolve();
    this.#wantedCount = this.people.length + count;
    return this.hasMore ? this.#load(this.people, this.#cursor) : Promise.resolve();
  }

  /** Shows changed people at once. Call `reload` afterwards, because this drops the answers that are on their way. */
  replace(changed: User[]): void {
    this.#version += 1;
    this.people &&= this.people.map((person) => changed.find(({ id }) => id === person.id) ?? person);
  }

  async #load(people: User[], cursor: string | undefined): Promise<void> {
    const version = ++this.#version;
    const filter = this.#wanted;
    do {
      const page = await getPeople(filter, Math.min(this.#wantedCount - people.length, PAGE_PEOPLE_MAX), cursor);
      if (version !== this.#version) return;
      // A person whose name has changed between two pages can be on both.
      people = [...people.filter((person) => !page.items.some(({ id }) => id === person.id)), ...page.items];
      cursor = page.next_cursor ?? undefined;
    } while (cursor !== undefined && people.length < this.#wantedCount);
    this.people = people;
    this.filter = filter;
    this.#cursor = cursor;
  }
}
