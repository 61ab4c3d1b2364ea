/** Links to a time of the video that plays on the same page. */

import type { PlayerState } from '../../../video/player/player-state.svelte';

/** Jumps without a new entry in the browser's history. With a modifier, the link opens as usual. */
export function jumpTo(event: MouseEvent, player: PlayerState, time_s: number, end_s?: number): void {
  if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  player.playFrom(time_s, end_s);
}
