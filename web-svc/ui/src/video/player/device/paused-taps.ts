/** Media Chrome always shows the controls of a paused video. On a phone they cover a slide, so a tap hides them. */

import { isOnPicture } from '../controls/double-tap';

/** Gives the controller the attribute `data-bare` while its controls are hidden. Returns a function that stops this. */
export function hideControlsOnTap(controller: HTMLElement, media: HTMLVideoElement): () => void {
  const stop = new AbortController();
  const options = { signal: stop.signal };
  const show = (): void => controller.removeAttribute('data-bare');
  let isTouch = false;

  function toggle(event: MouseEvent): void {
    if (isTouch && media.paused && isOnPicture(event)) controller.toggleAttribute('data-bare');
  }

  // Safari's clicks do not tell a finger from a mouse.
  controller.addEventListener('pointerdown', (event) => (isTouch = event.pointerType === 'touch'), options);
  // After an earlier event, the click of the same tap would press a button that has just returned.
  controller.addEventListener('click', toggle, options);
  controller.addEventListener('pointermove', (event) => event.pointerType !== 'touch' && show(), options);
  controller.addEventListener('focusin', (event) => !isOnPicture(event) && show(), options);
  window.addEventListener('keydown', show, options);
  media.addEventListener('play', show, options);
  return () => stop.abort();
}
