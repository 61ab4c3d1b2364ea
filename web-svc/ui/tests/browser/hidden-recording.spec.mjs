/** Browsers throttle the timers of a hidden tab, but a recording must not depend on them. */

import { button } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { changeTimes, elapsed, openPlainBrowser, preview, recordUntil, start } from './support/recording-steps.mjs';

/**
 * A throttled timer fires once per second, so no second would have more than two frames. The devices give 30. A busy machine drops many
 * of them and stalls at times, so only the best second counts.
 */
const FRAMES_MIN = 4;
const HIDDEN_S = 4;
const CROPS = { screen: 'iw/2:ih/2', camera: 'ih/5:ih/5:iw-ih*0.27:ih*0.73' };

const test = base.extend({
  // eslint-disable-next-line no-empty-pattern -- Playwright reads the needs of a fixture from this pattern
  plainBrowser: async ({}, use) => {
    const browser = await openPlainBrowser();
    await use(browser);
    await browser.close();
  },
});

test('screen and camera both keep moving while the tab is hidden', async ({ installation, plainBrowser: { page, context } }) => {
  await installation.startWeb('--transcode-slots', '0');
  const otherTab = await context.newPage();
  await page.bringToFront();
  await throttleHiddenTimers(page);
  await page.goto(`${installation.url}/record`);
  await preview(page, 'Both');
  const video = `${installation.url}/api/v1/videos/${await start(page)}`;
  await otherTab.bringToFront();
  await expect.poll(() => page.evaluate(() => document.hidden)).toBe(true);
  // The page's clock rounds down, and may be a moment behind.
  const from_s = (await elapsed(page)) + 2;
  await recordUntil(page, from_s + HIDDEN_S);
  // The tab stays hidden, so that no later frame can count.
  await button(page, 'Stop').dispatchEvent('click');
  await expect.poll(async () => (await (await fetch(video)).json()).state).not.toBe('uploading');

  for (const [name, crop] of Object.entries(CROPS)) {
    const times_s = (await changeTimes(`${video}/download`, crop)).filter((time_s) => time_s >= from_s);
    const counts = times_s.map((first_s) => times_s.filter((time_s) => time_s >= first_s && time_s < first_s + 1).length);
    expect(Math.max(0, ...counts), `the best second of the ${name}, which changes at [${times_s}]`).toBeGreaterThanOrEqual(FRAMES_MIN);
    expect(times_s.at(-1), `the last change of the ${name}`).toBeGreaterThan(from_s + HIDDEN_S / 2);
  }
});

/** Chromium spares a tab that captures, so the test applies the usual limit for hidden tabs itself. Workers keep their pace. */
function throttleHiddenTimers(page) {
  return page.addInitScript(() => {
    const period_ms = 1000;
    const { setInterval, setTimeout } = window;
    window.setTimeout = (action, delay_ms = 0) => setTimeout(action, document.hidden ? Math.max(delay_ms, period_ms) : delay_ms);
    window.setInterval = (action, delay_ms) => {
      let last_ms = 0;
      return setInterval(() => {
        if (document.hidden && performance.now() - last_ms < period_ms) return;
        last_ms = performance.now();
        action();
      }, delay_ms);
    };
  });
}
