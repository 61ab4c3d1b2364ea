/** Many videos at once, on the page "My videos". */

import { readFile } from 'node:fs/promises';
import { button, heading, holdUndo } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { ADMIN, WIDTHS } from './support/session.mjs';

const VIDEOS = [
  { title: 'Beach', recorded_at: '2025-07-20T12:00:00Z', visibility: 'public' },
  { title: 'Concert', recorded_at: '2025-12-05T12:00:00Z', visibility: 'public' },
  { title: 'Alps', recorded_at: '2025-07-03T12:00:00Z', visibility: 'unlisted' },
];

const test = base.extend({
  /** The administrator, who owns the three videos. */
  teacher: async ({ installation, openSession }, use) => {
    const ids = await installation.withAccounts(ADMIN).startWithShortVideos(VIDEOS);
    const teacher = await openSession({ as: ADMIN });
    await teacher.send('PATCH', '/videos', { ids, set: { owner: ADMIN.name } });
    await use(teacher);
  },
});

const selectionOf = (page) => page.getByRole('group', { name: /selected$/ });
const titlesOf = (page) => page.locator('tr .title');
const tick = (page, name) => page.getByRole('checkbox', { name: `Select ${name}`, exact: true }).click();

/** The videos of the teacher as the server has them, in the order of their titles. */
async function storedVideos(teacher) {
  return (await teacher.send('GET', '/videos?mine=true&sort=title')).items;
}

const expectStored = (teacher, valueOf) => expect.poll(async () => (await storedVideos(teacher)).map(valueOf));

test('a selection of videos gets an audience, tags and a collection, with undo', async ({ teacher }) => {
  const { page } = teacher;
  const dialog = page.getByRole('dialog');
  const selection = selectionOf(page);
  await teacher.send('POST', '/users', { name: 'ada', groups: ['8b'] });
  const summer = await teacher.send('POST', '/collections', { title: 'Summer' });
  await teacher.visit('/studio');
  await page.getByLabel('Order').selectOption('recorded');
  await expect(page.locator('tr :is(h2, .title)')).toHaveText(['December 2025', 'Concert', 'July 2025', 'Beach', 'Alps']);
  await tick(page, 'Beach');
  await tick(page, 'Alps');

  await test.step('an audience', async () => {
    const audienceOf = (video) => [video.visibility, ...video.shared_with.groups].join();
    await button(selection, 'Who can watch').click();
    await dialog.getByRole('radio', { name: 'Only people I choose' }).check();
    await dialog.getByRole('combobox', { name: 'Add a person or group' }).click();
    await dialog.getByRole('option', { name: /^8b/ }).click();
    await expect(button(dialog, 'Remove 8b')).toBeVisible();
    await dialog.getByLabel('Downloads').selectOption('Off');
    await button(dialog, 'Save').click();
    const undo = await holdUndo(page);
    await expectStored(teacher, audienceOf).toEqual(['private,8b', 'private,8b', 'public']);
    await expectStored(teacher, (video) => video.allow_download).toEqual([false, false, true]);
    await undo.click();
    await expect(undo).toHaveCount(0);
    await expectStored(teacher, audienceOf).toEqual(['unlisted', 'public', 'public']);
    await expectStored(teacher, (video) => video.allow_download).toEqual([true, true, true]);
  });

  await test.step('tags', async () => {
    await button(selection, 'Tags').click();
    await dialog.getByRole('combobox', { name: 'Tags' }).fill('holiday, family');
    await button(dialog, 'Save').click();
    await expectStored(teacher, (video) => video.tags.length).toEqual([2, 2, 0]);
  });

  await test.step('a collection', async () => {
    const homeOf = (video) => [video.collection === summer.id, video.visibility].join();
    await button(selection, 'Collection').click();
    await dialog.getByRole('combobox').selectOption({ label: 'Summer' });
    await expect(dialog.getByRole('checkbox')).toBeChecked();
    await button(dialog, 'Move it here').click();
    await expect(page.getByText('2 videos moved.')).toBeVisible();
    const undo = await holdUndo(page);
    await expectStored(teacher, homeOf).toEqual(['true,private', 'true,private', 'false,public']);
    await teacher.picture('studio-selected');
    await undo.click();
    await expectStored(teacher, homeOf).toEqual(['false,unlisted', 'false,public', 'false,public']);
  });

  await test.step('one download', async () => {
    const [download] = await Promise.all([page.waitForEvent('download'), button(selection, 'Download').click()]);
    expect(await readFile(await download.path(), 'latin1')).toMatch(/^PK.*Beach.*Alps/s);
  });

  await test.step('the filters find them', async () => {
    await button(page, 'Clear the selection').click();
    await page.getByLabel('Tag', { exact: true }).selectOption('holiday');
    await expect(titlesOf(page)).toHaveText(['Beach', 'Alps']);
    await page.getByLabel('Find in my videos').fill('alp');
    await expect(titlesOf(page)).toHaveText(['Alps']);
  });

  await test.step('a filter finds the videos without captions, and only they are selected', async () => {
    const [alps] = await storedVideos(teacher);
    await teacher.send('PUT', `/videos/${alps.id}/captions/en`, Buffer.from('WEBVTT\n\n00:00.000 --> 00:01.000\nHello\n'));
    await teacher.visit('/studio?sort=title&captions=automatic');
    await expect(page.getByLabel('Captions')).toHaveValue('automatic');
    await expect(page.getByRole('link', { name: 'Show all' })).toBeVisible();
    await page.getByLabel('Captions').selectOption('Without captions');
    await expect(page).toHaveURL(/captions=none/);
    await expect(titlesOf(page)).toHaveText(['Beach', 'Concert']);
    await teacher.picture('studio-captions');
    await page.getByRole('checkbox', { name: 'Select all' }).click();
    await expect(selection).toHaveAccessibleName('2 selected');
  });
});

