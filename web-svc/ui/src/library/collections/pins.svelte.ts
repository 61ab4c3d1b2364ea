/** The collections that the person has pinned, as reactive state. */

import { listCollections, pinCollection, type Collection } from '../../api/library/collections';

class Pins {
  items: Collection[] = $state.raw([]);

  /** Without an answer, the old list stays. */
  async load(): Promise<void> {
    const page = await listCollections({ pinned: true }).catch(() => null);
    if (page) this.items = page.items;
  }

  async pin(id: string, isPinned: boolean): Promise<void> {
    await pinCollection(id, isPinned);
    await this.load();
  }

  /** Shows the current title and picture of a collection, if it is pinned. */
  replace(collection: Collection): void {
    this.items = this.items.map((pinned) => (pinned.id === collection.id ? collection : pinned));
  }
}

export const pins = new Pins();
