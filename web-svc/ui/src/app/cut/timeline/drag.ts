/** Follows a mouse, a pen or a finger from its press until its release. */

/** Calls `onMove` with the place of the pointer: 0 at the left edge of `area`, and 1 at its right edge. */
export function drag(press: PointerEvent, area: HTMLElement, onMove: (share: number, hasMoved: boolean) => void): void {
  if (press.button !== 0 || !press.isPrimary) return;
  const stop = new AbortController();
  const { signal } = stop;
  let hasMoved = false;
  const move = ({ clientX }: PointerEvent): void => {
    const { left, width } = area.getBoundingClientRect();
    // Few people click without moving at all.
    hasMoved ||= Math.abs(clientX - press.clientX) > 3;
    onMove((clientX - left) / width, hasMoved);
  };
  area.setPointerCapture(press.pointerId);
  area.addEventListener('pointermove', move, { signal });
  area.addEventListener('lostpointercapture', ({ target }) => target === area && stop.abort(), { signal });
  move(press);
}
