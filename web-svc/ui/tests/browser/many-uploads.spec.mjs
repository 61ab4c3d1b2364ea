/** A family's clips: every chosen file is accounted for. */

import { mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { button, heading } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { activate } from './support/keyboard-steps.mjs';
import { ADMIN, PATIENCE_MS, WIDTHS } from './support/session.mjs';
import { chooseWith, holdPatches, paddedClip, UPLOAD_ADDRESS } from './support/upload-steps.mjs';

/** More than the page announces to the server at once. */
const CLIPS = Number(process.env.TRITON_CLIPS ?? 32);
const DAMAGED = [2, Math.ceil(CLIPS / 2), CLIPS];
const SENT = { timeout: PATIENCE_MS + CLIPS * 1000 };

const test = base.extend({
  parent: async ({ installation, openSession }, use) => {
    await installation.withAccounts(ADMIN).startWeb('--transcode-slots', '0');
    const parent = await openSession({ as: ADMIN });
    parent.page.on('dialog', (dialog) => void dialog.accept());
    await parent.page.setViewportSize(WIDTHS.phone);
    await parent.visit('/upload');
    await use(parent);
  },

  write: async ({ installation }, use) => {
    await use(async (name, content) => {
      const file = path.join(installation.dir, name);
      await mkdir(path.dirname(file), { recursive: true });
      await writeFile(file, content);
      return file;
    });
  },
});

test('a folder goes through a lost connection and a reload, and each clip arrives once', async ({ parent, write }) => {
  test.setTimeout(5 * SENT.timeout);
  const { page, context } = parent;
  const good = [];
  for (let number = 1; number <= CLIPS; number++) {
    const clip = await paddedClip(8 + number);
    await write(`Summer/Clip ${number}.mp4`, DAMAGED.includes(number) ? clip.subarray(0, 100) : clip);
    if (!DAMAGED.includes(number)) good.push(`Clip ${number}`);
  }
  const folder = path.dirname(await write('Summer/Beach.jpg', 'a photo'));

  await test.step('the upload continues after the connection was lost', async () => {
    const release = await holdAfter(page, CLIPS / 8, () => chooseWith(button(page, 'Choose a folder'), folder));
    await context.setOffline(true);
    release();
    await expect(page.getByText('You are offline')).toBeVisible();
    await activate(page.getByText('1 file is not a video'));
    await expect(page.getByText('Summer/Beach.jpg')).toBeVisible();
    await holdAfter(page, CLIPS / 8, () => context.setOffline(false));
  });

  await test.step('after a reload, the page knows even the files that had not begun', async () => {
    await page.reload();
    await page.unrouteAll({ behavior: 'ignoreErrors' });
    const counts = await page.getByText(/arrived · 1 failed · .* not sent/).textContent();
    expect(counts.match(/\d+/g).reduce((sum, count) => sum + Number(count), 0)).toBe(CLIPS);
    const [names] = await Promise.all([page.waitForEvent('download'), activate(button(page, 'Save their names'))]);
    expect(await readFile(await names.path(), 'utf8')).toContain(`Clip ${CLIPS}.mp4`);
    await parent.picture('many-uploads-missing');
  });

  await test.step('the same folder sends the rest, and the page names the damaged clips', async () => {
    await chooseWith(button(page, 'Choose the folder again'), folder);
    await expect(heading(page, '3 files did not arrive')).toBeVisible(SENT);
    await expect(page.locator('li[data-stage=stopped] .title')).toHaveText(DAMAGED.map((number) => `Clip ${number}.mp4`));
    await expect(page.getByText('You can close this tab.')).toHaveCount(0);
    expect(await storedTitles(parent)).toEqual(good.toSorted());
    await parent.picture('many-uploads-damaged');
  });

  await test.step('without the list, the folder sends only a new clip, into the same collection', async () => {
    await activate(button(page, 'Remove them'));
    await expect(page.getByText('You can close this tab.')).toBeVisible();
    await page.reload();
    await write('Summer/A new clip.mp4', await paddedClip(8));
    await chooseWith(button(page, 'Choose a folder'), folder);
    await expect(page.getByText(`1 arrived · ${good.length} there already · 3 failed`)).toBeVisible(SENT);
    expect(await storedTitles(parent)).toEqual(['A new clip', ...good].toSorted());
    expect((await parent.send('GET', '/collections?mine=true')).items).toMatchObject([{ title: 'Summer' }]);
  });

  await test.step('after the collection is shared, a new clip of that folder stays private', async () => {
    const [shared] = (await parent.send('GET', '/collections?mine=true')).items;
    await parent.send('PATCH', `/collections/${shared.id}`, { visibility: 'public' });
    await button(page, 'Remove them').click();
    await page.reload();
    await write('Later/Summer/A new clip.mp4', await paddedClip(8));
    await chooseWith(button(page, 'Choose a folder'), path.dirname(await write('Later/Summer/Bath.mp4', await paddedClip(9 + CLIPS))));
    await expect(heading(page, '1 video uploaded')).toBeVisible();
    expect((await parent.send('GET', '/videos?mine=true&limit=1')).items).toMatchObject([
      { title: 'Bath', home: { visibility: 'private' } },
    ]);
  });
});

test('clips of the same name and size all arrive, and a collection shows only its own', async ({ parent, write }) => {
  const { page } = parent;
  const clip = await paddedClip(100_000);
  const choose = async (lastByte) => {
    const file = await write(`${lastByte}/00001.mp4`, clip.fill(lastByte, clip.length - 1));
    await chooseWith(button(page, 'Choose files'), file);
  };
  const release = await holdPatches(page);
  await choose(1);
  await choose(2);
  await expect(heading(page, 'Uploading 2 videos')).toBeVisible();
  release();
  await expect(heading(page, '2 videos uploaded')).toBeVisible();
  await choose(3);
  await expect(heading(page, '3 videos uploaded')).toBeVisible();

  const { id } = await parent.send('POST', '/collections', { title: 'Biology' });
  await page.evaluate(
    (href) => document.body.appendChild(Object.assign(document.createElement('a'), { href })).click(),
    `/upload?collection=${id}`,
  );
  await expect(page.getByText('In the collection Biology')).toBeVisible();
  await expect(page.locator('li[data-stage]')).toHaveCount(0);
});

/** Lets so many files pass after `start`, and holds the next ones. Returns a function that cuts the held requests off. */
async function holdAfter(page, count, start) {
  const held = [];
  let passed = 0;
  await page.route(UPLOAD_ADDRESS, (route) => {
    const isHeld = route.request().method() === 'PATCH' && passed++ >= count;
    return isHeld ? held.push(route) : route.continue();
  });
  await start();
  await expect.poll(() => held.length, SENT).toBeGreaterThanOrEqual(2);
  return () => held.forEach((route) => void route.abort());
}

async function storedTitles(parent) {
  const titles = [];
  let cursor = '';
  do {
    const list = await parent.send('GET', `/videos?mine=true&state=queued&limit=100${cursor && `&cursor=${cursor}`}`);
    titles.push(...list.items.map(({ title }) => title));
    cursor = list.next_cursor;
  } while (cursor);
  return titles.sort();
}
