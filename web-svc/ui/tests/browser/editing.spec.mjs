/** Cutting a video and replacing its file. Each frame of the clip shows its number, so the tests know which one is on the screen. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Installation } from './support/installation.mjs';
import { Session } from './support/session.mjs';

const TRANSCODE_MS = 300_000;
/** Ten stripes, one for each bit of the frame's number. */
const NUMBERS = "color=size=160x90:rate=25,geq=lum='16+219*mod(floor(N/pow(2,floor(X/16))),2)':cb=128:cr=128";
const SOUND = "aevalsrc='between(t,2,10)*(0.3+0.2*sin(5*t))*sin(2000*t)'";
const CAPTIONS = `WEBVTT

00:02.000 --> 00:04.000
Welcome to &lt;b&gt;biology&lt;/b&gt;.

00:04.200 --> 00:05.000
The password

00:05.000 --> 00:06.000
is swordfish.

00:06.400 --> 00:10.000
Cells divide.
`;

let installation;
/** @type {Session} */
let session;
/** @type {import('@playwright/test').Page} */
let page;
let id = '';

before(async () => {
  installation = await Installation.start();
  session = await Session.open(installation.url);
  page = session.page;
  const form = new FormData();
  form.set('file', new Blob([await readFile(clip('lesson.mp4', 12))]), 'lesson.mp4');
  ({ id } = await session.send('POST', '/api/v1/videos', form));
  await session.send('PUT', `/api/v1/videos/${id}/captions/en`, new Blob([CAPTIONS]));
  await ready();
});

after(async () => {
  await session?.close();
  await installation?.close();
});

function clip(name, seconds) {
  const sources = ['-f', 'lavfi', '-i', NUMBERS, '-f', 'lavfi', '-i', SOUND];
  execFileSync('ffmpeg', ['-v', 'error', ...sources, '-t', String(seconds), '-preset', 'ultrafast', path.join(installation.dir, name)]);
  return path.join(installation.dir, name);
}

const video = () => session.send('GET', `/api/v1/videos/${id}`);
const ready = () => eventually(async () => (await video()).state, 'ready', TRANSCODE_MS);
const button = (name) => page.getByRole('button', { name, exact: true });

async function eventually(read, expected, deadline_ms = 20_000) {
  const end = Date.now() + deadline_ms;
  let value = await read();
  while (JSON.stringify(value) !== JSON.stringify(expected) && Date.now() < end) value = await sleep(50).then(read);
  assert.deepEqual(value, expected);
}

/** The start and the end of each kept part in frames, as the visible handles tell them. */
const edges = () =>
  page.getByRole('slider', { name: /of part/ }).evaluateAll((handles) => handles.map((handle) => Number(handle.ariaValueNow)));

function shownFrame(tab = page) {
  return tab.evaluate(() => {
    const media = document.querySelector('video');
    if (!media || media.seeking || media.readyState < 2) return null;
    const canvas = new OffscreenCanvas(160, 90).getContext('2d');
    canvas.drawImage(media, 0, 0, 160, 90);
    const bits = Array.from({ length: 10 }, (_, bit) => (canvas.getImageData(bit * 16 + 8, 45, 1, 1).data[0] > 128 ? 2 ** bit : 0));
    return bits.reduce((sum, bit) => sum + bit);
  });
}

async function press(...keys) {
  for (const key of keys) await page.keyboard.press(key);
}

async function goTo(time) {
  await page.getByLabel('Current time').fill(time);
  await press('Enter');
}

test('keys step through single frames, cut at the frame on the screen, and undo that', async () => {
  await session.visit(`/v/${id}`);
  await button('More').click();
  await page.getByRole('menuitem', { name: 'Cut video' }).click();
  await eventually(shownFrame, 0);
  await press('Shift+ArrowRight', 'ArrowRight', 'ArrowRight');
  await eventually(shownFrame, 27);
  await press('i', 'End');
  await eventually(shownFrame, 299);
  await press('ArrowLeft', 'o');
  await goTo('0:07');
  await eventually(shownFrame, 175);
  await press('x', 'Shift+ArrowRight', 'x');
  assert.deepEqual(await edges(), [27, 175, 201, 299]);
  await page.locator('[aria-pressed=mixed]', { hasText: 'Cells divide.' }).waitFor();
  await page.getByRole('slider', { name: 'Start of part 2' }).press('ArrowRight');
  await eventually(shownFrame, 202);
  await press('Control+z', 'Control+z', 'Control+Shift+z');
  assert.deepEqual(await edges(), [27, 175, 201, 299]);
  await press('Control+z', 'Control+z', 'Control+z');
  assert.deepEqual(await edges(), [0, 300]);
  assert.ok(await button('Save').isDisabled());
});

test('a mouse drags handles and selects parts', async () => {
  const { x, y, width, height } = await page.getByRole('slider', { name: 'Timeline' }).boundingBox();
  const drag = async (from, to) => {
    await page.mouse.move(x + (from / 300) * width, y + height - 20);
    await page.mouse.down();
    await page.mouse.move(x + (to / 300) * width, y + height - 20, { steps: 5 });
    await page.mouse.up();
  };
  await drag(1, 41);
  await drag(200.5, 150.5);
  await button('Remove up to here').click();
  assert.deepEqual(await edges(), [40, 150, 201, 300]);
  await button('Zoom in').click();
  assert.deepEqual(await edges(), [150, 201]);
  await press('0');
  await button('Removed parts (2)').click();
  await button('Bring back: 0:06.000 – 0:08.040').click();
  await button('Undo').click();
  await button('Undo').click();
  await button('Undo').click();
  assert.deepEqual(await edges(), [0, 300]);
});

