/** The one switch for all shortcuts that consist of a single character. People who dictate would trigger them by accident. */

import { readChoice, saveChoice } from '../storage';

const KEY = 'single-keys';

type Press = Pick<KeyboardEvent, 'key' | 'ctrlKey' | 'metaKey' | 'altKey'>;

class SingleKeys {
  areOn: boolean = $state(readChoice(KEY) !== 'off');

  choose(areOn: boolean): void {
    this.areOn = areOn;
    saveChoice(KEY, areOn ? null : 'off');
  }

  /** Returns true if this key may act as a shortcut. */
  allow({ key, ctrlKey, metaKey, altKey }: Press): boolean {
    // Browsers report AltGr, which types characters, as Ctrl with Alt.
    const isCommand = metaKey || (ctrlKey && !altKey);
    return this.areOn || isCommand || key.length > 1;
  }
}

export const singleKeys = new SingleKeys();
