/** Browsers throttle the timers of a hidden tab, but a recording must not depend on them. */

import { controlTimes, recordControl } from './support/control-recording.mjs';
import { button } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { changeTimes, elapsed, openPlainBrowser, preview, recordUntil, start } from './support/recording-steps.mjs';

/** The devices give 30 frames per second, so this means 10 on an idle machine. A busy one also drops frames of the control. */
const SHARE_OF_CONTROL_MIN = 1 / 3;
/** Each part counts alone, so that a good beginning cannot hide a frozen end. */
const PARTS = 2;
const PART_S = 3;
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
  await recordControl(page);
  await page.goto(`${installation.url}/record`);
  await preview(page, 'Both');
  const video = `${installation.url}/api/v1/videos/${await start(page)}`;
  await otherTab.bringToFront();
  await expect.poll(() => page.evaluate(() => document.hidden)).toBe(true);
  // The page's clock rounds down, and may be a moment behind.
  const from_s = (await elapsed(page)) + 2;
  await recordUntil(page, from_s + PARTS * PART_S);
  // The tab stays hidden, so that no later frame can count.
  await button(page, 'Stop').dispatchEvent('click');
  await expect.poll(async () => (await (await fetch(video)).json()).state).not.toBe('uploading');

  const control_s = await controlTimes(page, installation.dir);
  for (const [name, crop] of Object.entries(CROPS)) {
    const times_s = await changeTimes(`${video}/download`, crop);
    for (let part = 0; part < PARTS; part += 1) {
      const isInPart = (time_s) => Math.floor((time_s - from_s) / PART_S) === part;
      const frames = times_s.filter(isInPart).length;
      const control = control_s.filter(isInPart).length;
      const message = `frames of the ${name} in part ${part}, where the control has ${control}`;
      expect(frames, message).toBeGreaterThanOrEqual(control * SHARE_OF_CONTROL_MIN);
      // A throttled timer fires once per second, however poor the control is.
      expect(frames, message).toBeGreaterThan(PART_S + 1);
    }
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
