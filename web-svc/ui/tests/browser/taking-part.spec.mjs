/** The way of a stranger to their first public comment, and that of the comment to its removal. */

import { button, heading, passwordField } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { ADA, ADMIN, WIDTHS } from './support/session.mjs';

const SWITCHES = ['Allow public comments', 'Let visitors ask for an account', 'Allow likes', 'Allow reports'];
const TEXT = 'Buy <b>pills</b> here';

async function pick(page, menu, entry) {
  await page.getByRole('button', { name: menu }).click();
  await page.getByRole('menuitem', { name: entry, exact: true }).click();
}

async function followNotice(admin, text) {
  await admin.visit('/');
  await admin.page.getByRole('button', { name: /^Notices/ }).click();
  await admin.page.getByText(text).click();
  await expect(heading(admin.page, 'Moderation')).toBeVisible();
}

test('a stranger gets an account and comments, and an administrator removes the comment after a report', async ({
  installation,
  openSession,
}) => {
  const id = await installation.withAccounts(ADMIN, { ...ADA, role: 'creator' }).startWithVideo({ title: 'Mending a toaster' });
  const [admin, ada, stranger] = [await openSession({ as: ADMIN }), await openSession({ as: ADA }), await openSession()];
  await admin.send('PATCH', `/videos/${id}`, { visibility: 'public', allow_comments: true });
  await ada.send('POST', `/videos/${id}/comments`, { text: 'An earlier question' });

  await test.step('a site shows nothing of this until its administrator turns it on', async () => {
    await ada.visit(`/v/${id}`);
    await expect(ada.page.getByText('An earlier question')).toBeVisible();
    await expect(ada.page.getByRole('button', { name: /^Like/ })).toHaveCount(0);
    await admin.visit('/settings');
    await expect(admin.page.getByRole('link', { name: 'Activity' })).toBeVisible();
    await expect(admin.page.getByRole('link', { name: 'Moderation' })).toHaveCount(0);
    for (const name of SWITCHES) await admin.page.getByRole('switch', { name }).check();
    await button(admin.page, 'Save').click();
    await expect(admin.page.getByRole('link', { name: 'Moderation' })).toBeVisible();
    await admin.visit(`/v/${id}`);
    await pick(admin.page, 'Options for the comments', 'Let visitors read new comments');
    await expect(admin.page.getByText('Visitors see no name until you choose one')).toBeVisible();
  });

  await test.step('the stranger asks for an account', async () => {
    const { page } = stranger;
    await stranger.visit(`/v/${id}`);
    await page.getByRole('link', { name: 'Sign in to comment' }).waitFor();
    await expect(page.getByText('An earlier question')).toHaveCount(0);
    await page.getByRole('link', { name: 'Sign in to comment' }).click();
    await button(page, 'Ask for an account').click();
    await page.getByLabel('Your name').fill('Nora');
    await page.getByLabel('E-mail address').fill('nora@example.org');
    await page.getByLabel('Message').fill('I repair radios.');
    await stranger.picture('ask-for-account');
    await stranger.audit('the request for an account');
    await button(page, 'Send the request').click();
    await expect(page.getByText('an invitation goes to nora@example.org')).toBeVisible();
  });

  await test.step('the administrator approves it, and the stranger comments on a phone', async () => {
    await followNotice(admin, 'One visitor asks for an account');
    await expect(admin.page.getByText('I repair radios.')).toBeVisible();
    await admin.picture('moderation-request');
    await button(admin.page, 'Approve').click();
    await expect(admin.page.getByText('No request is waiting.')).toBeVisible();
    await admin.page.reload();
    const { page } = stranger;
    await page.setViewportSize(WIDTHS.phone);
    await page.goto(await admin.page.getByLabel('Send this invitation to nora@example.org').inputValue());
    await expect(page.getByLabel('Your name')).toHaveValue('Nora');
    await passwordField(page).fill('a long password of nora');
    await page.locator('form [type=submit]').click();
    await page.getByRole('link', { name: 'Mending a toaster' }).first().click();
    await page.getByRole('button', { name: 'Like' }).click();
    await expect(page.getByRole('button', { name: /^Like\s1$/, pressed: true })).toBeVisible();
    await page.getByRole('tab', { name: 'Comments' }).click();
    await page.getByRole('textbox', { name: /comment/i }).fill(TEXT);
    await button(page, 'Send').click();
    await expect(page.locator('.comment', { hasText: TEXT })).toContainText('Public');
    await stranger.picture('public-comment');
  });

  const visitor = await openSession();
  await test.step('a visitor reads it, and a viewer reports it', async () => {
    await visitor.visit(`/v/${id}`);
    await expect(visitor.page.getByText(TEXT)).toBeVisible();
    await visitor.audit('public comments');
    await ada.visit(`/v/${id}`);
    await pick(ada.page, /Nora/, 'Report');
    await ada.page.getByLabel('What is wrong?').fill('Spam');
    await ada.audit('the dialog of a report');
    await button(ada.page.getByRole('dialog'), 'Report').click();
    await expect(ada.page.getByText('An administrator will look at it.')).toBeVisible();
  });

  await test.step('an edit does not hide the reported words, and a second tab learns that the comment is deleted', async () => {
    const [comment] = (await visitor.send('GET', `/videos/${id}/comments`)).items;
    await stranger.send('PATCH', `/videos/${id}/comments/${comment.id}`, { text: 'A fine video' });
    await followNotice(admin, 'One report is waiting');
    await expect(admin.page.getByText(TEXT)).toBeVisible();
    await admin.picture('moderation-report');
    await admin.audit('the list of reports');
    const secondTab = await admin.context.newPage();
    await secondTab.goto(admin.page.url());
    await expect(secondTab.getByText(TEXT)).toBeVisible();
    for (const page of [admin.page, secondTab]) {
      await button(page, 'Delete the comment and its replies').click();
      await expect(page.getByText('No report is waiting.')).toBeVisible();
    }
    await expect(secondTab.getByText('This report was already settled.')).toBeVisible();
    await secondTab.close();
    expect((await visitor.send('GET', `/videos/${id}/comments`)).items).toEqual([]);
  });

  await test.step('a reported video is taken down from the trash, and its owner is told', async () => {
    await admin.send('PATCH', `/videos/${id}`, { owner: ADA.name });
    await stranger.send('POST', `/videos/${id}/reports`, { message: 'An advertisement' });
    await ada.send('DELETE', `/videos/${id}`);
    await admin.page.reload();
    await expect(admin.page.getByText('The video is in the trash')).toBeVisible();
    await admin.picture('moderation-trashed');
    await button(admin.page, 'Take the video down').click();
    await expect(admin.page.getByText('No report is waiting.')).toBeVisible();
    await ada.visit('/');
    await ada.page.getByRole('button', { name: /^Notices/ }).click();
    await ada.page.getByText('An administrator has taken down “Mending a toaster”').click();
    await expect(ada.page.getByText('Only administrators can restore it.')).toBeVisible();
    await expect(ada.page.getByRole('button', { name: /^Restore/ })).toHaveCount(0);
    await ada.picture('taken-down');
  });
});
