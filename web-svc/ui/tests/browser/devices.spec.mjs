/** A recording with several audio tracks and a location, on the devices that people use. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { Installation, prepared } from './support/installation.mjs';
import { openSetting, pickQuality, untilLoaded } from './support/playback.mjs';
import { Session, WIDTHS } from './support/session.mjs';

const TRANSCODE_MS = 300_000;

let installation;
let session;
let id = '';

async function upload(file, fields) {
  const form = new FormData();
  for (const [name, value] of Object.entries(fields)) form.set(name, value);
  form.set('file', new Blob([await readFile(file)]), 'clip.mp4');
  return (await session.send('POST', '/api/v1/videos', form)).id;
}

async function untilReady(video) {
  const end = Date.now() + TRANSCODE_MS;
  while ((await session.send('GET', `/api/v1/videos/${video}`)).state !== 'ready') {
    assert.ok(Date.now() < end, 'the video is not ready in time');
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
}

/** Opens the video in a tab whose browser `pretend` has changed. */
async function openIn(pretend, address = `/v/${id}`) {
  const page = await session.context.newPage();
  await page.addInitScript(pretend);
  await page.goto(session.base + address);
  await untilLoaded(page);
  return page;
}

before(
  async () => {
    installation = await Installation.start();
    session = await Session.open(installation.url);
    const file = path.join(installation.dir, 'tour.mp4');
    const tracks = '-t 6 -map 0:v -map 0:a -map 0:a -c copy -metadata:s:a:0 language=eng -metadata:s:a:1 language=fra';
    const location = ['-metadata', 'location=+48.8584+002.2945/'];
    execFileSync('ffmpeg', ['-v', 'error', '-i', prepared('long.mp4'), ...tracks.split(' '), ...location, file]);
    id = await upload(file, { title: 'A tour' });
    await untilReady(id);
  },
  { timeout: TRANSCODE_MS * 2 },
);

after(async () => {
  await session?.close();
  await installation?.close();
});

test('another audio track keeps the picked quality, and another quality keeps the track', async () => {
  const { page } = session;
  const plays = (language, isSmallest) =>
    page.waitForFunction(
      ([wanted, smallest]) => {
        const variants = window.triton.player.getVariantTracks();
        const { language: spoken, height } = variants.find((variant) => variant.active);
        return spoken === wanted && smallest === variants.every((variant) => variant.height >= height);
      },
      [language, isSmallest],
    );
  await session.visit(`/v/${id}`);
  await untilLoaded(page);
  await pickQuality(page, -1);
  await plays('en', true);
  await openSetting(page, 'Audio');
  assert.deepEqual(await page.getByRole('menuitemradio').allInnerTexts(), ['English', 'French']);
  await session.screenshot('audio-menu');
  await page.getByRole('menuitemradio', { name: 'French' }).click();
  await plays('fr', true);
  await pickQuality(page, 1);
  await plays('fr', false);
});

test('a browser without Media Source plays HLS itself, from the time in the address', async () => {
  const page = await openIn(() => delete window.MediaSource, `/v/${id}#t=0:03`);
  assert.match(await page.evaluate(() => window.triton.video.currentSrc), /master\.m3u8$/);
  const startsAt_s = await page.evaluate(() => window.triton.video.currentTime);
  assert.ok(startsAt_s >= 3, `it starts at ${startsAt_s} s`);
  await page.evaluate(() => window.triton.video.play());
  await page.waitForFunction(() => window.triton.video.currentTime > 3.5);
  await page.close();
});

test('a browser with AirPlay gets the playlist as a second source, and a button', async () => {
  const page = await openIn(() => {
    HTMLVideoElement.prototype.webkitShowPlaybackTargetPicker = () => (window.isPickerShown = true);
  });
  await page.locator('video > source[src$="master.m3u8"]:not(:first-of-type)').waitFor({ state: 'attached' });
  await page.evaluate(() => {
    const event = new Event('webkitplaybacktargetavailabilitychanged');
    window.triton.video.dispatchEvent(Object.assign(event, { availability: 'available' }));
  });
  await page.locator('media-controller').hover();
  await page.getByRole('button', { name: 'AirPlay' }).click();
  assert.equal(await page.evaluate(() => window.isPickerShown), true);
  await page.close();
});

test('the owner learns about the location, and turns downloads off and on', async () => {
  const { page } = session;
  const isAllowed = async () => (await session.send('GET', `/api/v1/videos/${id}`)).allow_download;
  await session.visit(`/v/${id}`);
  const notice = page.getByText('The file says where it was recorded');
  await notice.waitFor();
  await session.picture('file-notice');
  await session.audit('a notice about the file');
  await page.getByRole('button', { name: 'Turn downloads off' }).click();
  await notice.waitFor({ state: 'detached' });
  assert.equal(await isAllowed(), false);
  await page.getByRole('button', { name: 'Share', exact: true }).click();
  await page.getByRole('switch', { name: 'Viewers can download the original', checked: false }).click();
  await notice.waitFor({ state: 'attached' });
  assert.equal(await isAllowed(), true);
  await session.picture('download-switch');
});

test('the next videos are the older ones, and then the newest, with the own unlisted ones', async () => {
  const file = prepared('short.mp4');
  const middle = await upload(file, { title: 'Middle' });
  const newest = await upload(file, { title: 'Newest', visibility: 'unlisted' });
  await Promise.all([middle, newest].map(untilReady));
  await session.visit(`/v/${middle}`);
  const entries = session.page.locator('.tab-list > li');
  await entries.first().waitFor();
  const listed = await entries.evaluateAll((items) => items.map((item) => item.dataset.video));
  assert.deepEqual([listed[0], listed.at(-1)], [id, newest]);
});

test('on a phone, an upload names its audience, and a failed one stays readable', async () => {
  const { page } = session;
  await page.setViewportSize(WIDTHS.phone);
  // The server processes the clip, but the page is told that this has failed.
  await page.route(/\/api\/v1\/videos\/[^/]+(\/events)?$/, async (route) => {
    const address = route.request().url();
    const real = await (await fetch(address.replace('/events', ''))).json();
    const video = real.state === 'uploading' ? real : { ...real, state: 'failed', cause: 'server', playable: false, playback: null };
    const stream = `retry: 100\nevent: video\ndata: ${JSON.stringify({ video, waiting_for: null })}\n\n`;
    await route.fulfill(address.endsWith('/events') ? { contentType: 'text/event-stream', body: stream } : { json: video });
  });
  await session.visit('/upload');
  await page.getByLabel('Video files').setInputFiles(prepared('short.mp4'));
  const row = page.locator('li[data-state=failed]');
  await page.getByRole('heading', { name: '1 video could not be processed' }).waitFor();
  await row.getByText('Everyone').waitFor();
  const { width } = await row.getByRole('status').boundingBox();
  assert.ok(width > 200, `the text is ${width} px wide`);
  await session.picture('upload-failed');
});
