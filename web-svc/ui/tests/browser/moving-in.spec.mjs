/** Lectures go from a folder to a class in a few clicks, and pupils hand videos in. */

import { mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { countClicks } from './support/clicks.mjs';
import { button } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { ENCODING_MS } from './support/installation.mjs';
import { ADA, ADMIN, WIDTHS } from './support/session.mjs';
import { chooseWith, holdPatches, paddedClip, UPLOAD_ADDRESS } from './support/upload-steps.mjs';

const CLICKS_MAX = 10;
/** The system's dialog for files needs one click to select, and one to confirm. */
const SYSTEM_CLICKS = 2;
/** The server checks each file with ffprobe, which takes long on a busy machine. */
const CHECKED = { timeout: ENCODING_MS };
const CLASS = 'Class 7b';
const SRT = '1\n00:00:00,100 --> 00:00:00,900\nHello\n';

const test = base.extend({
  teacher: async ({ installation, openSession }, use) => {
    // Nothing has to play here.
    await installation.withAccounts(ADMIN, { ...ADA, groups: [CLASS] }).startWeb('--transcode-slots', '0');
    await use(await openSession({ as: ADMIN }));
  },

  pupil: async ({ teacher, openSession }, use) => {
    await use(await openSession({ as: ADA, origin: teacher.base }));
  },

  /** Writes a file and returns its path. Without a content, it is a video that differs from all others in its size. */
  write: async ({ installation }, use) => {
    let padding_bytes = 8;
    await use(async (name, content) => {
      const file = path.join(installation.dir, name);
      await mkdir(path.dirname(file), { recursive: true });
      await writeFile(file, content ?? (await paddedClip(padding_bytes++)));
      return file;
    });
  },

  /** Takes `count` lectures to the class. `start` leads from the upload page to the dialog for sharing. */
  shareLectures: async ({ teacher, pupil, write }, use) => {
    await use(async ({ name, count, viewport, start }) => {
      const { page } = teacher;
      const titles = Array.from({ length: count }, (_, i) => `${name} ${i + 1}`);
      const files = await Promise.all(titles.toSorted().map((title) => write(`${name}/${title}.mp4`)));
      files.push(await write(`${name}/${name} 2.de.srt`, SRT));
      await page.setViewportSize(viewport);
      await teacher.visit('/');
      const clicks = await countClicks(page);
      await page.getByRole('link', { name: 'Upload', exact: true }).filter({ visible: true }).first().click();
      await start(files);

      const dialog = page.getByRole('dialog');
      await dialog.getByRole('combobox').click();
      // A busy server saves the audience after the next page has opened.
      const saveAudience = await holdPatches(page, /\/api\/v1\/collections\/[^/]+$/);
      await page.getByRole('option', { name: CLASS }).click();
      await expect(dialog.getByRole('button', { name: `Remove ${CLASS}` })).toBeVisible();
      await dialog.getByRole('button', { name: 'Done' }).click();
      expect((await clicks()) + SYSTEM_CLICKS).toBeLessThanOrEqual(CLICKS_MAX);
      const id = new URL(page.url()).pathname.split('/').pop();
      await page.locator('a[href="/upload"]').filter({ visible: true }).first().click();
      await expect(page.getByLabel('Video files')).toBeAttached();
      saveAudience();
      await expect(page.getByText(new RegExp(`Who can watch: .*${CLASS}`))).toBeVisible();
      await expect(page.getByRole('heading', { name: `${count} videos uploaded` })).toBeVisible(CHECKED);
      const expected = titles.map((title) => ({ title, visibility: 'private' }));
      expected[1].captions = [{ language: 'de' }];
      await expect.poll(() => videosOf(teacher, id)).toMatchObject(expected);

      await pupil.page.setViewportSize(viewport);
      await pupil.visit(`/c/${id}`);
      await expect(pupil.page.getByRole('heading', { name, exact: true })).toBeVisible();
      await expect(pupil.page.getByRole('main').getByText(new RegExp(`^${name} \\d+$`))).toHaveText(titles);
    });
  },
});

const videosOf = async (person, id) => (await person.send('GET', `/collections/${id}/videos`)).items;

test('25 lectures go from a folder to a class on a desktop', async ({ teacher, write, shareLectures }) => {
  const { page } = teacher;
  const folder = path.dirname(await write('Biology/notes.pdf', 'notes'));
  const start = async () => {
    await chooseWith(button(page, 'Choose a folder'), folder);
    await page.getByRole('link', { name: 'Share the collection' }).click();
  };
  await shareLectures({ name: 'Biology', count: 25, viewport: WIDTHS.desktop, start });
  await teacher.picture('upload-folder');
});

test('10 chosen files go to a class on a phone', async ({ teacher, shareLectures }) => {
  const { page } = teacher;
  const start = async (files) => {
    await chooseWith(button(page, 'Choose files'), files);
    await expect(page.getByText('Share these 10 videos together')).toBeVisible();
    await teacher.screenshot('upload-offer');
    await button(page, 'Create and share').click();
  };
  await shareLectures({ name: 'Physics', count: 10, viewport: WIDTHS.phone, start });
});

test('a dropped folder becomes a collection, takes more files, and says which are there already', async ({ teacher, write }) => {
  const { page } = teacher;
  const first = await write('Trip/Day 1.mp4');
  await write('Trip/Day 1.srt', 'no captions');
  await teacher.visit('/upload');
  await expect(button(page, 'Choose files')).toBeVisible();
  await teacher.picture('upload-empty');
  await dropFromDisk(teacher, path.dirname(first));
  await page.getByText('1 caption file was not added.').click(CHECKED);
  await expect(page.getByText('The captions Day 1.srt were not added.')).toBeVisible(CHECKED);
  const id = (await page.getByRole('main').getByRole('link', { name: 'Trip' }).getAttribute('href')).split('/').pop();

  await test.step('the same file is skipped, and a copy can be sent and deleted', async () => {
    await teacher.visit(`/upload?collection=${id}`);
    await expect(page.getByText('In the collection Trip')).toBeVisible();
    await chooseWith(button(page, 'Choose files'), [first, await write('Copy.mp4', await readFile(first))]);
    await expect(page.getByText('Everything was there already')).toBeVisible();
    await button(page.locator('li', { hasText: 'Copy.mp4 was there already.' }), 'Upload it anyway').click();
    await expect(page.getByText('This file is already there.')).toBeVisible(CHECKED);
    expect(await videosOf(teacher, id)).toMatchObject([
      { title: 'Day 1', visibility: 'private' },
      { title: 'Copy', visibility: 'private' },
    ]);
    await teacher.picture('upload-duplicate');
    await teacher.audit('uploads into a collection');
    await button(page, 'Delete this copy').click();
    await expect(page.getByText('The copy is in the trash.')).toBeVisible();
    expect(await videosOf(teacher, id)).toHaveLength(1);
  });

  await test.step('a file that is dropped on the collection joins it', async () => {
    await teacher.visit(`/c/${id}`);
    await expect(page.getByRole('button', { name: 'Add', exact: true })).toBeVisible();
    await dropFromDisk(teacher, await write('Day 2.mp4'));
    await expect(page.getByRole('heading', { name: '1 video uploaded' })).toBeVisible(CHECKED);
    expect(await videosOf(teacher, id)).toMatchObject([{ title: 'Day 1' }, { title: 'Day 2' }]);
  });
});

test('pupils hand videos in', async ({ teacher, pupil, write }) => {
  const { page } = pupil;
  const { id } = await teacher.send('POST', '/collections', { title: 'Experiments', visibility: 'public' });
  const link = await teacher.send('POST', `/collections/${id}/hand-in-links`, { name: 'Homework 3', quota_bytes: 500_000 });
  const address = new URL(link.url).pathname;
  const volcano = await write('Volcano.mp4');

  await test.step('a pupil with an account needs no name', async () => {
    await pupil.visit(address);
    await expect(page.getByText('You hand in as ada.')).toBeVisible();
    await chooseWith(button(page, 'Choose videos'), await write('Seeds.mp4'));
    await button(page, 'Hand in 1 video').click();
    await expect(page.getByText('Your video has arrived')).toBeVisible(CHECKED);
  });

  await test.step('without an account, the name comes first', async () => {
    await pupil.context.clearCookies();
    await pupil.visit(address);
    const large = await write('Large.mp4', Buffer.alloc(600_000));
    const letter = await write('Letter.mp4', 'A letter.\n'.repeat(300));
    await chooseWith(button(page, 'Choose videos'), [large, letter, volcano]);
    await expect(page.getByText('there is only room for')).toBeVisible();
    await button(page, 'Hand in 2 videos').click();
    await expect(page.getByLabel('Your name')).toBeFocused();
    await expect(page.locator('li[data-stage="chosen"]')).toHaveCount(3);
    await pupil.picture('hand-in');
    await pupil.audit('the page for handing in');
  });

  await test.step('an upload without a connection continues after the page was closed', async () => {
    await page.setViewportSize(WIDTHS.phone);
    await page.getByLabel('Your name').fill('Ben Öz');
    await page.route(UPLOAD_ADDRESS, (route) => {
      const request = route.request();
      const getsThrough = request.method() === 'HEAD' || request.postDataBuffer()?.includes('A letter');
      return getsThrough ? route.continue() : route.abort();
    });
    await button(page, 'Hand in 2 videos').click();
    await expect(page.getByText('This file cannot be used')).toBeVisible(CHECKED);
    await expect(page.getByText('No connection')).toBeVisible();
    await pupil.screenshot('hand-in-offline');
    page.once('dialog', (dialog) => void dialog.accept());
    await pupil.visit(address);
    await page.unrouteAll();
    await chooseWith(button(page, 'Choose file'), volcano);
    await expect(page.getByText('Your video has arrived')).toBeVisible(CHECKED);
    await pupil.picture('hand-in-done');
  });

  await test.step('only the teacher sees the videos, with their senders', async () => {
    expect(await videosOf(teacher, id)).toMatchObject([
      { title: 'Seeds', hand_in: { from: 'ada', was_signed_in: true } },
      { title: 'Volcano', hand_in: { from: 'Ben Öz', was_signed_in: false } },
    ]);
    expect(await videosOf(pupil, id)).toEqual([]);
  });

  await test.step('a deleted link says so', async () => {
    await teacher.send('DELETE', `/collections/${id}/hand-in-links/${link.id}`);
    await pupil.visit(address);
    await expect(page.getByRole('heading', { name: 'This link takes no more videos' })).toBeVisible();
  });
});

/** Drops a real file or folder on the page. A script of the page could not make a folder. */
async function dropFromDisk({ context, page }, file) {
  const devtools = await context.newCDPSession(page);
  const data = { items: [], files: [file], dragOperationsMask: 1 };
  for (const type of ['dragEnter', 'dragOver', 'drop']) await devtools.send('Input.dispatchDragEvent', { type, x: 600, y: 300, data });
}
