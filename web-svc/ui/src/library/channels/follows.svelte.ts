/** The channels that the person follows, as reactive state. */

import { followChannel, listChannels, type Channel } from '../../api/library/channels';
import { listAll } from '../../api/library/collections';

class Follows {
  items: Channel[] = $state.raw([]);

  /** Without an answer, the old list stays. */
  async load(): Promise<void> {
    this.items = await listAll((cursor) => listChannels({ followed: true, cursor, limit: 100 })).catch(() => this.items);
  }

  has(handle: string): boolean {
    return this.items.some((channel) => channel.handle === handle);
  }

  async set(handle: string, follows: boolean): Promise<void> {
    await followChannel(handle, follows);
    await this.load();
  }
}

export const follows = new Follows();
