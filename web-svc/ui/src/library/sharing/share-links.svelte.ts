/** The guest links of one video or collection as reactive state. */

import type { LinkRequests, NewShareLink, ShareLink } from '../../api/library/share-urls';

export class ShareLinks {
  items: ShareLink[] = $state.raw([]);
  /** Links that have just ended. They stay in the list as long as this can be undone. */
  ended: string[] = $state.raw([]);

  readonly #requests: LinkRequests;
  readonly #onChange: () => void;

  /** `refresh` loads the audience after a link has changed it. Its failure does not undo that change. */
  constructor(requests: LinkRequests, refresh: () => Promise<void>) {
    this.#onChange = () => void refresh().catch(() => undefined);
    this.#requests = requests;
  }

  async load(): Promise<void> {
    this.items = (await this.#requests.list()).items;
    this.ended = [];
  }

  async add(link: NewShareLink): Promise<ShareLink> {
    const added = await this.#requests.add(link);
    this.items = [added, ...this.items];
    this.#onChange();
    return added;
  }

  async end(id: string): Promise<void> {
    await this.#requests.end(id);
    this.ended = [...this.ended, id];
    this.#onChange();
  }

  async restore(id: string): Promise<void> {
    const restored = await this.#requests.restore(id);
    this.items = this.items.map((link) => (link.id === id ? restored : link));
    this.ended = this.ended.filter((other) => other !== id);
    this.#onChange();
  }

  /** Drops a link that ended, when it is too late to undo that. */
  forget(id: string): void {
    if (!this.ended.includes(id)) return;
    this.items = this.items.filter((link) => link.id !== id);
    this.ended = this.ended.filter((other) => other !== id);
  }
}