test('one video is renamed, gets its dates, and is tried again after a failure', async ({ teacher }) => {
  const { page } = teacher;
  const [alps] = await storedVideos(teacher);

  await test.step('the list renames it in place, and the panel saves by itself', async () => {
    await teacher.visit('/studio?sort=recorded');
    await button(page, 'More: Beach').click();
    await page.getByRole('menuitem', { name: 'Rename' }).click();
    await page.locator('tr input:focus').fill('Bay');
    await page.keyboard.press('Enter');
    await button(page, 'Bay').click();
    const panel = page.getByRole('region', { name: 'Edit video' });
    await panel.getByLabel('Recorded').fill('2024-02-10T12:00');
    await expect(heading(page, 'February 2024')).toBeVisible();
    await teacher.picture('studio-panel');
    await teacher.audit('studio-panel');
    await panel.getByLabel('Description').fill('Typed just before leaving');
    await button(page, 'Previous video').click();
    await expectStored(teacher, (video) => video.description).toEqual(['', 'Typed just before leaving', '']);
  });

  await test.step('the form changes tags and dates', async () => {
    await teacher.send('PATCH', `/videos/${alps.id}`, { tags: ['holiday', 'family'] });
    await teacher.visit(`/v/${alps.id}/edit`);
    await button(page, 'Remove family').click();
    await page.getByLabel('Available from').fill('2099-06-15T12:00');
    await page.getByLabel('Recorded').fill('');
    await button(page, 'Save').click();
    const changed = { tags: ['holiday'], recorded_at: null, available_from: expect.stringMatching(/^2099-06/) };
    await expect.poll(() => teacher.send('GET', `/videos/${alps.id}`)).toMatchObject(changed);
    await expect(page).toHaveURL(`${teacher.base}/v/${alps.id}`);
  });

  await test.step('a failed video says why, and can be tried again', async () => {
    // The service refuses most broken files before they become videos, so the list only claims the failure.
    async function claimFailure(route) {
      const list = await (await route.fetch()).json();
      Object.assign(list.items[0], { state: 'failed', cause: 'file', reason: 'It ends early.' });
      await route.fulfill({ json: list });
    }
    const retried = [];
    await page.route('**/api/v1/videos?*sort=title*', claimFailure, { times: 1 });
    await page.route('**/retry', (route) => {
      retried.push(route.request().url());
      return route.fulfill({ status: 202, json: { count: 1 } });
    });
    await teacher.visit('/studio?sort=title');
    await expect(page.getByText('It ends early.')).toBeVisible();
    await teacher.picture('studio-failed');
    await button(page, 'Try again').click();
    await expect(page.getByText('1 video is being processed again.')).toBeVisible();
    expect(retried).toEqual([`${teacher.base}/api/v1/videos/${alps.id}/retry`]);
  });
});

test('on a phone, a long press selects videos, which are deleted, restored and given away', async ({ teacher }) => {
  const { page } = teacher;
  const dialog = page.getByRole('dialog');
  const selection = selectionOf(page);
  const all = ['Alps', 'Beach', 'Concert'];
  const expectOwn = (titles) => expectStored(teacher, (video) => video.title).toEqual(titles);
  await teacher.send('POST', '/users', { name: 'cem', display_name: 'Cem Öz', role: 'creator' });
  await page.setViewportSize(WIDTHS.phone);
  await teacher.visit('/studio?sort=title');
  await expect(titlesOf(page)).toHaveText(all);
  await teacher.screenshot('studio-phone');
  await button(page, 'Beach').dispatchEvent('pointerdown', { pointerType: 'touch' });
  await expect(selection.getByText('1 selected')).toBeVisible();

  await test.step('all go to the trash, and come back', async () => {
    await tick(page, 'all');
    await button(selection, 'Delete').click();
    await expect(page.getByText('3 videos are in the trash.')).toBeVisible();
    const undo = await holdUndo(page);
    await expectOwn([]);
    await undo.click();
    await expect(titlesOf(page)).toHaveText(all);
  });

  await test.step('two get another owner, and come back', async () => {
    await tick(page, 'Concert');
    await button(selection, 'Owner').click();
    await dialog.getByRole('combobox').fill('cem');
    await dialog.getByRole('option', { name: 'Cem Öz' }).click();
    await button(dialog, 'Save').click();
    const undo = await holdUndo(page);
    await expect(titlesOf(page)).toHaveText(['Concert']);
    await expectOwn(['Concert']);
    await undo.click();
    await expectOwn(all);
  });
});
