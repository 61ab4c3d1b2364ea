/** Translates between the player and the Media Session API, which serves lock screens, earphones and media keys. */

import { JUMP_S, type PlayerAction } from '../controls/shortcuts';
import type { PlayerState } from '../player-state.svelte';

export type Handlers = Partial<Record<MediaSessionAction, MediaSessionActionHandler>>;

type State = Pick<PlayerState, 'isPlaying' | 'time_s' | 'rate'>;

export function handlersOf(player: State, video: { isLive: boolean; hasChapters: boolean }, act: (action: PlayerAction) => void): Handlers {
  const jump = (seconds: number): void => act({ do: 'seek-by', seconds });
  // Most earphones have no other buttons for seeking.
  const skip = (step: 1 | -1): void => (video.hasChapters ? act({ do: 'go-to-chapter', step }) : jump(step * JUMP_S));
  const playing: Handlers = {
    play: () => !player.isPlaying && act({ do: 'toggle-play' }),
    pause: () => player.isPlaying && act({ do: 'toggle-play' }),
  };
  if (video.isLive) return playing;
  return {
    ...playing,
    seekbackward: ({ seekOffset }) => jump(-(seekOffset || JUMP_S)),
    seekforward: ({ seekOffset }) => jump(seekOffset || JUMP_S),
    // As soon as a page has any handler, the timeline of an iPhone's lock screen needs this one.
    seekto: ({ seekTime }) => seekTime !== undefined && act({ do: 'seek-to-time', time_s: seekTime }),
    previoustrack: () => skip(-1),
    nexttrack: () => skip(1),
  };
}

/** Returns a function that removes the handlers. */
export function register(session: Pick<MediaSession, 'setActionHandler'>, handlers: Handlers): () => void {
  const accepted: MediaSessionAction[] = [];
  for (const action of Object.keys(handlers) as MediaSessionAction[]) {
    try {
      session.setActionHandler(action, handlers[action] ?? null);
      accepted.push(action);
    } catch {
      // Browsers throw for an action that they do not know.
    }
  }
  return () => accepted.forEach((action) => session.setActionHandler(action, null));
}

/** Browsers throw for an unknown length, and for a position after the end. The sound often lasts a little longer than the video. */
export function positionOf({ time_s, rate }: State, total_s: number): MediaPositionState | undefined {
  if (!Number.isFinite(total_s) || total_s <= 0) return undefined;
  return { duration: total_s, position: Math.min(Math.max(time_s, 0), total_s), playbackRate: rate };
}
