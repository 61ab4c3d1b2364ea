/** An administrator tests the mail server, confirms her address, and gets back in after forgetting her password. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { eventually, Installation } from './support/installation.mjs';
import { ADMIN, Session } from './support/session.mjs';

const ROOT = path.join(import.meta.dirname, '../../../..');
const ADDRESS = 'mira@school.example';

let installation;
let server;
/** @type {Session} */
let session;

before(async () => {
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const { port } = probe.address();
  await once(probe.close(), 'close');
  installation = await Installation.create();
  const flags = [path.join(ROOT, 'web-svc/tests/system/mail/server.py'), port, path.join(installation.dir, 'mails')];
  server = spawn(path.join(ROOT, '.run/checkers/bin/python'), flags, { stdio: ['ignore', 'pipe', 'inherit'] });
  await once(server.stdout, 'data');
  await installation.startWeb(`--smtp-url=smtp://127.0.0.1:${port}`, '--mail-from=tube@school.example', '--public-url=http://videos.test');
  const [token] = /(?<=#token=)\w+/.exec(await readFile(path.join(installation.dir, 'web.log'), 'utf8'));
  session = await Session.open(installation.url);
  assert.ok((await session.context.request.post(`${session.base}/api/v1/setup`, { data: { ...ADMIN, token } })).ok());
});

after(async () => {
  server?.kill();
  await session?.close();
  await installation?.close();
});

/** Opens the link to this page as soon as a mail has one. */
async function openLink(name) {
  let found;
  await eventually(
    `a mail with /${name}`,
    async () => (found = new RegExp(`/${name}/[\\w-]+`).exec(await readFile(path.join(installation.dir, 'mails'), 'utf8'))),
  );
  await session.page.goto(session.base + found[0]);
}

test('a confirmed address brings back a forgotten password', async () => {
  const { page, base } = session;
  const button = (name) => page.getByRole('button', { name, exact: true });
  await page.goto(`${base}/settings`);
  await page.getByLabel('Send a test to').fill('unknown@school.example');
  await button('Send a test mail').click();
  await page.getByRole('alert').getByText('No such user').waitFor();
  await session.picture('mail-test');
  await page.getByLabel('Send a test to').fill(ADDRESS);
  await button('Send a test mail').click();
  await page.getByText('The mail server has accepted the mail.').waitFor();

  await page.goto(`${base}/account`);
  const form = page.locator('form', { has: button('Save e-mail settings') });
  await form.getByLabel('E-mail address').fill(ADDRESS);
  await form.getByLabel('Current password').fill(ADMIN.password);
  await form.getByLabel('Notices by e-mail').selectOption('daily');
  await button('Save e-mail settings').click();
  await form.getByText(`We have sent a link to ${ADDRESS}`).waitFor();
  await session.picture('mail-account');
  await openLink('confirm');
  await button('Confirm the address').click();
  await page.getByText('Your address is confirmed').waitFor();
  const { user } = await (await session.context.request.get(`${base}/api/v1/session`)).json();
  assert.deepEqual([user.email, user.mail_notices, user.language], [ADDRESS, 'daily', 'en']);

  await session.context.clearCookies();
  await page.goto(`${base}/login`);
  await button('Forgot your password?').click();
  await page.getByLabel('User name').fill(ADMIN.name);
  await session.picture('mail-forgot');
  await button('Send me a link').click();
  await openLink('password');
  await page.getByLabel('Password', { exact: true }).fill('a new password');
  await page.keyboard.press('Enter');
  await page.waitForURL(`${base}/`);
});
