/** The width of the sidebar: wide, or a rail with small labels. */

import { navigation } from '../../utilities/routing/navigation.svelte';
import { readChoice, saveChoice } from '../../utilities/storage';

const KEY = 'sidebar';

class Sidebar {
  #isFolded: boolean = $state(readChoice(KEY) === 'rail');
  /** The video whose page somebody has widened the sidebar for. */
  #widenedFor: string | null = $state(null);

  get isRail(): boolean {
    const { route } = navigation;
    // The page of a video needs the space, so it always opens with the rail.
    return route.page === 'watch' ? this.#widenedFor !== route.id : this.#isFolded;
  }

  toggle(): void {
    const { route } = navigation;
    if (route.page === 'watch') {
      this.#widenedFor = this.isRail ? route.id : null;
    } else {
      this.#isFolded = !this.#isFolded;
      saveChoice(KEY, this.#isFolded ? 'rail' : null);
    }
  }
}

export const sidebar = new Sidebar();
