/** The selected rows of a table. Rows that leave the table do not count as selected. */

import { SvelteSet } from 'svelte/reactivity';

export class Selection<Row extends { id: string }> {
  readonly #ids = new SvelteSet<string>();
  readonly #rows: () => Row[];
  /** The row at which a range begins. */
  #anchor: string | undefined;

  constructor(rows: () => Row[]) {
    this.#rows = rows;
  }

  /** In the order of the table. */
  get rows(): Row[] {
    return this.#rows().filter((row) => this.has(row));
  }

  has({ id }: Row): boolean {
    return this.#ids.has(id);
  }

  /** With `isRange`, all rows since the last toggled one get the same state. */
  toggle(row: Row, isRange = false): void {
    const ids = this.#rows().map(({ id }) => id);
    const end = ids.indexOf(row.id);
    const start = isRange && this.#anchor && ids.includes(this.#anchor) ? ids.indexOf(this.#anchor) : end;
    const wasSelected = this.has(row);
    for (const id of ids.slice(Math.min(start, end), Math.max(start, end) + 1)) {
      if (wasSelected) this.#ids.delete(id);
      else this.#ids.add(id);
    }
    this.#anchor = row.id;
  }

  selectFirst(count: number): void {
    this.clear();
    for (const { id } of this.#rows().slice(0, count)) this.#ids.add(id);
  }

  clear(): void {
    this.#ids.clear();
    this.#anchor = undefined;
  }
}
