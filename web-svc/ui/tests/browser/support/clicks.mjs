/** Counts the clicks that a task needs. */

/** Returns a function that tells the number of clicks since now. A reload of the page ends the count. */
export async function countClicks(page) {
  await page.evaluate(() => {
    window.clicks = 0;
    addEventListener('pointerdown', () => (window.clicks += 1), true);
  });
  return () => page.evaluate(() => window.clicks);
}
