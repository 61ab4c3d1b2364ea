/** The bell, and the page of webhooks. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, before, test } from 'node:test';
import { Installation } from './support/installation.mjs';
import { ADMIN, Session, WIDTHS } from './support/session.mjs';

const TITLE = 'Biology <b>7b</b>';

let installation;
/** @type {Session} */
let session;
const receiver = createServer((_, answer) => answer.writeHead(204).end());

before(async () => {
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  installation = await Installation.start('--webhook-allow', '127.0.0.1');
  session = await Session.open(installation.url);
  await post('/setup', ADMIN);
});

after(async () => {
  receiver.close();
  await session?.close();
  await installation?.close();
});

async function post(path, data) {
  const answer = await session.context.request.post(`${installation.url}/api/v1${path}`, { data });
  assert.ok(answer.ok(), await answer.text());
  return answer.json();
}

test('the bell counts a notice, shows it in the language of the page, and leads to its subject', async () => {
  const { page } = session;
  const teacher = { name: 'jonas', password: ADMIN.password };
  await post('/users', { ...teacher, role: 'creator' });
  await post('/session', teacher);
  const course = await post('/collections', { title: TITLE, shared_with: { users: [ADMIN.name], groups: [] } });
  await post('/session', ADMIN);

  await session.visit('/');
  await page.setViewportSize({ width: 320, height: 640 });
  const bell = page.getByRole('button', { name: /^Notices, \d unread/ });
  await bell.waitFor();
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320);
  await session.screenshot('bell-320');
  await bell.click();
  const notice = page.getByRole('dialog').getByRole('link', { name: TITLE });
  await page.locator('.bell[aria-label="Notices"]').waitFor();
  const english = await notice.locator('.text').textContent();
  assert.match(await notice.textContent(), /New\s*$/, 'it stays highlighted');
  await session.picture('notices');
  await session.audit('notices');
  await notice.click();
  await page.waitForURL(`**/c/${course.id}`);

  await page.setViewportSize(WIDTHS.desktop);
  await page.getByRole('button', { name: /mira/ }).click();
  await page.getByRole('menuitemradio', { name: 'Deutsch' }).click();
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'Mitteilungen', exact: true }).click();
  assert.notEqual(await notice.locator('.text').textContent(), english);
  assert.doesNotMatch(await notice.textContent(), /Neu\s*$/);
  await page.evaluate(() => localStorage.clear());
});

test('an administrator adds, tests, pauses and deletes a webhook', async () => {
  const { page } = session;
  const click = (name, within = page) => within.getByRole('button', { name, exact: true }).click();
  await session.visit('/webhooks');
  await click('Add webhook');
  await page.getByLabel('Address of the receiver').fill(`http://127.0.0.1:${receiver.address().port}/hook`);
  await page.getByLabel('A broadcast has begun').check();
  await session.picture('webhook-form');
  await click('Create');
  assert.match(await page.getByLabel('Secret').inputValue(), /^whsec_/);
  await click('Done');
  await click('Send a test');
  await page.getByRole('listitem').getByText('Delivered (204)').waitFor();
  await click('Pause');
  await page.getByText('Paused', { exact: true }).waitFor();
  await session.picture('webhooks');
  await session.audit('webhooks');
  await click('Delete');
  await click('Delete', page.getByRole('dialog'));
  await page.getByText('No webhooks yet').waitFor();
  assert.deepEqual(session.pageErrors, []);
});
