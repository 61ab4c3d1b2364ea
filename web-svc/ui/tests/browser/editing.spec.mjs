/** Cutting a video and replacing its file. Each frame of the clip shows its number, so the tests know which one is on the screen. */

import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { test as base, expect } from './support/fixtures.mjs';
import { ENCODING_MS } from './support/installation.mjs';
import { pickAction } from './support/playback.mjs';
import { holdPatches } from './support/upload-steps.mjs';

/** Ten stripes, one for each bit of the frame's number. `geq` is slow, so it draws only two rows. */
const STRIPES = "color=size=160x2:rate=25,geq=lum='16+219*mod(floor(N/pow(2,floor(X/16))),2)':cb=128:cr=128";
const NUMBERS = `${STRIPES},scale=160:90:flags=neighbor,setsar=1`;
const FRAME_MS = 40;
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

const test = base.extend({
  /** A video of 300 frames with captions, which is open in the editor. */
  lesson: async ({ installation, openSession }, use) => {
    await installation.startWeb();
    const session = await openSession();
    const { page } = session;
    const id = await session.upload({}, makeNumberedClip(installation, 'lesson.mp4', 12));
    await session.send('PUT', `/videos/${id}/captions/en`, Buffer.from(CAPTIONS));
    await session.ready(id);
    await session.visit(`/v/${id}`);
    await pickAction(page, 'Cut video');
    await expect(page.getByRole('slider', { name: 'Timeline' })).toBeVisible();
    await expectFrame(page, 0);
    await use({ session, page, id, button: (name) => page.getByRole('button', { name, exact: true }) });
  },
});

test('the editor cuts by keys, with a mouse and by the transcript', async ({ lesson: { session, page, button } }) => {
  await test.step('keys step through single frames, cut at the frame on the screen, and undo that', async () => {
    await press(page, 'Shift+ArrowRight', 'ArrowRight', 'ArrowRight');
    await expectFrame(page, 27);
    await press(page, 'i', 'End');
    await expectFrame(page, 299);
    await press(page, 'ArrowLeft', 'o');
    await goTo(page, '0:07');
    await expectFrame(page, 175);
    await press(page, 'x', 'Shift+ArrowRight', 'x');
    await expectEdges(page, [27, 175, 201, 299]);
    await expect(page.locator('[aria-pressed=mixed]', { hasText: 'Cells divide.' })).toBeVisible();
    await page.getByRole('slider', { name: 'Start of part 2' }).press('ArrowRight');
    await expectFrame(page, 202);
    await press(page, 'Control+z', 'Control+z', 'Control+Shift+z');
    await expectEdges(page, [27, 175, 201, 299]);
    await press(page, 'Control+z', 'Control+z', 'Control+z');
    await expectEdges(page, [0, 300]);
    await expect(button('Save')).toBeDisabled();
  });

  await test.step('a mouse drags handles and selects parts', async () => {
    expect((await page.getByRole('slider', { name: 'Start of part 1' }).boundingBox()).width).toBeGreaterThanOrEqual(24);
    await dragOnTimeline(page, 1, 41);
    await dragOnTimeline(page, 200.5, 150.5);
    await button('Remove up to here').click();
    await expectEdges(page, [40, 150, 201, 300]);
    await button('Zoom in').click();
    await expectEdges(page, [150, 201]);
    await press(page, '0');
    await button('Removed parts (2)').click();
    await button('Bring back: 0:06.000 – 0:08.040').click();
    await expectEdges(page, [40, 300]);
    for (let count = 0; count < 3; count++) await button('Undo').click();
    await expectEdges(page, [0, 300]);
  });

  await test.step('silence and struck sentences are removed', async () => {
    await button('Remove the silence').click();
    await expect(button('Remove the silence')).toBeHidden();
    const [start, end] = await edges(page);
    expect(Math.abs(start - 40)).toBeLessThanOrEqual(2);
    expect(Math.abs(end - 260)).toBeLessThanOrEqual(2);
    await button('Transcript').click();
    await expect(button('Welcome to <b>biology</b>.')).toBeVisible();
    await button('The password is swordfish.').click();
    await expectEdges(page, [start, 105, 150, end]);
  });

  await test.step('the preview skips the removed parts', async () => {
    const video = page.locator('video');
    await goTo(page, '9');
    await button('End here').click();
    await goTo(page, '4.12');
    await expectFrame(page, 103);
    // In slow motion, even a busy machine notices the cut before the removed part has played.
    await video.evaluate((media) => (media.playbackRate = 0.1));
    await press(page, ' ');
    await expect(button('Pause')).toBeVisible();
    await expect.poll(() => shownFrame(page)).toBeGreaterThanOrEqual(150);
    await video.evaluate((media) => (media.playbackRate = 1));
    await expect(button('Play')).toBeVisible();
    await expectFrame(page, 225);
    const played = await video.evaluate(({ played }) =>
      Array.from({ length: played.length }, (_, i) => ({ start_s: played.start(i), end_s: played.end(i) })),
    );
    expect(played).toHaveLength(2);
    expect(played[0].end_s).toBeLessThan(5.5);
    expect(played[1].start_s).toBeGreaterThanOrEqual(6);
    await session.picture('cut');
    await session.audit('the editor');
  });
});

