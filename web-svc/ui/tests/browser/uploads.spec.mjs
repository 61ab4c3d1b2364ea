/** Uploads as they happen: strange files, closed browsers, lost connections, and people who change their mind. */

import assert from 'node:assert/strict';
import { readFile, utimes, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { after, before, beforeEach, test } from 'node:test';
import { Installation, prepared } from './support/installation.mjs';
import { Session, WIDTHS } from './support/session.mjs';

const DEADLINE_MS = 180_000;

let installation;
/** @type {Session} */
let session;
/** @type {import('@playwright/test').CDPSession} */
let network;

before(async () => {
  installation = await Installation.start();
  session = await Session.open(installation.url);
  network = await session.context.newCDPSession(session.page);
  // Closing the tab during an upload asks first.
  session.page.on('dialog', (dialog) => void dialog.accept());
});

beforeEach(async () => {
  // The page of the previous test could store its uploads again.
  await session.visit('/healthz');
  await session.page.evaluate(() => localStorage.clear());
  await session.visit('/upload');
});

after(async () => {
  await session?.close();
  await installation?.close();
});

/** Limits the bytes per second that the page can send; -1 is no limit. @param {number} uploadThroughput */
async function limitTo(uploadThroughput, offline = false) {
  await network.send('Network.emulateNetworkConditions', { offline, latency: 0, downloadThroughput: -1, uploadThroughput });
}

/** @param {string} name @param {string | Buffer} content */
async function file(name, content) {
  const at = path.join(installation.dir, name);
  await writeFile(at, content);
  return at;
}

/** A real clip with a box behind it that players skip, so that there is time to do something. @param {string} name */
async function longFile(name, padding_bytes = 16 << 20) {
  const box = Buffer.alloc(padding_bytes);
  box.writeUInt32BE(box.length);
  box.write('free', 4);
  return file(name, Buffer.concat([await readFile(prepared('short.mp4')), box]));
}

/** @param {string[]} files */
async function choose(...files) {
  await session.page.getByLabel('Video files').setInputFiles(files);
}

/** @param {string} name */
function row(name) {
  return session.page.locator('li[data-stage]', { hasText: name });
}

/** @param {string} name */
async function received(name) {
  const found = session.page.locator('li[data-stage=received]', { hasText: name });
  await found.waitFor({ timeout: DEADLINE_MS });
  return (await found.getAttribute('data-video')) ?? assert.fail('a received file has a video');
}

/** Drops a file onto the page. @param {string} name @param {string} content */
async function drop(name, content) {
  await session.page.evaluate(([name = '', content = '']) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([content], name));
    for (const type of ['dragover', 'drop']) document.body.dispatchEvent(new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true }));
  }, [name, content]);
}

/**
 * Lets the page believe that an earlier visit has begun this upload.
 * @param {{ id: string, name: string, size_bytes: number }} upload
 */
async function remember(upload) {
  await session.page.evaluate(async (begun) => {
    const { user } = await (await fetch('/api/v1/session')).json();
    localStorage.setItem(`upload:${begun.id}`, JSON.stringify({ ...begun, person: user?.id ?? null }));
  }, upload);
}

async function untilHalfSent() {
  await session.page.waitForFunction(() => {
    const share = Number(document.querySelector('li [role=progressbar]')?.getAttribute('aria-valuenow'));
    return share > 30 && share < 95;
  });
}

test('of a heap of strange files, the videos arrive and the others say what is wrong', { timeout: DEADLINE_MS }, async () => {
  const clip = await readFile(prepared('short.mp4'));
  const party = await file('Party 🎬.mp4', clip);
  await choose(
    party,
    await file('nothing.mp4', ''),
    await file('letter.mp4', 'This is a letter, not a video.\n'.repeat(200)),
  );
  await drop('Plan.pptx', 'slides');
  // The page knows a file only after the server has given it an id.
  await session.page.locator('li[data-video]', { hasText: 'Party 🎬' }).waitFor();
  await choose(party);
  await session.page.getByText('1 file is already in the list.').waitFor();
  await row('nothing.mp4').getByText('This file is empty').waitFor();
  await row('letter.mp4').getByText('This file cannot be used').waitFor();
  await row('Plan.pptx').getByText('Export the slides as MP4 first.').waitFor();
  const id = await received('Party 🎬');
  assert.equal(await session.page.locator('li[data-stage]').count(), 4);
  await session.picture('upload-strange-files');
  await session.audit('the list of uploads');
  const { page } = session;
  await page.setViewportSize(WIDTHS.phone);
  await page.getByRole('button', { name: 'Party 🎬', exact: true }).click();
  await page.getByRole('dialog').getByRole('link', { name: 'Watch' }).waitFor({ timeout: DEADLINE_MS });
  await session.picture('upload-details');
  await page.keyboard.press('Escape');
  await page.setViewportSize(WIDTHS.desktop);
  await session.forget(id);
  await choose(party);
  await page.locator(`li[data-video="${id}"]`).waitFor({ state: 'detached' });
  assert.notEqual(await received('Party 🎬'), id, 'the file of a deleted video can be uploaded again');
  await session.forget((await row('Party 🎬').getAttribute('data-video')) ?? '');
});

