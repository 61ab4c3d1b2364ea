/** The `test` of all browser tests. Each test gets services and browsers that no other test uses. */

import { appendFile, mkdtemp, readdir } from 'node:fs/promises';
import path from 'node:path';
import { test as base, expect } from '@playwright/test';
import { CHROMIUM, FLAGS } from './chromium.mjs';
import { Installation } from './installation.mjs';
import { ADMIN, Session } from './session.mjs';

export { expect };

export const test = base.extend({
  /** A folder for services that the test starts. After a failure, the report has their logs. */
  // eslint-disable-next-line no-empty-pattern -- Playwright reads the needs of a fixture from this pattern
  installation: async ({}, use, info) => {
    const installation = await Installation.create();
    await use(installation);
    const logs = info.status === info.expectedStatus ? [] : (await readdir(installation.dir)).filter((name) => name.endsWith('.log'));
    for (const name of logs) await info.attach(name, { path: path.join(installation.dir, name) });
    await installation.close();
  },

  /**
   * Opens the browser of one more person. At the end, the test fails if a page has thrown an error or asked another site.
   * `flags` or `ignoredFlags` start a whole Chromium of its own, which devices need. `executablePath` chooses a lighter one.
   * `origin` replaces that of the installation. `as` is a person with a prepared account, who is then signed in.
   */
  openSession: async ({ browser, playwright, installation }, use) => {
    const sessions = [];
    const launch = async ({ flags = [], ignoredFlags = [], executablePath = CHROMIUM }) =>
      playwright.chromium.launchPersistentContext(await mkdtemp(path.join(installation.dir, 'profile-')), {
        executablePath,
        args: [...FLAGS, ...flags],
        ignoreDefaultArgs: ignoredFlags,
      });
    await use(async (options = {}) => {
      const context = options.flags || options.ignoredFlags ? await launch(options) : await browser.newContext();
      if (options.as) await context.addCookies(installation.cookiesOf(options.as));
      const session = await Session.open(options.origin ?? installation.url, context);
      sessions.push(session);
      return session;
    });
    await Promise.all(sessions.map((session) => session.close()));
    const complaints = sessions.flatMap(({ pageErrors, foreignRequests }) => [...pageErrors, ...foreignRequests]);
    expect(complaints, 'errors of the page, and requests to other sites').toEqual([]);
  },

  /** The browser of the first administrator, on a web service without videos. */
  admin: async ({ installation, openSession }, use) => {
    await installation.withAccounts(ADMIN).startWeb();
    await use(await openSession({ as: ADMIN }));
  },
});

/** Skips a test, and lists it in the summary of the run. In CI, it fails. */
export async function cannotTest(what) {
  expect(process.env.CI, `CI must test ${what}`).toBeFalsy();
  if (process.env.TEST_REPORTS) await appendFile(path.join(process.env.TEST_REPORTS, 'not-tested.txt'), `NOT TESTED: ${what}\n`);
  test.skip(true, what);
}
