/** Drives Chromium. Playwright would need its own builds of the other browsers, which Debian does not have. */

import { chromium } from '@playwright/test';
import { FLAGS, LIGHT_CHROMIUM } from '../support/chromium.mjs';
import { STEP_MS, WINDOW } from './visitor.mjs';

/** @returns {Promise<import('./visitor.mjs').Driver>} */
export async function openChromium(folder) {
  const context = await chromium.launchPersistentContext(folder, {
    executablePath: LIGHT_CHROMIUM,
    args: FLAGS,
    viewport: WINDOW,
    locale: 'en-GB',
    reducedMotion: 'reduce',
  });
  context.setDefaultTimeout(STEP_MS);
  const [page] = context.pages();
  return {
    visit: (url) => page.goto(url),
    evaluate: (script, argument) => page.evaluate(script, argument),
    point: ({ x, y }) => page.mouse.move(x, y),
    click: ({ x, y }) => page.mouse.click(x, y),
    enter: (xpath, text) => page.locator(`xpath=${xpath}`).pressSequentially(text),
    chooseFile: (xpath, file) => page.locator(`xpath=${xpath}`).setInputFiles(file),
    screenshot: () => page.screenshot(),
    close: () => context.close(),
  };
}
