/** An administrator tests the mail server, confirms her address, and gets back in after forgetting her password. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { button, expectSignedIn, passwordField } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { freePort, readSetupToken } from './support/public-site.mjs';
import { ADMIN } from './support/session.mjs';

const ROOT = path.join(import.meta.dirname, '../../../..');
const PYTHON = path.join(ROOT, '.run/checkers/bin/python');
const MAIL_SERVER = path.join(ROOT, 'web-svc/tests/system/mail/server.py');
const ADDRESS = 'mira@school.example';

const test = base.extend({
  /** A mail server on loopback, which keeps all mails in one file. */
  mailbox: async ({ installation }, use) => {
    const port = await freePort();
    const file = path.join(installation.dir, 'mails');
    const server = spawn(PYTHON, [MAIL_SERVER, port, file], { stdio: ['ignore', 'pipe', 'inherit'] });
    await once(server.stdout, 'data');
    await use({ url: `smtp://127.0.0.1:${port}`, read: () => readFile(file, 'utf8'), server });
    server.kill('SIGKILL');
  },
});

test('a confirmed address brings back a forgotten password', async ({ installation, mailbox, openSession }) => {
  await installation.startWeb(`--smtp-url=${mailbox.url}`, '--mail-from=tube@school.example', '--public-url=http://videos.test');
  const session = await openSession();
  const { page } = session;
  await session.send('POST', '/setup', { ...ADMIN, token: await readSetupToken(installation) });
  expect(await session.send('GET', '/site/next-steps')).toMatchObject({ other_devices: 'done', https: 'to-do', mail: 'done' });

  async function openLinkFromMail(pattern) {
    await expect.poll(mailbox.read).toMatch(pattern);
    const [address] = pattern.exec(await mailbox.read());
    await session.visit(address);
  }

  await test.step('a test mail shows the answer of the mail server', async () => {
    await session.visit('/settings');
    await page.getByLabel('Send a test to').fill('unknown@school.example');
    await button(page, 'Send a test mail').click();
    await expect(page.getByRole('alert').getByText('No such user')).toBeVisible();
    await session.picture('mail-test');
    await page.getByLabel('Send a test to').fill(ADDRESS);
    await button(page, 'Send a test mail').click();
    await expect(page.getByText('The mail server has accepted the mail.')).toBeVisible();
  });

  await test.step('a link confirms the address', async () => {
    await session.visit('/account');
    const form = page.locator('form', { has: button(page, 'Save e-mail settings') });
    await form.getByLabel('E-mail address').fill(ADDRESS);
    await form.getByLabel('Current password').fill(ADMIN.password);
    await form.getByLabel('Notices by e-mail').selectOption('daily');
    await button(page, 'Save e-mail settings').click();
    await expect(form.getByText(`We have sent a link to ${ADDRESS}`)).toBeVisible();
    await session.picture('mail-account');
    await openLinkFromMail(/\/confirm\/[\w-]+/);
    await button(page, 'Confirm the address').click();
    await expect(page.getByText('Your address is confirmed')).toBeVisible();
    const user = { email: ADDRESS, mail_notices: 'daily', language: 'en' };
    await expect.poll(() => session.send('GET', '/session')).toMatchObject({ user });
  });

  await test.step('an approved request shows a hanging mail, and then a refused and a sent one', async () => {
    await session.send('PATCH', '/site', { allow_account_requests: true });
    for (const name of ['unknown', 'mira']) await session.send('POST', '/account-requests', { name, email: `${name}@school.example` });
    await session.visit('/moderation');
    await expect(page.getByText(`The account “${ADMIN.name}” already has this address.`)).toBeVisible();
    mailbox.server.kill('SIGSTOP');
    await button(page, 'Approve').first().click();
    await expect(page.getByText('The mail to unknown@school.example has not gone out yet.')).toBeVisible();
    await session.picture('mail-waiting');
    mailbox.server.kill('SIGCONT');
    await button(page, 'Approve').click();
    await expect(page.getByText('The mail to unknown@school.example has failed.')).toBeVisible();
    await expect(page.getByText(`The invitation was mailed to ${ADDRESS}.`)).toBeVisible();
    await expect(page.getByLabel('Send this invitation to unknown@school.example')).toHaveValue(/\/invite\//);
    await session.picture('mail-refused');
    await session.visit('/people');
    await expect(page.getByRole('row', { name: /Invitation · unknown.*has failed/ })).toBeVisible();
    await session.picture('mail-invitations');
  });

  await test.step('another link sets a new password', async () => {
    await page.goto('about:blank');
    await session.context.clearCookies();
    await session.visit('/login');
    await button(page, 'Forgot your password?').click();
    await page.getByLabel('User name').fill(ADMIN.name);
    await session.picture('mail-forgot');
    await button(page, 'Send me a link').click();
    await openLinkFromMail(/\/password\/[\w-]+/);
    await passwordField(page).fill('a new password');
    await page.keyboard.press('Enter');
    await expect(page).toHaveURL(`${session.base}/`);
    await expectSignedIn(page, ADMIN.name);
  });
});
