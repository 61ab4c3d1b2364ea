/** Sets how the player chooses its quality, and how much it loads ahead. */

import type shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';

export function configureAdaptation(player: shaka.Player): void {
  player.configure('streaming', { bufferingGoal: 30, bufferBehind: 60 });
  // On slow machines, shaka would block a quality for 30 s. It then is not in the menu, and seeking could stop the video for good.
  player.configure('abr.droppedFrames', false);
}
