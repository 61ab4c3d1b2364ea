/** Scrolls an element into sight. Browsers ignore the bars that stay in place, such as the top bar, the player and a toast. */

/** Leaves room for the ring of the focus. */
const GAP_PX = 8;
/** Bars can follow each other, such as the player and the tabs below it. */
const BARS_MAX = 3;

export function reveal(element: HTMLElement): void {
  element.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  // If the element is higher than the free room, its beginning counts, so that edge comes last.
  for (const edge of ['bottom', 'top'] as const) {
    for (let count = 0; count < BARS_MAX; count++) {
      const bar = barOver(element, edge);
      if (!bar) break;
      scrollClear(element, bar);
    }
  }
}

function barOver(element: HTMLElement, edge: 'top' | 'bottom'): Element | null {
  const { left, width, top, bottom } = element.getBoundingClientRect();
  const y_px = edge === 'top' ? Math.max(top, 0) + 1 : Math.min(bottom, innerHeight) - 1;
  // A toast floats above the edge, so it can cover only the middle.
  for (const point_px of [y_px, (top + bottom) / 2]) {
    let cover = document.elementFromPoint(left + width / 2, point_px);
    for (; cover && !cover.contains(element); cover = cover.parentElement) {
      if (['sticky', 'fixed'].includes(getComputedStyle(cover).position)) return cover;
    }
  }
  return null;
}

function scrollClear(element: HTMLElement, bar: Element): void {
  const own = element.getBoundingClientRect();
  const other = bar.getBoundingClientRect();
  const isAtTop = other.top < innerHeight - other.bottom;
  const distance_px = isAtTop ? own.top - other.bottom - GAP_PX : own.bottom - other.top + GAP_PX;
  (bar.closest('.dialog-body') ?? window).scrollBy(0, distance_px);
}
