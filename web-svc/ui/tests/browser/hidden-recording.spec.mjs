/** Counts the frames that a hidden tab records in real time. scripts/browser.sh runs nothing else meanwhile. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Installation } from './support/installation.mjs';
import { button, changeTimes, elapsed, eventually, openPlainBrowser, preview, recordUntil, start } from './support/recording-steps.mjs';

/** A third of the devices' frame rate. The timers of a hidden page would draw one frame per second. */
const HIDDEN_FPS_MIN = 10;
const HIDDEN_S = 4;

test('screen and camera both keep moving while the tab is hidden', async (t) => {
  const installation = await Installation.start('--transcode-slots', '0');
  t.after(() => installation.close());
  const browser = await openPlainBrowser();
  t.after(() => browser.close());
  const { page, context } = browser;
  const otherTab = await context.newPage();
  await page.bringToFront();
  await page.goto(`${installation.url}/record`);
  await preview(page, 'Both');
  const video = `${installation.url}/api/v1/videos/${await start(page)}`;
  await otherTab.bringToFront();
  await eventually('the tab is hidden', () => page.evaluate(() => document.hidden));
  const from_s = (await elapsed(page)) + 1;
  await recordUntil(page, from_s + HIDDEN_S);
  await page.bringToFront();
  await button(page, 'Stop').click();
  await eventually('the recording has become a video', async () => (await (await fetch(video)).json()).state !== 'uploading');

  for (const [name, crop] of Object.entries({ screen: 'iw/2:ih/2', camera: 'ih/5:ih/5:iw-ih*0.27:ih*0.73' })) {
    const times = await changeTimes(`${video}/download`, crop);
    const count = times.filter((time) => time >= from_s && time < from_s + HIDDEN_S).length;
    t.diagnostic(`${count} different frames of the ${name} in ${HIDDEN_S} hidden seconds`);
    assert.ok(count >= HIDDEN_S * HIDDEN_FPS_MIN, `${count} frames of the ${name}`);
  }
});