test('a cancelled upload comes back with Undo, and otherwise leaves nothing behind', { timeout: DEADLINE_MS }, async () => {
  const { page } = session;
  await limitTo(500_000);
  await choose(await longFile('Regretted.mp4'));
  const cancel = page.getByRole('button', { name: 'Cancel the upload: Regretted' });
  await cancel.click();
  assert.equal(await row('Regretted').count(), 0);
  await page.getByRole('button', { name: 'Undo' }).click();
  await page.locator('li[data-stage=sending][data-video]').waitFor();
  const id = await row('Regretted').getAttribute('data-video');
  await cancel.click();
  const deleted = page.waitForResponse((answer) => answer.request().method() === 'DELETE' && answer.url().includes(`${id}`));
  await page.locator('.toast').getByRole('button', { name: 'Close' }).click();
  assert.equal((await deleted).status(), 204);
  await limitTo(-1);
  assert.equal((await fetch(`${session.base}/api/v1/videos/${id}`)).status, 404);

  const headers = { 'tus-resumable': '1.0.0', 'upload-length': '5' };
  const { headers: created } = await fetch(`${session.base}/api/v1/uploads`, { method: 'POST', headers });
  const interrupted = page.locator(`li[data-video="${created.get('location')?.split('/').at(-1)}"]`);
  await session.visit('/');
  await interrupted.getByRole('button').click();
  await page.getByRole('menuitem', { name: 'Delete' }).click();
  await page.getByText(/^Upload of .* cancelled/).waitFor();
  await page.reload();
  await page.getByRole('heading', { level: 1, name: 'Home' }).waitFor();
  assert.equal(await interrupted.count(), 0, 'an interrupted upload can be deleted on the home page');
});

