/** Steps of somebody who uses only the keyboard. Each one ends with a check that they can see the focus. */

import { expect } from '@playwright/test';

const STOPS_MAX = 60;

export async function press(page, key) {
  await page.keyboard.press(key);
  await expectVisibleFocus(page, `after ${key}`);
}

/** Presses the key until the control has the focus. */
export async function tabTo(control, key = 'Tab') {
  await expect(control).toBeVisible();
  for (let stops = 0; stops < STOPS_MAX; stops++) {
    if (await control.evaluate((element) => element === document.activeElement)) return;
    await press(control.page(), key);
  }
  throw new Error(`${key} does not reach ${control}`);
}

export async function activate(control, key = 'Tab') {
  await tabTo(control, key);
  await press(control.page(), 'Enter');
}

export function expectVisibleFocus(page, when) {
  return expect.poll(() => page.evaluate(describeFocus), { message: `the focus ${when}`, intervals: [20, 50, 100] }).toBe('visible');
}

/** Asserts that screen readers get this message, which the page does not show. */
export function expectTold(page, text) {
  return expect(page.locator('.told', { hasText: text })).toHaveAttribute('aria-live', 'polite');
}

/** Runs in the page. */
function describeFocus() {
  const element = document.activeElement;
  if (element === document.body) return 'lost';
  const name = element.outerHTML.slice(0, 160);
  const [box] = element.getClientRects();
  if (!box || box.bottom <= 0 || box.top >= innerHeight) return `out of sight: ${name}`;
  // Large areas, such as the content of a new page, need not fit.
  if (box.height > innerHeight / 2 || element.tagName === 'MAIN') return 'visible';
  if (box.top < -1 || box.bottom > innerHeight + 1 || box.left < -1 || box.right > innerWidth + 1) return `cut off: ${name}`;
  const hits = [box.top + 2, box.top + box.height / 2, box.bottom - 2].map((y) => document.elementFromPoint(box.left + box.width / 2, y));
  const cover = hits.find((hit) => !element.contains(hit));
  return cover === undefined ? 'visible' : `${name} is behind ${cover?.outerHTML.slice(0, 160)}`;
}
