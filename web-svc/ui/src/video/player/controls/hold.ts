/** Holding the picture with a finger or the mouse plays it at double speed. */

import { isOnPicture } from './double-tap';

export const HELD_RATE = 2;
const HOLD_MS = 500;

/** Reports the beginning and the end of each hold, until the returned function is called. */
export function speedUpWhileHeld(stage: HTMLElement, media: HTMLVideoElement, onChange: (isHeld: boolean) => void): () => void {
  const stop = new AbortController();
  const options = { signal: stop.signal, capture: true };
  let timer: ReturnType<typeof setTimeout> | undefined;
  /** Null outside of a hold. */
  let formerRate: number | null = null;
  let isPressed = false;
  let wasHeld = false;

  function press(event: PointerEvent): void {
    wasHeld = false;
    if (event.button !== 0 || !event.isPrimary || !isOnPicture(event) || media.paused) return;
    isPressed = true;
    timer = setTimeout(hold, HOLD_MS);
  }

  function hold(): void {
    // The rate is 0 while the player waits for data.
    formerRate = media.playbackRate || media.defaultPlaybackRate;
    media.playbackRate = HELD_RATE;
    wasHeld = true;
    onChange(true);
  }

  function release(): void {
    clearTimeout(timer);
    isPressed = false;
    if (formerRate === null) return;
    media.playbackRate = formerRate;
    formerRate = null;
    onChange(false);
  }

  stage.addEventListener('pointerdown', press, options);
  for (const name of ['pointerup', 'pointercancel']) addEventListener(name, release, options);
  // The click at the end of a hold would pause the video, and phones would show their menu.
  stage.addEventListener('click', (event) => wasHeld && isOnPicture(event) && event.stopPropagation(), options);
  stage.addEventListener('contextmenu', (event) => isPressed && event.preventDefault(), options);
  return () => {
    release();
    stop.abort();
  };
}
