/** A site whose catalog has gone back in time, and one whose storage has lost files. */

import { copyFile, glob, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from './support/fixtures.mjs';
import { ADMIN } from './support/session.mjs';

test('an older catalog closes the site until an administrator opens it', async ({ installation, openSession }) => {
  const [id] = await installation.withAccounts(ADMIN).startWithShortVideos([{ title: 'Sports day', visibility: 'public' }]);
  const catalog = path.join(installation.dataDir, 'catalog.db');
  const copy = path.join(installation.dir, 'older.db');
  await installation.switchOff('web', 'SIGTERM');
  await copyFile(catalog, copy);
  await installation.startWeb();
  await (await openSession({ as: ADMIN })).send('PATCH', `/videos/${id}`, { visibility: 'private' });
  await installation.switchOff('web', 'SIGTERM');
  for await (const file of glob(`${catalog}*`)) await rm(file);
  await rename(copy, catalog);
  await installation.startWeb();

  const session = await openSession();
  const { page } = session;
  await test.step('a visitor sees nothing of the video', async () => {
    await session.visit(`/v/${id}`);
    await expect(page.getByRole('heading', { name: 'This site is closed for now' })).toBeVisible();
    expect(await page.content()).not.toContain('Sports day');
    await session.picture('site-closed');
  });

  await test.step('the administrator signs in, and learns the gap', async () => {
    await page.getByRole('link', { name: 'Sign in as an administrator' }).click();
    await page.getByLabel('User name').fill(ADMIN.name);
    await page.getByLabel('Password', { exact: true }).fill(ADMIN.password);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await expect(page.getByRole('heading', { level: 1 })).toContainText('The site is closed after a restore');
    await expect(page.getByText(/All changes between .+ and .+ are undone/)).toBeVisible();
    await session.picture('machines-closed');
    await session.audit('a closed site');
  });

  await test.step('she makes the video private again, and opens the site', async () => {
    await session.send('PATCH', `/videos/${id}`, { visibility: 'private' });
    await page.getByRole('button', { name: 'Open the site' }).click();
    await expect(page.getByRole('heading', { level: 1 })).not.toContainText('closed');
    expect((await fetch(`${installation.url}/api/v1/videos/${id}`)).status).toBe(404);
  });
});

test('a video without its files says so, and Machines names it', async ({ installation, openSession }) => {
  const [id] = await installation.withAccounts(ADMIN).startWithShortVideos([{ title: 'Sports day' }]);
  await installation.switchOff('web', 'SIGTERM');
  for await (const file of glob(path.join(installation.dataDir, 'node/blobs/*/*'))) await rm(file);
  await installation.startWeb();

  const session = await openSession({ as: ADMIN });
  const { page } = session;
  await session.visit('/machines');
  await expect(page.getByText('The storage has lost files of 1 video').first()).toBeVisible();
  await session.picture('machines-lost-files');
  await page.getByRole('link', { name: 'Sports day' }).first().click();
  await expect(page).toHaveURL(new RegExp(id));
  await expect(page.getByText('The files of this video are lost')).toBeVisible();
  await session.picture('watch-lost-files');
});