test('saved cuts reach the viewers, and survive a replaced file', async ({ installation, lesson: { session, page, id, button } }) => {
  const getVideo = () => session.send('GET', `/videos/${id}`);
  const kept = [40, 105, 150, 226];
  await goTo(page, '1.6');
  await button('Start here').click();
  await goTo(page, '9');
  await button('End here').click();
  await button('The password is swordfish.').click();
  await expectEdges(page, kept);

  const viewer = await session.context.newPage();
  // The end of the uncut video must not be in the player's buffer.
  let releaseSegments;
  const released = new Promise((resolve) => (releaseSegments = resolve));
  await viewer.route(/00[3-9]\.m4s/, (route) => released.then(() => route.continue()));
  await viewer.goto(`${session.base}/embed/${id}?t=3.02`);
  await expectFrame(viewer, 75);
  const paused = await session.context.newPage();
  await paused.goto(`${session.base}/embed/${id}?t=3.02`);
  await paused.waitForFunction(() => window.triton?.video.buffered.length && window.triton.video.buffered.end(0) > 11);

  await test.step('leaving asks first, and saving cuts the video and its captions', async () => {
    await page.bringToFront();
    await page.getByRole('link', { name: 'Back to the video' }).click();
    await button('Stay').click();
    await expect(page).toHaveURL(/\/cut$/);
    await button('Save').click();
    await expect(page.getByText('Viewers get the video with your saved cuts.')).toBeVisible({ timeout: ENCODING_MS });
    const { cuts, captions } = await getVideo();
    expect(cuts.keep.flatMap(({ start_ms, end_ms }) => [start_ms / FRAME_MS, end_ms / FRAME_MS])).toEqual(kept);
    const text = await (await fetch(session.base + captions[0].url)).text();
    expect(text).toContain('Welcome');
    expect(text).not.toMatch(/password|swordfish|Cells/);
  });

  await test.step('an open player continues in the cut video', async () => {
    await viewer.bringToFront();
    releaseSegments();
    await expect.poll(() => viewer.locator('video').evaluate((media) => media.duration)).toBeLessThan(7);
    await expectFrame(viewer, 75);
    await viewer.close();
  });

  await test.step('a player with the whole uncut video in its buffer changes over when it resumes', async () => {
    await paused.bringToFront();
    await paused.locator('.big-play').click();
    await expect.poll(() => paused.locator('video').evaluate((media) => media.duration)).toBeLessThan(7);
    await paused.close();
  });

  await test.step('the editor opens with the saved cuts', async () => {
    // The transcript has to survive a garbage collection while it loads.
    await page.route('**/uncut/en.vtt', (route) => page.requestGC().then(() => route.continue()), { times: 1 });
    await page.reload();
    await expectEdges(page, kept);
    await expect(page.getByRole('button', { name: 'The password is swordfish.', pressed: true })).toBeVisible();
  });

  const { title, cuts, files } = await getVideo();
  const bringBack = button(`Bring back: ${files.file_name}`);
  const secondTake = makeNumberedClip(installation, 'second take.mp4', 2);
  const chooser = page.locator('#file [type=file]');

  await test.step('a cancelled replacement leaves nothing behind', async () => {
    await session.visit(`/v/${id}/edit#file`);
    await expect(page.getByText('Speech recognition is off on this site')).toBeVisible();
    await expect(button('Create captions')).toHaveCount(0);
    const release = await holdPatches(page);
    const sending = page.waitForRequest((request) => request.method() === 'PATCH');
    await chooser.setInputFiles(secondTake);
    const placeholder = (await sending).url().replace('uploads', 'videos');
    const exists = async () => (await fetch(placeholder)).ok;
    await expect(page.getByRole('progressbar', { name: 'Uploading second take.mp4' })).toBeVisible();
    expect(await exists()).toBe(true);
    await button('Keep the current file').click();
    await expect.poll(exists).toBe(false);
    release();
  });

  await test.step('the file is replaced, but only by a video', async () => {
    await chooser.setInputFiles({ name: 'notes.txt', mimeType: 'text/plain', buffer: Buffer.from('no video') });
    await expect(page.locator('#file').getByRole('alert')).toBeVisible();
    await chooser.setInputFiles(secondTake);
    await expect(bringBack).toBeVisible({ timeout: ENCODING_MS });
    expect(await getVideo()).toMatchObject({ title, cuts: null, files: { file_name: 'second take.mp4' } });
    await session.picture('replace');
    await session.audit('the former files');
  });

  await test.step('the former file comes back with its cuts, which one click undoes', async () => {
    await bringBack.click();
    await button('Delete second take.mp4').click();
    await button('Delete').click();
    await expect(page.getByText('Former files')).toHaveCount(0);
    expect((await getVideo()).cuts).toEqual(cuts);
    await page.getByRole('link', { name: 'Cut video' }).click();
    await button('Undo all cuts').click();
    await expectEdges(page, [0, 300]);
    expect((await getVideo()).cuts).toBeNull();
  });
});

