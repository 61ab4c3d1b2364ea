/** The bell, and the page of webhooks. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import { button } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { ADA, ADMIN } from './support/session.mjs';

const TITLE = 'Biology <b>7b</b>';
const NARROW_PHONE = { width: 320, height: 640 };

const test = base.extend({
  /** The address of a server on loopback that accepts every webhook. */
  // eslint-disable-next-line no-empty-pattern -- Playwright reads the needs of a fixture from this pattern
  receiver: async ({}, use) => {
    const server = createServer((_, answer) => answer.writeHead(204).end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    await use(`http://127.0.0.1:${server.address().port}/hook`);
    server.close().closeAllConnections();
  },
});

test('the bell counts a notice, leads to its subject, and shows it in the language of the page', async ({ installation, openSession }) => {
  await installation.withAccounts(ADMIN, { ...ADA, role: 'creator' }).startWeb();
  const session = await openSession({ as: ADA });
  const { page } = session;
  const course = await session.send('POST', '/collections', { title: TITLE, shared_with: { users: [ADMIN.name], groups: [] } });
  await session.context.addCookies(installation.cookiesOf(ADMIN));
  const notice = page.getByRole('dialog').getByRole('link', { name: TITLE });

  await test.step('the bell fits a narrow phone', async () => {
    await page.setViewportSize(NARROW_PHONE);
    await session.visit('/');
    await expect(page.locator('.bell')).toHaveAccessibleName(/^Notices, \d unread/);
    await expect(page.locator('html')).toHaveJSProperty('scrollWidth', NARROW_PHONE.width);
    await session.screenshot('bell-320');
  });

  await test.step('opening the list marks the notice as read, but it stays highlighted', async () => {
    await page.locator('.bell').click();
    await expect(page.locator('.bell')).toHaveAccessibleName('Notices');
    await expect(notice).toHaveText(/shared.*New\s*$/s);
    await session.picture('notices');
    await session.audit('notices');
    await notice.click();
    await expect(page).toHaveURL(`${session.base}/c/${course.id}`);
  });

  await test.step('the next list is in German, and has no highlight', async () => {
    await page.getByRole('button', { name: /mira/ }).click();
    await page.getByRole('menuitemradio', { name: 'Deutsch' }).click();
    await page.keyboard.press('Escape');
    await button(page, 'Mitteilungen').click();
    await expect(notice).toContainText('geteilt');
    await expect(notice).not.toHaveText(/Neu\s*$/);
  });
});

test('an administrator adds, tests, pauses and deletes a webhook', async ({ installation, openSession, receiver }) => {
  await installation.withAccounts(ADMIN).startWeb('--webhook-allow', '127.0.0.1');
  const session = await openSession({ as: ADMIN });
  const { page } = session;
  await session.visit('/webhooks');
  await button(page, 'Add webhook').click();
  await page.getByLabel('Address of the receiver').fill(receiver);
  await page.getByLabel('A live video has begun').check();
  await session.picture('webhook-form');
  await button(page, 'Create').click();
  await expect(page.getByLabel('Secret')).toHaveValue(/^whsec_/);
  await button(page, 'Done').click();

  await button(page, 'Send a test').click();
  await expect(page.getByRole('listitem').getByText('Delivered (204)')).toBeVisible();
  await button(page, 'Pause').click();
  await expect(page.getByText('Paused', { exact: true })).toBeVisible();
  await session.picture('webhooks');
  await session.audit('webhooks');

  await button(page, 'Delete').click();
  await button(page.getByRole('dialog'), 'Delete').click();
  await expect(page.getByText('No webhooks yet')).toBeVisible();
});
