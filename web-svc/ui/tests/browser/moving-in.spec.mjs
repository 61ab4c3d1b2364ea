/** Lectures go from a folder to a class in a few clicks, and pupils hand videos in. */

import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { Installation, prepared } from './support/installation.mjs';
import { ADMIN, Session, WIDTHS } from './support/session.mjs';

const CLICKS_MAX = 10;
/** The server checks each file with a low priority, which takes long on a busy machine. */
const UPLOADS_MS = 300_000;
const SLOW_SAVE_MS = 1_500;
const CLASS = 'Class 7b';
const PUPIL = { name: 'ada', password: 'a long password of ada' };
const SRT = '1\n00:00:00,100 --> 00:00:00,900\nHello\n';

describe('moving in', () => {
  let installation, teacher, pupil, clip;
  let fileCount = 0;

  before(async () => {
    installation = await Installation.create();
    // Nothing has to play here.
    await installation.startWeb('--transcode-slots', '0');
    [teacher, pupil] = await Promise.all([Session.open(installation.url), Session.open(installation.url)]);
    await send(teacher, 'POST', '/setup', ADMIN);
    await send(teacher, 'POST', '/users', { ...PUPIL, role: 'viewer', groups: [CLASS] });
    await send(pupil, 'POST', '/session', PUPIL);
    clip = await readFile(prepared('short.mp4'));
  });

  after(async () => {
    await Promise.all([teacher?.close(), pupil?.close()]);
    await installation.close();
  });

  async function send(person, method, address, data) {
    const answer = await person.context.request.fetch(`${person.base}/api/v1${address}`, { method, data });
    assert.ok(answer.ok(), `${method} ${address}: ${await answer.text()}`);
    return answer.status() === 204 ? null : answer.json();
  }

  const videosOf = async (person, id) => (await send(person, 'GET', `/collections/${id}/videos`)).items;
  const button = (person, name) => person.page.getByRole('button', { name, exact: true });

  /** Writes a video that differs from all others in its size, unless it gets a content. */
  async function write(name, content) {
    const padding = Buffer.alloc(8 + (fileCount += 1));
    padding.writeUInt32BE(padding.length);
    padding.write('free', 4);
    const file = path.join(installation.dir, name);
    await mkdir(path.dirname(file), { recursive: true });
    await writeFile(file, content ?? Buffer.concat([clip, padding]));
    return file;
  }

  async function choose(person, control, files) {
    const chooser = person.page.waitForEvent('filechooser');
    await control.click();
    await (await chooser).setFiles(files);
  }

  /** Takes `count` lectures to the class. `start` leads from the upload page to the dialog for sharing. */
  async function shareLectures(name, count, viewport, start) {
    const { page } = teacher;
    const titles = Array.from({ length: count }, (_, i) => `${name} ${i + 1}`);
    const files = await Promise.all(titles.toSorted().map((title) => write(`${name}/${title}.mp4`)));
    files.push(await write(`${name}/${name} 2.de.srt`, SRT));
    await page.setViewportSize(viewport);
    await teacher.visit('/');
    await page.evaluate(() => {
      window.clicks = 0;
      addEventListener('pointerdown', () => (window.clicks += 1), true);
    });
    await page.getByRole('link', { name: 'Upload', exact: true }).filter({ visible: true }).first().click();
    await start(files);
    // A busy server saves the audience after the next page has opened.
    const late = async (route) => {
      if (route.request().method() === 'PATCH') await setTimeout(SLOW_SAVE_MS);
      await route.continue();
    };
    await page.route(/\/api\/v1\/collections\/[^/]+$/, late);
    const dialog = page.getByRole('dialog');
    await dialog.getByRole('combobox').click();
    await page.getByRole('option', { name: CLASS }).click();
    await dialog.getByRole('button', { name: `Remove ${CLASS}` }).waitFor();
    await dialog.getByRole('button', { name: 'Done' }).click();
    // The system's own dialog needs two more: one to select, and one to confirm.
    const clicks = (await page.evaluate(() => window.clicks)) + 2;
    assert.ok(clicks <= CLICKS_MAX, `${clicks} clicks`);
    const id = new URL(page.url()).pathname.split('/').pop();
    await page.locator('a[href="/upload"]').filter({ visible: true }).first().click();
    await page.getByRole('heading', { name: `${count} videos uploaded` }).waitFor({ timeout: UPLOADS_MS });
    await page.getByText(new RegExp(`Who can watch: .*${CLASS}`)).waitFor();
    await page.unrouteAll();
    const videos = await videosOf(teacher, id);
    assert.deepEqual([...new Set(videos.map((video) => video.visibility))], ['private']);
    assert.equal(videos[1].captions[0]?.language, 'de');
    await pupil.page.setViewportSize(viewport);
    await pupil.visit(`/c/${id}`);
    await pupil.page.getByRole('heading', { name, exact: true }).waitFor();
    const links = pupil.page.getByRole('main').getByText(new RegExp(`^${name} \\d+$`));
    await links.nth(count - 1).waitFor();
    assert.deepEqual(await links.allInnerTexts(), titles);
    return clicks;
  }

  test('25 lectures go from a folder to a class on a desktop', async (context) => {
    await write('Biology/notes.pdf', 'notes');
    const clicks = await shareLectures('Biology', 25, WIDTHS.desktop, async ([first]) => {
      await choose(teacher, button(teacher, 'Choose a folder'), path.dirname(first));
      await teacher.page.getByRole('link', { name: 'Share the collection' }).click();
    });
    context.diagnostic(`${clicks} clicks`);
    await teacher.picture('upload-folder');
  });

  test('10 chosen files go to a class on a phone', async (context) => {
    const clicks = await shareLectures('Physics', 10, WIDTHS.phone, async (files) => {
      await choose(teacher, button(teacher, 'Choose files'), files);
      await teacher.page.getByText('Share these 10 videos together').waitFor();
      await teacher.screenshot('upload-offer');
      await button(teacher, 'Create and share').click();
    });
    context.diagnostic(`${clicks} clicks`);
  });

  test('a dropped folder becomes a collection, takes more files, and says which are there already', async () => {
    const { page } = teacher;
    const first = await write('Trip/Day 1.mp4');
    await write('Trip/Day 1.srt', 'no captions');
    await teacher.page.setViewportSize(WIDTHS.desktop);
    await teacher.visit('/upload');
    await button(teacher, 'Choose files').waitFor();
    await teacher.picture('upload-empty');
    const devtools = await teacher.context.newCDPSession(page);
    const data = { items: [], files: [path.dirname(first)], dragOperationsMask: 1 };
    for (const type of ['dragEnter', 'dragOver', 'drop']) await devtools.send('Input.dispatchDragEvent', { type, x: 600, y: 300, data });
    await page.getByText('The captions Day 1.srt were not added.').waitFor({ timeout: UPLOADS_MS });
    const id = (await page.getByRole('main').getByRole('link', { name: 'Trip' }).getAttribute('href')).split('/').pop();
    await teacher.visit(`/upload?collection=${id}`);
    await page.getByText('In the collection Trip').waitFor();
    await choose(teacher, button(teacher, 'Choose files'), [first, await write('Copy.mp4', await readFile(first))]);
    await page.getByText('1 file is already in the collection.').waitFor();
    await page.getByText('This file is already there.').waitFor({ timeout: UPLOADS_MS });
    const described = (await videosOf(teacher, id)).map(({ title, visibility }) => `${title} ${visibility}`);
    assert.deepEqual(described, ['Day 1 private', 'Copy private']);
    await teacher.picture('upload-duplicate');
    await teacher.audit('uploads into a collection');
    await button(teacher, 'Delete this copy').click();
    await page.getByText('The copy is in the trash.').waitFor();
    assert.equal((await videosOf(teacher, id)).length, 1);

    await teacher.visit(`/c/${id}`);
    await page.getByRole('link', { name: 'Add videos' }).waitFor();
    data.files = [await write('Day 2.mp4')];
    for (const type of ['dragEnter', 'dragOver', 'drop']) await devtools.send('Input.dispatchDragEvent', { type, x: 600, y: 300, data });
    await page.getByRole('heading', { name: '1 video uploaded' }).waitFor({ timeout: UPLOADS_MS });
    assert.equal((await videosOf(teacher, id)).at(-1).title, 'Day 2');
  });

  test('pupils hand videos in with and without an account, also after the page was closed', async () => {
    const { page } = pupil;
    const { id } = await send(teacher, 'POST', '/collections', { title: 'Experiments', visibility: 'public' });
    const link = await send(teacher, 'POST', `/collections/${id}/hand-in-links`, { name: 'Homework 3', quota_bytes: 500_000 });
    const address = new URL(link.url).pathname;
    await pupil.visit(address);
    await page.getByText('You hand in as ada.').waitFor();
    await choose(pupil, button(pupil, 'Choose videos'), await write('Seeds.mp4'));
    await button(pupil, 'Hand in 1 video').click();
    await page.getByText('Your video has arrived').waitFor({ timeout: UPLOADS_MS });

    await pupil.context.clearCookies();
    await pupil.visit(address);
    const volcano = await write('Volcano.mp4');
    const wrong = [await write('Large.mp4', Buffer.alloc(600_000)), await write('Letter.mp4', 'A letter.\n'.repeat(300))];
    await choose(pupil, button(pupil, 'Choose videos'), [wrong[0], wrong[1], volcano]);
    await page.getByText('there is only room for').waitFor();
    await button(pupil, 'Hand in 2 videos').click();
    assert.equal(await page.locator('li[data-stage="chosen"]').count(), 3, 'the name comes first');
    await pupil.picture('hand-in');
    await pupil.audit('the page for handing in');
    await page.setViewportSize(WIDTHS.phone);
    await page.getByLabel('Your name').fill('Ben Öz');
    await page.route('**/api/v1/uploads/*', (route) =>
      route.request().postDataBuffer()?.includes('A letter') || route.request().method() === 'HEAD' ? route.continue() : route.abort(),
    );
    await button(pupil, 'Hand in 2 videos').click();
    await page.getByText('This file cannot be used').waitFor({ timeout: UPLOADS_MS });
    await page.getByText('No connection').waitFor();
    await pupil.screenshot('hand-in-offline');
    page.once('dialog', (dialog) => void dialog.accept());
    await pupil.visit(address);
    await page.unrouteAll();
    await choose(pupil, button(pupil, 'Choose file'), volcano);
    await page.getByText('Your video has arrived').waitFor({ timeout: UPLOADS_MS });
    await pupil.picture('hand-in-done');

    const senders = (await videosOf(teacher, id)).map(({ title, hand_in }) => [title, hand_in.from, hand_in.was_signed_in]);
    assert.deepEqual(senders, [
      ['Seeds', 'ada', true],
      ['Volcano', 'Ben Öz', false],
    ]);
    assert.deepEqual(await videosOf(pupil, id), []);
    await send(teacher, 'DELETE', `/collections/${id}/hand-in-links/${link.id}`);
    await pupil.visit(address);
    await page.getByRole('heading', { name: 'This link takes no more videos' }).waitFor();
  });

  test('no page asked another host for anything, and none failed', () => {
    assert.deepEqual(
      [teacher, pupil].flatMap((person) => [...person.foreignRequests, ...person.pageErrors]),
      [],
    );
  });
});
