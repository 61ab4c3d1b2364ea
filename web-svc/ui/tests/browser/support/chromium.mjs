/** The Chromium of the browser tests and the checkers. */

import { existsSync } from 'node:fs';

export const CHROMIUM = process.env.TRITON_CHROMIUM ?? '/usr/bin/chromium';
/** The same engine without a browser around it needs less processor time. It has no devices and no back-forward cache. */
export const LIGHT_CHROMIUM = existsSync(`${CHROMIUM}-headless-shell`) ? `${CHROMIUM}-headless-shell` : CHROMIUM;

/** Without these, a start needs a third of the processor time. Even a headless window loads two pages for its address bar. */
const COSTLY_FEATURES = ['WebUIOmniboxPopup', 'WebUIOmniboxAimPopup', 'SpareRendererForSitePerProcess'];
/** Chromium reads only the last `--disable-features`, so ours has to repeat that of Playwright. */
const PLAYWRIGHT_FEATURES = [
  'AimEnabled',
  'AvoidCorsURLLoaderRestartOnRedirect',
  'AvoidUnnecessaryBeforeUnloadCheckSync',
  'DestroyProfileOnBrowserClose',
  'HttpsFirstBalancedModeAutoEnable',
  'HttpsUpgrades',
  'LensOverlay',
  'MediaRouter',
  'NetworkTimeServiceQuerying',
  'OptimizationHints',
  'PaintHolding',
  'PreconnectToSearch',
  'ThirdPartyStoragePartitioning',
];

export const FLAGS = [
  '--headless',
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  `--disable-features=${[...COSTLY_FEATURES, ...PLAYWRIGHT_FEATURES]}`,
];

/** For the browser that most tests share. With `RenderDocument`, each load of a page would build a new frame and a new compositor. */
export const SHARED_FLAGS = FLAGS.with(-1, `${FLAGS.at(-1)},RenderDocument`);
