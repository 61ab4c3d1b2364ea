/** The ways to download, edit, find and delete a ready video. */

import { readFile } from 'node:fs/promises';
import { test as base, expect } from './support/fixtures.mjs';
import { prepared } from './support/installation.mjs';
import { pickAction } from './support/playback.mjs';

const TITLE = 'Sports day';

const test = base.extend({
  /** A ready video, and the browser of somebody who manages it. */
  owner: async ({ installation, openSession }, use) => {
    const id = await installation.startWithVideo({ title: TITLE });
    const session = await openSession();
    await use({ id, session, page: session.page, card: session.page.locator(`li[data-video="${id}"]`) });
  },
});

test('somebody changes the title and the picture of a video', async ({ owner: { id, session, page } }) => {
  await session.visit(`/v/${id}`);

  await test.step('a title with markup is shown as text and stays', async () => {
    const title = `${TITLE} <img src=x onerror="window.broken=1"> & “quotes”`;
    const search = page.getByRole('combobox', { name: 'Search' });
    await search.fill('unsent');
    await pickAction(page, 'Edit');
    await page.getByLabel('Title').fill(title);
    await expect(search, 'unsent text of the search stays behind').toHaveValue('');
    await page.getByRole('textbox', { name: 'Description' }).fill('First line\nSecond line');
    await session.picture('watch-edit');
    await page.getByRole('button', { name: 'Save' }).click();
    await expect(page).toHaveURL(`${session.base}/v/${id}`);
    await expect(page.getByRole('heading', { level: 1, name: title })).toBeVisible();
    await page.reload();
    await expect(page.getByRole('heading', { level: 1, name: title })).toBeVisible();
    expect(await page.evaluate(() => window.broken)).toBeUndefined();
  });

  await test.step('another picture is chosen from the video or uploaded, and shows at once', async () => {
    await pickAction(page, 'Edit');
    const dialog = page.getByRole('dialog', { name: 'Choose another picture' });
    await expect(page.getByRole('button', { name: 'Choose another picture' })).toBeVisible();
    const picture = page.locator('.poster img').last();
    async function changePicture(choose) {
      const earlier = await picture.getAttribute('src');
      await page.getByRole('button', { name: 'Choose another picture' }).click();
      await choose();
      await expect(dialog).toBeHidden();
      await expect(picture).not.toHaveAttribute('src', earlier);
      await expectLoaded(picture);
      return picture.getAttribute('src');
    }

    const automatic = await picture.getAttribute('src');
    await changePicture(async () => {
      const frame = dialog.getByRole('button', { name: /^Picture at/ }).last();
      await expect(frame).toBeVisible();
      await session.picture('watch-edit-picture');
      await frame.click();
    });
    const uploaded = await changePicture(async () => {
      const input = dialog.locator('input[type=file]');
      await input.setInputFiles({ name: 'a.png', mimeType: 'image/png', buffer: Buffer.from('no picture') });
      await expect(dialog.getByRole('alert').getByText('The server cannot read this picture')).toBeVisible();
      await input.setInputFiles({ name: 'a.png', mimeType: 'image/png', buffer: await page.screenshot() });
    });
    expect(uploaded).not.toBe(automatic);
    expect(await changePicture(() => dialog.getByRole('button', { name: 'Use the automatic picture' }).click())).toBe(automatic);
    await page.getByRole('link', { name: 'Back to the video' }).click();
    await expect(page).toHaveURL(`${session.base}/v/${id}`);
  });
});

test('the form saves on every way out, and the way back does not lead to it again', async ({ owner: { id, session, page, card } }) => {
  const list = `${session.base}/videos`;
  const saved = page.getByText('Your changes are saved.');
  const save = page.getByRole('button', { name: 'Save', exact: true });

  await test.step('somebody goes back, and later saves', async () => {
    await session.visit('/videos');
    await card.getByRole('link').first().click();
    await pickAction(page, 'Edit');
    await page.getByRole('textbox', { name: 'Description' }).fill('Typed and left');
    await page.goBack();
    await expect(saved).toBeVisible();
    await expect(page.getByText('Typed and left')).toBeVisible();
    await pickAction(page, 'Edit');
    await page.getByRole('textbox', { name: 'Description' }).fill('Typed and saved');
    await save.click();
    await expect(page).toHaveURL(`${session.base}/v/${id}`);
    await expect(page.getByText('Typed and saved')).toBeVisible();
    await page.goBack();
    await expect(page).toHaveURL(list);
  });

  await test.step('a form that was opened from a list returns there', async () => {
    await session.visit('/videos');
    await card.getByRole('button', { name: /^More/ }).click();
    await page.getByRole('menuitem', { name: 'Edit' }).click();
    await save.click();
    await expect(saved).toBeVisible();
    await expect(page).toHaveURL(list);
  });

  await test.step('somebody goes on while the form is being saved', async () => {
    await session.visit(`/v/${id}/edit`);
    await page.getByRole('textbox', { name: 'Description' }).fill('Saved on the way');
    const left = page.waitForURL(list);
    await page.route(`**/api/v1/videos/${id}?*`, (route) => left.then(() => route.continue()));
    await save.click();
    await page.getByRole('link', { name: 'Videos', exact: true }).click();
    await expect(saved).toBeVisible();
    await page.getByRole('link', { name: 'Upload' }).first().click();
    await expect(page).toHaveURL(`${session.base}/upload`);
    await page.goBack();
    await expect(page).toHaveURL(list);
  });
});

test('somebody finds a video, downloads it and deletes it', async ({ owner: { id, session, page, card } }) => {
  await test.step('the search finds the video and shows its picture', async () => {
    await session.visit('/');
    await expect(card).toBeVisible();
    await session.picture('library');
    await page.getByRole('combobox', { name: 'Search' }).fill(TITLE);
    await page.keyboard.press('Enter');
    await expect(page.getByRole('heading', { name: `for “${TITLE}”` })).toBeVisible();
    await expectLoaded(card.locator('img').first());
    await session.picture('library-search');
  });

  await test.step('the original comes back byte for byte, and the sound comes alone', async () => {
    await session.visit(`/v/${id}`);
    async function download(name) {
      await page.getByRole('button', { name: 'Download', exact: true }).click();
      await session.picture('download');
      return (await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name }).click()]))[0];
    }
    const original = await readFile(await (await download(/^Original file/)).path());
    expect(original.equals(await readFile(prepared('long.mp4')))).toBe(true);
    expect((await download(/^Sound only/)).suggestedFilename()).toMatch(/\.m4a$/);
  });

  await test.step('the deleted video is gone from the page and from the server', async () => {
    await pickAction(page, 'Delete');
    await expect(page.getByText('is in the trash.')).toBeVisible();
    await expect(page).toHaveURL(`${session.base}/`);
    await expect(page.locator('main h1')).toBeVisible();
    await expect(page.locator('[aria-busy=true]')).toHaveCount(0);
    await expect(card).toHaveCount(0);
    await expect(session.send('GET', `/videos/${id}`)).rejects.toThrow('answered 404');
    await session.visit(`/v/${id}`);
    await expect(page.getByRole('heading', { name: 'This video is not available' })).toBeVisible();
    await session.picture('watch-gone');
  });
});

function expectLoaded(image) {
  return expect.poll(() => image.evaluate(({ complete, naturalWidth }) => complete && naturalWidth > 0)).toBe(true);
}
