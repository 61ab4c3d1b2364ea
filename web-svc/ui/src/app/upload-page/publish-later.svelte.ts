/** The person's choice to prepare new videos before their audience gets them. */

import { session } from '../../api/session.svelte';
import { launch } from '../../utilities/routing/launch';
import { readChoice, saveChoice } from '../../utilities/storage';

/** Contains the person's id, because people share computers. */
const key = (): string => `publish-later ${session.user?.id ?? ''}`;

class PublishLater {
  /** It applies even if the browser stores nothing. */
  #chosen: boolean | undefined = $state();

  get isOn(): boolean {
    return !launch.token && (this.#chosen ?? readChoice(key()) !== null);
  }

  set isOn(isOn: boolean) {
    this.#chosen = isOn;
    saveChoice(key(), isOn ? 'on' : null);
  }
}

export const publishLater = new PublishLater();
