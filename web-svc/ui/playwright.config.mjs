/** The browser tests. tests/browser/README.md says how to run and write them. */

import path from 'node:path';
import { defineConfig } from '@playwright/test';
import { LIGHT_CHROMIUM, SHARED_FLAGS } from './tests/browser/support/chromium.mjs';
import { PATIENCE_MS, WIDTHS } from './tests/browser/support/session.mjs';

const OUTPUT = path.join(import.meta.dirname, '../../test-output');
const JOURNEY = 'journey.spec.mjs';

export default defineConfig({
  testDir: 'tests/browser',
  outputDir: path.join(OUTPUT, 'browser'),
  reporter: process.env.PLAYWRIGHT_JUNIT_OUTPUT_FILE ? [['list'], ['junit', { stripANSIControlSequences: true }]] : 'list',
  forbidOnly: Boolean(process.env.CI),
  fullyParallel: true,
  // A test waits for about a third of its time, for example while a video plays.
  workers: '150%',
  // A retry would hide a rare failure of the product.
  retries: 0,
  timeout: 5 * PATIENCE_MS,
  expect: { timeout: PATIENCE_MS, toPass: { timeout: PATIENCE_MS, intervals: [100, 200] } },
  use: {
    launchOptions: { executablePath: LIGHT_CHROMIUM, args: SHARED_FLAGS },
    actionTimeout: PATIENCE_MS,
    navigationTimeout: PATIENCE_MS,
    viewport: WIDTHS.desktop,
    locale: 'en-GB',
    // Without a graphics card, animations cost much processor time, and so would a film of each test.
    contextOptions: { reducedMotion: 'reduce' },
    // A copy of the page at each step makes the tests a fifth slower.
    trace: { mode: 'retain-on-failure', snapshots: Boolean(process.env.TRITON_FULL_TRACE), screenshots: false, sources: false },
    screenshot: 'only-on-failure',
  },
  projects: [
    { name: 'journey', testMatch: JOURNEY },
    { name: 'prepare', testMatch: 'prepare.setup.mjs' },
    { name: 'pages', testIgnore: JOURNEY, dependencies: ['prepare'] },
  ],
});
