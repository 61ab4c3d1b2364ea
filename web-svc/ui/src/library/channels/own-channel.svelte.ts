/** The channel of the person who is signed in, as reactive state. */

import { getChannelOf, type Channel } from '../../api/library/channels';
import { statusOf } from '../../api/problem';
import { session } from '../../api/session.svelte';
import type { Video, VideoPatch } from '../../api/video';
import { site } from '../../components/branding/site.svelte';

class OwnChannel {
  /** Undefined until the server has answered. */
  current: Channel | null | undefined = $state.raw();

  /** Returns true if the person can put their work into a channel now. */
  get isOpen(): boolean {
    return Boolean(this.current) && site.current.allow_channels;
  }

  async load(): Promise<void> {
    if (!session.hasAccount || !session.user) return;
    try {
      this.current = await getChannelOf(session.user.id);
    } catch (error) {
      if (statusOf(error) !== 404) throw error;
      this.current = null;
    }
  }

  /** For pages that are useful without the channel. */
  loadQuietly(): void {
    if (this.current === undefined && site.current.allow_channels) this.load().catch(() => undefined);
  }
}

export const ownChannel = new OwnChannel();

/** The change that puts a video into the person's channel. One from the time before accounts gets them as its owner, too. */
export function intoChannel({ owner }: Video): VideoPatch {
  return owner ? { in_channel: true } : { in_channel: true, owner: session.user?.name };
}
