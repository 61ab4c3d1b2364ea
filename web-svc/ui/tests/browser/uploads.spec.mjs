/** Uploads as they happen: strange files, closed browsers, lost connections, and people who change their mind. */

import { utimes, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { test as base, expect } from './support/fixtures.mjs';
import { ENCODING_MS } from './support/installation.mjs';
import { WIDTHS } from './support/session.mjs';
import { chooseWith, holdPatches, paddedClip, UPLOAD_ADDRESS } from './support/upload-steps.mjs';

const LETTER = 'This is a letter, not a video.\n'.repeat(200);
/** The server checks each file with ffprobe, which takes long on a busy machine. */
const CHECKED = { timeout: ENCODING_MS };

const test = base.extend({
  session: async ({ installation, openSession }, use) => {
    await installation.startWeb();
    const session = await openSession();
    // Leaving the page during an upload asks first.
    session.page.on('dialog', (dialog) => void dialog.accept());
    await use(session);
  },

  /** Writes a file, by default a video that differs from all others, and returns its path. */
  write: async ({ installation }, use) => {
    let padding_bytes = 100_000;
    await use(async (name, content) => {
      const file = path.join(installation.dir, name);
      await writeFile(file, content ?? (await paddedClip(padding_bytes++)));
      return file;
    });
  },
});

const row = (page, name) => page.locator('li[data-stage]', { hasText: name });
const choose = (page, ...files) => page.getByLabel('Video files').setInputFiles(files);

test('of a heap of strange files, the videos arrive and the others say what is wrong', async ({ session, write }) => {
  const { page } = session;
  const party = await write('Party 🎬.mp4');
  await session.visit('/upload');
  await choose(page, party, await write('nothing.mp4', ''), await write('letter.mp4', LETTER));
  await drop(page, 'Plan.pptx', 'slides');
  await expect(row(page, 'nothing.mp4')).toContainText('This file is empty');
  await expect(row(page, 'letter.mp4')).toContainText('This file cannot be used', CHECKED);
  await expect(row(page, 'Plan.pptx')).toContainText('Export the slides as MP4 first.', CHECKED);
  const id = await idAtStage(page, 'Party 🎬', 'received');
  await choose(page, party);
  await expect(page.getByText('1 file is already in the list.')).toBeVisible();
  await expect(page.locator('li[data-stage]')).toHaveCount(4);
  await session.picture('upload-strange-files');
  await session.audit('the list of uploads');

  await test.step('a phone shows the details in a dialog', async () => {
    await page.setViewportSize(WIDTHS.phone);
    await page.getByRole('button', { name: 'Party 🎬', exact: true }).click();
    await expect(page.getByRole('dialog').getByRole('link', { name: 'Watch' })).toBeVisible({ timeout: ENCODING_MS });
    await session.picture('upload-details');
    await page.keyboard.press('Escape');
  });

  await test.step('the file of a deleted video can be uploaded again', async () => {
    await session.ready(id);
    await session.send('DELETE', `/videos/${id}?now=true`);
    await choose(page, party);
    await expect(page.locator(`li[data-video="${id}"]`)).toHaveCount(0);
    expect(await idAtStage(page, 'Party 🎬', 'received')).not.toBe(id);
  });

  await test.step('German tells a cut-off video from a text', async () => {
    await page.addInitScript(() => Object.defineProperty(navigator, 'languages', { value: ['de'] }));
    await page.reload();
    const cutOff = await write('Anfang.mp4', (await paddedClip(8)).subarray(0, 600));
    await page.getByLabel('Videodateien').setInputFiles([cutOff, await write('Brief.mp4', LETTER)]);
    await expect(row(page, 'Anfang')).toContainText('beschädigt oder unvollständig', CHECKED);
    await expect(row(page, 'Brief')).toContainText('Das ist kein Video', CHECKED);
    await session.picture('upload-german-faults');
  });
});

test('people change their mind about uploads', async ({ session, write }) => {
  const { page } = session;

  await test.step('a cancelled upload comes back with Undo, and otherwise leaves nothing behind', async () => {
    await session.visit('/upload');
    await holdPatches(page);
    await choose(page, await write('Regretted.mp4'));
    const cancel = page.getByRole('button', { name: 'Cancel the upload: Regretted' });
    await cancel.click();
    await expect(row(page, 'Regretted')).toHaveCount(0);
    await page.getByRole('button', { name: 'Undo' }).click();
    const id = await idAtStage(page, 'Regretted', 'sending');
    await cancel.click();
    const deleted = page.waitForResponse((answer) => answer.request().method() === 'DELETE' && answer.url().includes(id));
    await page.locator('.toast').getByRole('button', { name: 'Close' }).click();
    expect((await deleted).status()).toBe(204);
    expect((await fetch(`${session.base}/api/v1/videos/${id}`)).status).toBe(404);
  });

  await test.step('an interrupted upload can be deleted on the home page', async () => {
    const id = await createUpload(session, 5);
    await session.visit('/');
    await page.locator(`li[data-video="${id}"]`).getByRole('button').click();
    await page.getByRole('menuitem', { name: 'Delete' }).click();
    await expect(page.getByText(/^Upload of .* cancelled/)).toBeVisible();
    await page.reload();
    await expect(page.getByText('Your videos will appear here')).toBeVisible();
  });
});

test('after a reload, the page lists the upload and sends only the missing bytes', async ({ session, write }) => {
  const { page } = session;
  const content = await paddedClip(100_000);
  const half_bytes = Math.ceil(content.length / 2);
  const file = await write('Resumed.mp4', content);
  await session.visit('/upload');
  // The first request delivers only half of the file, and the second one hangs.
  await holdPatches(page);
  await page.route(UPLOAD_ADDRESS, async (route) => {
    if (route.request().headers()['upload-offset'] !== '0') return route.fallback();
    await route.fulfill({ response: await route.fetch({ postData: content.subarray(0, half_bytes) }) });
  });
  await choose(page, file);
  await expect(row(page, 'Resumed').getByRole('progressbar')).toHaveAttribute('aria-valuenow', '50');
  await page.reload();
  await expect(row(page, 'Resumed').getByText('The browser was closed. Choose the file again to continue at 50 %')).toBeVisible();
  await session.picture('upload-interrupted');
  await session.audit('an interrupted upload');
  await page.unrouteAll({ behavior: 'ignoreErrors' });

  // Like an iPhone, which gives a video a new date each time somebody chooses it.
  await utimes(file, new Date(), new Date('2020-01-01'));
  const sent = [];
  page.on('request', (request) => request.url().includes('/api/v1/uploads') && request.method() !== 'HEAD' && sent.push(request));
  await chooseWith(page.getByRole('button', { name: 'Choose file: Resumed' }), file);
  const id = await idAtStage(page, 'Resumed', 'received');
  expect(
    sent.map((request) => request.method()),
    'no new upload has begun',
  ).toEqual(['PATCH']);
  const rest = { 'upload-offset': String(half_bytes), 'content-length': String(content.length - half_bytes) };
  expect(await sent[0].allHeaders()).toMatchObject(rest);
  const download = await fetch(`${session.base}/api/v1/videos/${id}/download`);
  expect(content.equals(new Uint8Array(await download.arrayBuffer())), 'the original is the file').toBe(true);

  await test.step('a tab that was closed during the check finds the video, although the server has forgotten the upload', async () => {
    await remember(session, { id, name: 'Resumed.mp4', size_bytes: content.length });
    await page.route(UPLOAD_ADDRESS, (route) => route.fulfill({ status: 404 }));
    await page.reload();
    expect(await idAtStage(page, 'Resumed', 'received')).toBe(id);
  });
});

test('an upload continues by itself after the network was cut in the middle of a request', async ({ session, write }) => {
  const { page } = session;
  const content = await paddedClip(100_000);
  const half_bytes = Math.ceil(content.length / 2);
  const offsets = [];
  let isCut = false;
  // The server gets half of the file, and the browser no answer.
  await page.route(UPLOAD_ADDRESS, async (route) => {
    if (isCut) return route.abort('connectionreset');
    if (route.request().method() !== 'PATCH') return route.continue();
    offsets.push(Number(route.request().headers()['upload-offset']));
    if (offsets.length > 1) return route.continue();
    await route.fetch({ postData: content.subarray(0, half_bytes) });
    isCut = true;
    await route.abort('connectionreset');
  });
  await session.visit('/upload');
  await choose(page, await write('Tunnel.mp4', content));
  await expect(row(page, 'Tunnel')).toContainText('No connection. Continues by itself');
  isCut = false;
  const id = await idAtStage(page, 'Tunnel', 'received');
  expect(offsets).toEqual([0, half_bytes]);
  const download = await fetch(`${session.base}/api/v1/videos/${id}/download`);
  expect(content.equals(new Uint8Array(await download.arrayBuffer())), 'the original is the file').toBe(true);
});

test('files can be dropped on every page', async ({ session }) => {
  const { page } = session;
  const id = await createUpload(session, LETTER.length);
  await session.visit('/healthz');
  await remember(session, { id, name: 'Dropped.mp4', size_bytes: LETTER.length });
  await session.visit('/');
  await expect(page.getByRole('link', { name: 'Upload', exact: true }).first()).toBeVisible();

  await test.step('the page takes files of others, but not its own pictures', async () => {
    await expect.poll(() => page.evaluate(acceptsFileAfter, [])).toBe(true);
    expect(await page.evaluate(acceptsFileAfter, ['dragstart'])).toBe(false);
  });

  await test.step('a dropped file continues its interrupted upload', async () => {
    const continued = page.waitForRequest((request) => request.method() === 'PATCH' && request.url().endsWith(`/uploads/${id}`));
    await drop(page, 'Dropped.mp4', LETTER);
    await continued;
    await expect(row(page, 'Dropped')).toContainText('This file cannot be used', CHECKED);
    await expect(page.locator('li[data-stage]')).toHaveCount(1);
  });
});

test('a video is described and shared during its upload', async ({ session, write }) => {
  const { page } = session;
  const details = page.getByRole('complementary');
  // The code of the home page has to load before the connection is lost.
  await session.visit('/');
  await page.getByRole('link', { name: 'Upload the first video' }).click();
  const release = await holdPatches(page);
  await choose(page, await write('Edited.mp4'));
  // Without an id, the details would be a part of the request that creates the upload.
  const id = await idAtStage(page, 'Edited', 'sending');

  await test.step('details are saved without a button, and fit a small window', async () => {
    await page.getByLabel('Title').fill('Summer concert');
    await page.getByRole('radio', { name: /^Anyone with the link/ }).check();
    const saved = { state: 'uploading', title: 'Summer concert', visibility: 'unlisted' };
    await expect.poll(() => session.send('GET', `/videos/${id}`)).toMatchObject(saved);
    await expect(details.getByText('Saved')).toBeVisible();

    await page.setViewportSize({ width: 1280, height: 640 });
    await expect(async () => {
      const { y, height } = await page.getByRole('group', { name: 'Who can watch' }).boundingBox();
      expect(y + height, 'the end of the choices').toBeLessThan(640);
      const hidden_px = await details.evaluate((panel) => panel.scrollHeight - panel.clientHeight);
      expect(hidden_px, 'the details scroll with the page').toBe(0);
    }).toPass();
    await page.setViewportSize(WIDTHS.desktop);
  });

  await test.step('the details show a change from the dialog for sharing', async () => {
    await page.getByRole('button', { name: 'Copy link: Summer concert' }).click();
    await expect(page.getByText('Link copied. The link works only on this computer.')).toBeVisible();
    await page.getByRole('button', { name: 'Share: Summer concert' }).click();
    const dialog = page.getByRole('dialog', { name: 'Share “Summer concert”' });
    await dialog.getByRole('group', { name: 'Who can watch' }).getByRole('button').click();
    await dialog.getByRole('radio', { name: /^Everyone/ }).check();
    await expect(dialog.getByText('Saved', { exact: true })).toBeVisible();
    await page.keyboard.press('Escape');
    await expect(details.getByRole('radio', { name: /^Everyone/ })).toBeChecked();
  });

  await test.step('the upload survives a lost connection and other pages', async () => {
    await session.context.setOffline(true);
    release();
    await expect(row(page, 'Summer concert')).toContainText('No connection. Continues by itself');
    await session.picture('upload-offline');
    await page.getByRole('link', { name: 'Home', exact: true }).first().click();
    await expect(page.getByRole('heading', { level: 1, name: 'Home' })).toBeVisible();
    await expect(page.getByRole('link', { name: /^\d+ %/ }).first()).toBeVisible();
    await session.context.setOffline(false);
    await page
      .getByRole('link', { name: /^(\d+ %|Upload)/ })
      .first()
      .click();
    expect(await idAtStage(page, 'Summer concert', 'received')).toBe(id);
  });
});

test('several files get their audience together, and the screen stays on until everything is sent', async ({ session, write }) => {
  const { page } = session;
  await page.addInitScript(() => {
    window.lockCalls = [];
    const request = async () => {
      window.lockCalls.push('request');
      return { release: async () => void window.lockCalls.push('release') };
    };
    Object.defineProperty(navigator, 'wakeLock', { value: { request } });
  });
  const lockCalls = () => page.evaluate(() => window.lockCalls);
  const names = ['Overture', 'Dance', 'Encore'];
  await session.visit('/upload');
  const release = await holdPatches(page);
  await choose(page, ...(await Promise.all(names.map((name) => write(`${name}.mp4`)))));
  await page.getByRole('button', { name: 'Select all' }).click();
  await expect(page.getByRole('heading', { name: '3 videos', exact: true })).toBeVisible();
  await page.getByRole('radio', { name: /^Anyone with the link/ }).check();
  await session.audit('details of several uploads');
  await expect.poll(lockCalls).toEqual(['request']);

  release();
  for (const name of names) {
    const id = await idAtStage(page, name, 'received');
    await expect(page.getByRole('complementary').getByText('Saved')).toBeVisible();
    expect(await session.send('GET', `/videos/${id}`)).toMatchObject({ visibility: 'unlisted' });
  }
  await expect.poll(lockCalls).toEqual(['request', 'release']);
});

/** Waits until an upload is at this stage and has a video, and returns the id of that video. */
async function idAtStage(page, name, stage) {
  const found = page.locator(`li[data-stage=${stage}][data-video]`, { hasText: name });
  await expect(found).toBeVisible(CHECKED);
  return found.getAttribute('data-video');
}

/** Begins an upload without sending a byte, and returns its id. */
async function createUpload(session, size_bytes) {
  const headers = { 'tus-resumable': '1.0.0', 'upload-length': String(size_bytes) };
  const answer = await fetch(`${session.base}/api/v1/uploads`, { method: 'POST', headers });
  expect(answer.status).toBe(201);
  return answer.headers.get('location').split('/').pop();
}

/** Lets the page believe that an earlier visit has begun this upload. */
async function remember(session, upload) {
  const { user } = await session.send('GET', '/session');
  const begun = { ...upload, person: user?.id ?? null };
  await session.page.evaluate((stored) => localStorage.setItem(`upload:${stored.id}`, JSON.stringify(stored)), begun);
}

function drop(page, name, content) {
  return page.evaluate(
    (file) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([file.content], file.name));
      for (const type of ['dragover', 'drop'])
        document.body.dispatchEvent(new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true }));
    },
    { name, content },
  );
}

/** Runs in the page. Returns true if the page would take a file whose drag has begun with these events. */
function acceptsFileAfter(types) {
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([], 'logo.svg'));
  const send = (type) => document.body.dispatchEvent(new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true }));
  types.forEach(send);
  // The page accepts a file by preventing the browser's reaction.
  return !send('dragover');
}
