/** The pictures have their own configuration, so that no run of the tests overwrites them. */

import path from 'node:path';
import tests from '../../playwright.config.mjs';

export default { ...tests, testDir: '.', outputDir: path.join(tests.outputDir, '../pictures'), projects: undefined };