test('after a reload, the page lists the upload and sends only the missing bytes', { timeout: DEADLINE_MS }, async () => {
  const { page } = session;
  const at = await longFile('Resumed.mp4');
  const content = await readFile(at);
  await limitTo(content.length / 5);
  await choose(at);
  await untilHalfSent();
  await page.reload();
  await row('Resumed').getByText(/^The browser was closed\. Choose the file again to continue at \d+ %$/).waitFor();
  await session.picture('upload-interrupted');
  await session.audit('an interrupted upload');
  await limitTo(-1);

  // Like an iPhone, which gives a video a new date each time somebody chooses it.
  await utimes(at, new Date(), new Date('2020-01-01'));
  /** @type {import('@playwright/test').Request[]} */
  const sent = [];
  page.on('request', (request) => request.url().includes('/api/v1/uploads') && sent.push(request));
  const chooser = page.waitForEvent('filechooser');
  await page.getByRole('button', { name: 'Choose file: Resumed' }).click();
  await (await chooser).setFiles(at);
  const id = await received('Resumed');
  const headers = await Promise.all(sent.filter((request) => request.method() === 'PATCH').map((request) => request.allHeaders()));
  const sent_bytes = headers.reduce((sum, header) => sum + Number(header['content-length']), 0);
  assert.equal(sent_bytes, content.length - Number(headers[0]?.['upload-offset']));
  assert.ok(sent_bytes < content.length * 0.9, `${sent_bytes} of ${content.length} bytes were sent again`);
  assert.deepEqual(sent.filter((request) => request.method() === 'POST'), [], 'no new upload was begun');
  const download = await fetch(`${session.base}/api/v1/videos/${id}/download`);
  assert.ok(content.equals(new Uint8Array(await download.arrayBuffer())), 'the original is the file');

  // The tab was closed while the server checked the file. Meanwhile, the server has forgotten the upload.
  await remember({ id, name: 'Resumed.mp4', size_bytes: content.length });
  await page.route(/\/api\/v1\/uploads\//, (route) => route.fulfill({ status: 404 }));
  await page.reload();
  assert.equal(await received('Resumed'), id);
  await page.unrouteAll();
  await session.forget(id);
});

test('an interrupted upload continues if its file is dropped on another page', async () => {
  const { page } = session;
  const content = 'This is a letter, not a video.\n'.repeat(200);
  const headers = { 'tus-resumable': '1.0.0', 'upload-length': String(content.length) };
  const { headers: created } = await fetch(`${session.base}/api/v1/uploads`, { method: 'POST', headers });
  const id = created.get('location')?.split('/').at(-1) ?? assert.fail('no upload');
  await remember({ id, name: 'Dropped.mp4', size_bytes: content.length });
  await session.visit('/');
  await page.getByRole('link', { name: 'Upload' }).first().waitFor();
  const continued = page.waitForRequest((request) => request.method() === 'PATCH' && request.url().endsWith(`/uploads/${id}`));
  await drop('Dropped.mp4', content);
  await continued;
  await row('Dropped').getByText('This file cannot be used').waitFor();
  assert.equal(await page.locator('li[data-stage]').count(), 1);
});

test('details are saved during the upload, which survives a lost connection and other pages', { timeout: DEADLINE_MS }, async () => {
  const { page } = session;
  const at = await longFile('Edited.mp4', 4 << 20);
  await limitTo(50_000);
  await choose(at);
  // Before, the details would be a part of the request that creates the upload.
  await page.locator('li[data-stage=sending][data-video]').waitFor();
  const id = (await row('Edited').getAttribute('data-video')) ?? '';
  await page.getByLabel('Title').fill('Summer concert');
  const saved = page.waitForResponse((answer) => answer.request().method() === 'PATCH' && answer.url().endsWith(`/videos/${id}`) && answer.ok());
  await page.getByRole('radio', { name: /^Anyone with the link/ }).check();
  await saved;
  await page.getByRole('complementary').getByText('Saved').waitFor();
  const video = await (await fetch(`${session.base}/api/v1/videos/${id}`)).json();
  assert.deepEqual([video.state, video.title, video.visibility], ['uploading', 'Summer concert', 'unlisted']);

  await page.setViewportSize({ width: 1280, height: 640 });
  const choices = (await page.getByRole('group', { name: 'Who can watch' }).boundingBox()) ?? assert.fail('no choices');
  assert.ok(choices.y + choices.height < 640, 'a small window cuts off who can watch');
  const hasScrollBar = await page.getByRole('complementary').evaluate((details) => details.scrollHeight > details.clientHeight);
  assert.ok(!hasScrollBar, 'the details scroll with the page');
  await page.setViewportSize(WIDTHS.desktop);

  await page.getByRole('button', { name: 'Copy link: Summer concert' }).click();
  await page.getByText('Link copied. The link works only on this computer.').waitFor();
  await page.getByRole('button', { name: 'Share: Summer concert' }).click();
  const dialog = page.getByRole('dialog', { name: 'Share “Summer concert”' });
  await dialog.getByRole('radio', { name: /^Everyone/ }).check();
  await dialog.getByText('Saved', { exact: true }).waitFor();
  await page.keyboard.press('Escape');
  assert.ok(await page.getByRole('complementary').getByRole('radio', { name: /^Everyone/ }).isChecked(), 'the details show the change');

  await limitTo(-1, true);
  await row('Summer concert').getByText('No connection. Continues by itself').waitFor();
  await session.picture('upload-offline');
  await page.getByRole('link', { name: 'Home', exact: true }).first().click();
  await page.getByRole('link', { name: /^\d+ %/ }).first().waitFor();
  await limitTo(-1);
  await page.getByRole('link', { name: /^(\d+ %|Upload)/ }).first().click();
  assert.equal(await received('Summer concert'), id);
  await session.forget(id);
});

test('the screen stays on until everything is sent', { timeout: DEADLINE_MS }, async () => {
  const { page } = session;
  await page.addInitScript(() => {
    /** @type {string[]} */
    const calls = [];
    const release = async () => void calls.push('release');
    const request = async () => {
      calls.push('request');
      return { release };
    };
    Object.defineProperty(navigator, 'wakeLock', { value: { request } });
    Object.assign(window, { screenLock: calls });
  });
  await page.reload();
  await choose(await file('Awake.mp4', await readFile(prepared('short.mp4'))));
  const id = await received('Awake');
  await page.waitForFunction(() => /** @type {any} */ (window).screenLock.join() === 'request,release');
  await session.forget(id);
});

test('several files get their audience together', { timeout: DEADLINE_MS }, async () => {
  const { page } = session;
  await limitTo(100_000);
  const names = ['Overture', 'Dance', 'Encore'];
  await choose(...(await Promise.all(names.map((name) => longFile(`${name}.mp4`, 2 << 20)))));
  await page.getByRole('button', { name: 'Select all' }).click();
  await page.getByRole('heading', { name: '3 videos', exact: true }).waitFor();
  await page.getByRole('radio', { name: /^Anyone with the link/ }).check();
  await session.audit('details of several uploads');
  await limitTo(-1);
  for (const name of names) {
    const id = await received(name);
    await page.getByRole('complementary').getByText('Saved').waitFor();
    const video = await (await fetch(`${session.base}/api/v1/videos/${id}`)).json();
    assert.equal(video.visibility, 'unlisted');
    await session.forget(id);
  }
});

test('files can be dropped on every page, but pictures of the page itself cannot', async () => {
  await session.visit('/');
  await session.page.getByRole('link', { name: 'Upload' }).first().waitFor();
  const [own, others] = await session.page.evaluate(() =>
    [true, false].map((isOwn) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([], 'logo.svg'));
      const drag = (/** @type {string} */ type) => document.body.dispatchEvent(new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true }));
      if (isOwn) drag('dragstart');
      // The page accepts a file by preventing the browser's reaction.
      return !drag('dragover');
    }));
  assert.deepEqual({ own, others }, { own: false, others: true });
});

test('no page asked another host for anything, and none failed', () => {
  assert.deepEqual(session.foreignRequests, []);
  assert.deepEqual(session.pageErrors, []);
});