test('silence and struck sentences are removed, and the preview skips them', async () => {
  await button('Remove the silence').click();
  const [start, end] = await edges();
  assert.ok(Math.abs(start - 40) <= 2 && Math.abs(end - 260) <= 2, `${start} ${end}`);
  await button('Transcript').click();
  await button('Welcome to <b>biology</b>.').waitFor();
  await button('The password is swordfish.').click();
  assert.deepEqual(await edges(), [start, 105, 150, end]);
  await goTo('9');
  await button('End here').click();
  await goTo('3.6');
  await press(' ');
  await button('Pause').waitFor();
  await button('Play').waitFor();
  await eventually(shownFrame, 225);
  const played = await page.evaluate(() => {
    const ranges = document.querySelector('video').played;
    return Array.from({ length: ranges.length }, (_, i) => [ranges.start(i), ranges.end(i)]);
  });
  // A busy machine notices the cut late.
  assert.ok(played.length === 2 && played[0][1] < 5.5 && played[1][0] >= 6, JSON.stringify(played));
  await session.picture('cut');
  await session.audit('the editor');
});

test('leaving asks first, and an open player continues in the cut video', async () => {
  const viewer = await session.context.newPage();
  // The end of the uncut video must not be in the player's buffer.
  const held = [];
  await viewer.route(/00[3-9]\.m4s/, (route) => held.push(route));
  await viewer.goto(`${session.base}/embed/${id}?t=3.02`);
  await eventually(() => shownFrame(viewer), 75);

  await page.bringToFront();
  await page.getByRole('link', { name: 'Back to the video' }).click();
  await button('Stay').click();
  await page.waitForURL(/\/cut$/);
  const kept = await edges();
  await button('Save').click();
  await page.getByText('Viewers get the video with your saved cuts.').waitFor({ timeout: TRANSCODE_MS });
  const { cuts, captions } = await video();
  assert.deepEqual(
    cuts.keep.flatMap(({ start_ms, end_ms }) => [start_ms / 40, end_ms / 40]),
    kept,
  );
  const text = await (await fetch(session.base + captions[0].url)).text();
  assert.ok(text.includes('Welcome') && !/password|swordfish|Cells/.test(text), text);

  await viewer.bringToFront();
  await viewer.route(/\.m4s/, (route) => route.continue());
  for (const route of held) await route.continue().catch(() => undefined);
  await eventually(() => viewer.evaluate(() => document.querySelector('video').duration < 7), true);
  await eventually(() => shownFrame(viewer), 75);
  await viewer.close();

  // The transcript has to survive a garbage collection while it loads.
  await page.route('**/uncut/en.vtt', (route) => page.requestGC().then(() => route.continue()), { times: 1 });
  await page.reload();
  await eventually(edges, kept);
  await page.getByRole('button', { name: 'The password is swordfish.', pressed: true }).waitFor();
});

test('the file is replaced and brought back with its cuts, which one click undoes', async () => {
  const { cuts } = await video();
  const second = clip('second take.mp4', 2);
  await session.visit(`/v/${id}/edit#file`);
  const chooser = page.locator('#file [type=file]');
  const hold = (route) => (route.request().method() === 'PATCH' ? undefined : route.continue());
  await page.route('**/api/v1/uploads/*', hold);
  const sending = page.waitForRequest((request) => request.method() === 'PATCH');
  await chooser.setInputFiles(second);
  const placeholder = (await sending).url().replace('uploads', 'videos');
  await page.getByRole('progressbar', { name: 'Uploading second take.mp4' }).waitFor();
  await button('Keep the current file').click();
  await eventually(async () => (await fetch(placeholder)).ok, false);
  await page.unroute('**/api/v1/uploads/*', hold);

  await chooser.setInputFiles({ name: 'notes.txt', mimeType: 'text/plain', buffer: Buffer.from('no video') });
  await page.locator('#file').getByRole('alert').waitFor();
  await chooser.setInputFiles(second);
  await button('Bring back: lesson.mp4').waitFor({ timeout: TRANSCODE_MS });
  const replaced = await video();
  assert.deepEqual([replaced.files.file_name, replaced.cuts, replaced.title], ['second take.mp4', null, 'lesson']);
  await session.picture('replace');
  await session.audit('the former files');

  await button('Bring back: lesson.mp4').click();
  await button('Delete second take.mp4').click();
  await button('Delete').click();
  await page.getByText('Former files').waitFor({ state: 'detached' });
  assert.deepEqual((await video()).cuts, cuts);

  await page.getByRole('link', { name: 'Cut video' }).click();
  await button('Undo all cuts').click();
  await eventually(edges, [0, 300]);
  assert.equal((await video()).cuts, null);
  assert.deepEqual([session.pageErrors, session.foreignRequests], [[], []]);
});
