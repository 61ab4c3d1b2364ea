import { expect } from '@playwright/test';

/** Playwright's own touch screen cannot swipe. */
export async function openTouchScreen({ context, page }) {
  const devtools = await context.newCDPSession(page);
  await devtools.send('Emulation.setTouchEmulationEnabled', { enabled: true });
  const touch = (type, ...touchPoints) => devtools.send('Input.dispatchTouchEvent', { type, touchPoints });
  return {
    // If the end came late, this would be a long press.
    tap: (point) => Promise.all([touch('touchStart', point), touch('touchEnd')]),
    async swipeUp({ x, y }) {
      await touch('touchStart', { x, y });
      for (const up_px of [20, 40, 60]) await touch('touchMove', { x, y: y - up_px });
      await touch('touchEnd');
    },
  };
}

/** Turns the phone sideways, and asserts that the player of this page or frame fills it. */
export async function expectFilledWhenTurned(session, name, within = session.page) {
  const turned = { width: 800, height: 360 };
  await session.page.setViewportSize(turned);
  await within.evaluate(() => scrollTo(0, 0));
  await expect.poll(() => within.locator('media-controller').boundingBox()).toEqual({ x: 0, y: 0, ...turned });
  expect(await within.evaluate(() => document.documentElement.scrollWidth)).toBe(turned.width);
  await session.screenshot(`turned-${name}`);
}
