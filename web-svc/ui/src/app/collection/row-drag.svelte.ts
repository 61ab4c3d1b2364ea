/** Follows a mouse or a finger that drags one of several rows of equal height. The rows keep their order until the drop. */

/** The page scrolls while the pointer is this close to the top or the bottom of the window, where bars may be. */
const EDGE_PX = 96;
const SCROLL_PX_PER_FRAME = 12;

export class RowDrag {
  #drag: { from: number; to: number; offset_px: number; row_px: number } | null = $state.raw(null);
  #stop: (() => void) | null = null;

  /** The index of the row that is being dragged. */
  get from(): number | null {
    return this.#drag?.from ?? null;
  }

  /** The distance by which a row is shown below its place. */
  shift_px(index: number): number {
    if (!this.#drag) return 0;
    const { from, to, offset_px, row_px } = this.#drag;
    if (index === from) return offset_px;
    if (index > from && index <= to) return -row_px;
    return index < from && index >= to ? row_px : 0;
  }

  /** Call this when somebody presses the handle of a row. Escape cancels the drag. */
  start(press: PointerEvent, row: HTMLElement, from: number, count: number, onDrop: (to: number) => void): void {
    if (press.button !== 0 || this.#stop) return;
    const row_px = row.getBoundingClientRect().height;
    const start_px = press.clientY + scrollY;
    let pointer_px = press.clientY;
    let frame = 0;
    const listeners = new AbortController();
    const { signal } = listeners;

    const follow = (): number => {
      const offset_px = Math.min(Math.max(pointer_px + scrollY - start_px, -from * row_px), (count - 1 - from) * row_px);
      const to = from + Math.round(offset_px / row_px);
      this.#drag = { from, to, offset_px, row_px };
      return to;
    };
    const scroll = (): void => {
      // A press near an edge scrolls only after the pointer has moved towards it.
      if (pointer_px < Math.min(EDGE_PX, press.clientY)) scrollBy(0, -SCROLL_PX_PER_FRAME);
      if (pointer_px > Math.max(innerHeight - EDGE_PX, press.clientY)) scrollBy(0, SCROLL_PX_PER_FRAME);
      follow();
      frame = requestAnimationFrame(scroll);
    };
    const onPointer = (event: PointerEvent): void => {
      if (event.pointerId !== press.pointerId) return;
      pointer_px = event.clientY;
      const to = follow();
      if (event.type !== 'pointermove') this.cancel();
      if (event.type === 'pointerup') onDrop(to);
    };

    this.#stop = () => {
      listeners.abort();
      cancelAnimationFrame(frame);
    };
    for (const type of ['pointermove', 'pointerup', 'pointercancel'] as const) addEventListener(type, onPointer, { signal });
    addEventListener('keydown', ({ key }) => key === 'Escape' && this.cancel(), { signal });
    scroll();
  }

  cancel(): void {
    this.#stop?.();
    this.#stop = null;
    this.#drag = null;
  }
}
