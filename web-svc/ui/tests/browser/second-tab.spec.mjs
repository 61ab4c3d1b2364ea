/** Somebody changes a record in a second tab. No action in the first one destroys, publishes or overwrites anything unseen. */

import { expect, test } from './support/fixtures.mjs';
import { prepared } from './support/installation.mjs';
import { ADMIN } from './support/session.mjs';

const OUTDATED = 'Somebody else changed this in the meantime';

const button = (page, name) => page.getByRole('button', { name, exact: true });

async function pick(page, title, entry) {
  await page.getByRole('button', { name: `More: ${title}` }).click();
  await page.getByRole('menuitem', { name: entry }).click();
}

test('actions on a video that a second tab has changed are refused, and the page shows the change', async ({
  installation,
  openSession,
}) => {
  const [id] = await installation.withAccounts(ADMIN).startWithShortVideos([{ title: 'Draft', visibility: 'private', owner: ADMIN.name }]);
  const session = await openSession({ as: ADMIN });
  const { page } = session;
  const stored = () => session.send('GET', `/videos/${id}`);
  const elsewhere = (changes) => session.send('PATCH', `/videos/${id}`, changes);

  await test.step('Delete', async () => {
    await session.visit('/studio');
    await expect(page.getByText('Draft', { exact: true })).toBeVisible();
    await elsewhere({ title: 'Final' });
    await pick(page, 'Draft', 'Delete');
    await expect(page.getByText(OUTDATED)).toBeVisible();
    expect((await stored()).title).toBe('Final');
    await expect(page.getByText('Final', { exact: true })).toBeVisible();
  });

  await test.step('Share', async () => {
    await pick(page, 'Final', 'Share');
    const dialog = page.getByRole('dialog');
    await dialog.getByRole('button', { name: /Change$/ }).click();
    await elsewhere({ title: 'Staff only', visibility: 'internal' });
    await dialog.getByRole('radio', { name: /^Everyone(?! with)/ }).click();
    await expect(dialog.getByText(OUTDATED).first()).toBeVisible();
    expect((await stored()).visibility).toBe('internal');
    await session.picture('outdated-share');
    await button(dialog, 'Done').click();
  });

  await test.step('Edit', async () => {
    await session.visit(`/v/${id}/edit`);
    await page.getByLabel('Title').fill('Mine');
    await elsewhere({ title: 'Theirs' });
    await button(page, 'Save').click();
    await expect(page.getByText(/Somebody else/)).toBeVisible();
    expect((await stored()).title).toBe('Theirs');
    await button(page, 'Cancel').click();
  });

  await test.step('a return to the tab shows the present state', async () => {
    await expect(page.getByRole('heading', { name: 'Theirs' })).toBeVisible();
    await session.send('DELETE', `/videos/${id}`);
    await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
    await expect(page.getByRole('heading', { name: 'Theirs' })).toHaveCount(0);
  });

  await test.step('Delete for good', async () => {
    await session.visit('/trash');
    await page.getByRole('button', { name: /for good/ }).click();
    await session.send('POST', `/videos/${id}/restore`);
    await button(page.getByRole('dialog'), 'Delete for good').click();
    await expect(page.getByText(OUTDATED)).toBeVisible();
    await expect(page.locator('[data-video]')).toHaveCount(0);
    expect((await stored()).title).toBe('Theirs');
  });
});

test('an embed code follows its link, a draft is published from its row, and one Save stores all settings', async ({
  installation,
  openSession,
}) => {
  await installation.withAccounts(ADMIN).startWeb();
  const session = await openSession({ as: ADMIN });
  const { page } = session;
  const dialog = page.getByRole('dialog');
  await session.visit('/upload');
  await page.getByRole('switch', { name: /^Let me prepare/ }).check();
  await page.getByLabel('Video files').setInputFiles(prepared('short.mp4'));
  await expect(button(page, 'Publish')).toBeVisible();
  const [{ id }] = (await session.send('GET', '/videos?mine=true&all=true')).items;
  await session.visit('/studio');
  await pick(page, 'short', 'Publish');
  await expect.poll(async () => (await session.send('GET', `/videos/${id}`)).audience.withheld).toBeNull();

  const openCode = async () => {
    await pick(page, 'short', 'Share');
    await dialog.getByRole('tab', { name: 'Website' }).click();
  };
  await openCode();
  await button(dialog, 'Create the code').click();
  const code = await dialog.locator('textarea').inputValue();
  await button(dialog, 'Done').click();
  await openCode();
  await expect(dialog.locator('textarea')).toHaveValue(code);
  await dialog.getByRole('tab', { name: 'Guest links' }).click();
  await dialog.getByRole('button', { name: /^End/ }).click();
  await dialog.getByRole('tab', { name: 'Website' }).click();
  await expect(button(dialog, 'Create the code')).toBeVisible();

  await session.visit('/settings');
  await page.getByLabel('Name', { exact: true }).fill('Repair club');
  await page.getByLabel('Introduction').fill('We mend things');
  await session.picture('settings-one-form');
  await button(page, 'Save').click();
  await expect.poll(() => session.send('GET', '/site')).toMatchObject({ name: 'Repair club', description: 'We mend things' });
});

test('the form of the upload page belongs to the last file, and keeps edits from elsewhere', async ({ installation, openSession }) => {
  await installation.withAccounts(ADMIN).startWeb('--transcode-slots', '0');
  const session = await openSession({ as: ADMIN });
  const { page } = session;
  const videos = async () => (await session.send('GET', '/videos?mine=true&all=true')).items;
  await session.visit('/upload');
  for (const [count, name] of ['short.mp4', 'long.mp4'].entries()) {
    await page.getByLabel('Video files').setInputFiles(prepared(name));
    await expect(page.getByText(`File: ${name}`)).toBeVisible();
    await expect.poll(async () => (await videos()).filter(({ state }) => state === 'queued')).toHaveLength(count + 1);
  }
  await page.getByLabel('Title').fill('Second');
  await expect.poll(async () => (await videos()).map(({ title }) => title)).toEqual(['Second', 'short']);

  const [{ id }] = await videos();
  await session.send('PATCH', `/videos/${id}`, { description: '0:00 Start' });
  await page.getByLabel('Description').fill('A note');
  await expect.poll(async () => (await videos())[0].description).toBe('0:00 Start\n\nA note');
  await session.picture('upload-two-files');
});

test('somebody whose session has ended is asked to sign in, and keeps their text', async ({ installation, openSession }) => {
  await installation.withAccounts(ADMIN).startWeb();
  const session = await openSession({ as: ADMIN });
  const { page } = session;
  await session.visit('/collections');
  await page.getByRole('button', { name: 'New collection' }).first().click();
  await page.getByLabel('Title').fill('Biology');
  await session.send('DELETE', '/session');
  await page.getByLabel('Title').press('Enter');
  await page.getByLabel('User name').fill(ADMIN.name);
  await page.getByLabel('Password', { exact: true }).fill(ADMIN.password);
  await button(page, 'Sign in').click();
  await page.getByRole('button', { name: 'New collection' }).first().click();
  await expect(page.getByLabel('Title')).toHaveValue('Biology');
});