function makeNumberedClip(installation, name, seconds) {
  const file = path.join(installation.dir, name);
  const sources = ['-f', 'lavfi', '-i', NUMBERS, '-f', 'lavfi', '-i', SOUND];
  execFileSync('ffmpeg', ['-v', 'error', ...sources, '-t', String(seconds), '-preset', 'ultrafast', file]);
  return file;
}

/** The start and the end of each kept part in frames, as the visible handles tell them. */
function edges(page) {
  return page.getByRole('slider', { name: /of part/ }).evaluateAll((handles) => handles.map((handle) => Number(handle.ariaValueNow)));
}

function expectEdges(page, frames) {
  return expect.poll(() => edges(page), 'the edges of the parts').toEqual(frames);
}

/** The number of the frame on the screen, or -1 if there is none. */
function shownFrame(page) {
  return page.evaluate(() => {
    const media = document.querySelector('video');
    if (!media || media.seeking || media.readyState < 2) return -1;
    const canvas = new OffscreenCanvas(160, 90).getContext('2d');
    canvas.drawImage(media, 0, 0, 160, 90);
    const bits = Array.from({ length: 10 }, (_, bit) => (canvas.getImageData(bit * 16 + 8, 45, 1, 1).data[0] > 128 ? 2 ** bit : 0));
    return bits.reduce((sum, bit) => sum + bit);
  });
}

function expectFrame(page, frame) {
  return expect.poll(() => shownFrame(page), 'the frame on the screen').toBe(frame);
}

async function press(page, ...keys) {
  for (const key of keys) await page.keyboard.press(key);
}

async function goTo(page, time) {
  await page.getByLabel('Current time').fill(time);
  await press(page, 'Enter');
}

async function dragOnTimeline(page, fromFrame, toFrame) {
  const { x, y, width, height } = await page.getByRole('slider', { name: 'Timeline' }).boundingBox();
  await page.mouse.move(x + (fromFrame / 300) * width, y + height - 20);
  await page.mouse.down();
  await page.mouse.move(x + (toFrame / 300) * width, y + height - 20, { steps: 5 });
  await page.mouse.up();
}
