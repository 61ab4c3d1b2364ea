/** The shipped alerts wait for minutes, so only `make test-release` runs this folder. */

import path from 'node:path';
import tests from '../../playwright.config.mjs';

export default {
  ...tests,
  testDir: '.',
  outputDir: path.join(tests.outputDir, '../monitoring'),
  projects: [
    { name: 'prepare', testDir: '../browser', testMatch: 'prepare.setup.mjs' },
    { name: 'monitoring', dependencies: ['prepare'] },
  ],
  workers: 1,
  timeout: 30 * 60_000,
};
