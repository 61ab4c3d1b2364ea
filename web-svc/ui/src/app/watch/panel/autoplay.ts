/** The choice to go on with the next video. It is on in collections and off elsewhere, until somebody changes it. */

import { readChoice, saveChoice } from '../../../utilities/storage';

const OUTSIDE = 'autoplay';
const INSIDE = 'collection-autoplay';

export function readAutoplay(inCollection: boolean): boolean {
  return inCollection ? readChoice(INSIDE) !== 'off' : readChoice(OUTSIDE) === 'on';
}

export function saveAutoplay(inCollection: boolean, isOn: boolean): void {
  saveChoice(inCollection ? INSIDE : OUTSIDE, isOn ? 'on' : 'off');
}
