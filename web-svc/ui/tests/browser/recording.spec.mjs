/** Recording with Chromium's fake devices. The server's short timers end a silent recording after 30 seconds instead of five minutes. */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, afterEach, before, test } from 'node:test';
import { Installation } from './support/installation.mjs';
import {
  ALLOW_DEVICES,
  button,
  countBytes,
  elapsed,
  eventually,
  FAKE_DEVICES,
  openPlainBrowser,
  preview,
  PROCESSING_MS,
  recordUntil,
  shownId,
  shrinkDevices,
  start,
} from './support/recording-steps.mjs';
import { Session } from './support/session.mjs';

/** The manual says that a closed tab loses about the last three seconds. */
const LOSS_MAX_S = 3;
/** Shortly before the third piece is sent, when the loss is large. */
const KILLED_AT_S = 8;

let installation;
let session;
/** These recordings wait for the server's timer while other tests run. */
const waiting = {};

const videoUrl = (id) => `${installation.url}/api/v1/videos/${id}`;
const getVideo = async (id) => (await fetch(videoUrl(id))).json();
const original = async (id) => Buffer.from(await (await fetch(`${videoUrl(id)}/download`)).arrayBuffer());

function whenChecked(id) {
  return eventually('the recording has become a video', async () => {
    const video = await getVideo(id);
    assert.ok(video.state && video.state !== 'failed', JSON.stringify(video));
    return video.duration_ms && video;
  });
}

/** Begins a recording in a new tab. */
async function record(source, fps) {
  const page = await session.context.newPage();
  await shrinkDevices(page, fps);
  await countBytes(page);
  await page.goto(`${installation.url}/record`);
  await preview(page, source);
  return { page, id: await start(page) };
}

async function pauseAndSend(page) {
  await button(page, 'Pause').click();
  await page.waitForFunction(() => window.isAllSent());
}

/** Returns the id of the video, to which the page leads. */
async function stop(page) {
  await button(page, 'Stop').click();
  await page.waitForURL(/\/v\//, { timeout: PROCESSING_MS });
  const id = page.url().split('/').pop();
  await page.close();
  return id;
}

before(async () => {
  installation = await Installation.create();
  installation.variables.TRITON_SHORT_TIMERS = '1';
  await installation.startWeb();
  session = await Session.open(installation.url, [], [FAKE_DEVICES, ALLOW_DEVICES]);
});

afterEach(() => assert.deepEqual([session.pageErrors, session.foreignRequests], [[], []]));

after(async () => {
  await session?.close();
  await installation?.close();
});

test('recordings begin that will be silent for long: paused, without a connection, and in a killed tab', async () => {
  for (const name of ['paused', 'offline']) {
    const { page } = (waiting[name] = await record('Camera', 5));
    await recordUntil(page, 2);
    await pauseAndSend(page);
  }
  await waiting.offline.page.route('**/api/**', (route) => route.abort());

  const browser = await openPlainBrowser();
  try {
    await browser.page.goto(`${installation.url}/record`);
    await preview(browser.page, 'Camera');
    waiting.killed = { id: await start(browser.page), pieces: 0 };
    browser.page.on('request', (request) => (waiting.killed.pieces += Number('upload-offset' in request.headers())));
    await recordUntil(browser.page, KILLED_AT_S);
    await browser.killTabs();
  } finally {
    await browser.close();
  }
  assert.equal((await getVideo(waiting.killed.id)).state, 'uploading');
});

test('bytes from a short outage can be saved as a file, and are sent afterwards', async () => {
  const { page, id } = await record('Screen');
  const began_ms = performance.now();
  await page.route('**/api/**', (route) => route.abort());
  await page.getByText('No connection').waitFor();
  await button(page, 'Stop').click();
  await page.getByRole('link', { name: 'Recording: Saving' }).waitFor();
  const download = page.waitForEvent('download');
  await button(page, 'Save as a file').click();
  const saved = await readFile(await (await download).path());
  await page.unrouteAll();
  await page.waitForURL(/\/v\//, { timeout: PROCESSING_MS });
  const last = page.url().split('/').pop();
  // On a very slow machine, the outage is a long one.
  if (performance.now() - began_ms < 25_000) assert.equal(last, id);
  await page.close();
  await whenChecked(last);
  const stored = await original(last);
  assert.ok(saved.length > 10_000 && saved.equals(stored.subarray(0, saved.length)), `${saved.length} and ${stored.length} bytes`);
  await session.forget(last);
});

test('the recording of the killed tab becomes a video that lacks at most the last three seconds', async (t) => {
  const { id, pieces } = waiting.killed;
  const { duration_ms, audience } = await whenChecked(id);
  assert.equal(audience.withheld, 'draft');
  t.diagnostic(`the video has ${duration_ms} ms`);
  assert.ok(duration_ms >= (KILLED_AT_S - LOSS_MAX_S) * 1000, `${duration_ms} ms`);
  assert.ok(pieces >= Math.floor(KILLED_AT_S / LOSS_MAX_S), `only ${pieces} pieces were sent, so a later kill would lose more`);
  await session.visit(`/v/${id}`);
  await session.page.waitForFunction(() => window.triton?.video.readyState >= 2, null, { timeout: PROCESSING_MS });
  await session.visit('/');
  await session.forget(id);
});

test('a pause that is longer than the server waits ends nothing, and is not in the video', async () => {
  const { page, id } = waiting.paused;
  assert.equal((await getVideo(id)).state, 'uploading');
  const before_s = await elapsed(page);
  await button(page, 'Continue').click();
  await recordUntil(page, before_s + 3);
  const video = await whenChecked(await stop(page));
  assert.equal(video.id, id);
  assert.ok(video.duration_ms > (before_s + 1) * 1000 && video.duration_ms < (before_s + 25) * 1000, `${video.duration_ms} ms`);
});

test('after a long outage, the beginning is a video until the whole recording has a new link', async () => {
  const { page, id } = waiting.offline;
  const beginning = await whenChecked(id);
  const first = await original(id);
  await page.unrouteAll();
  await page.getByText('The recording has a new link').waitFor();
  assert.notEqual(await shownId(page), id);
  await button(page, 'Continue').click();
  await recordUntil(page, (await elapsed(page)) + 2);
  const whole = await whenChecked(await stop(page));
  assert.ok(whole.duration_ms > beginning.duration_ms);
  assert.ok(first.equals((await original(whole.id)).subarray(0, first.length)));
  const { deleted_at, status } = await getVideo(id);
  assert.ok(deleted_at || status === 404, 'the beginning is in the trash');
});

test('closing the tab finishes its recording without waiting for the timer', async () => {
  const { page, id } = await record('Camera');
  await recordUntil(page, 1);
  await pauseAndSend(page);
  await page.close();
  assert.equal((await whenChecked(id)).audience.withheld, 'draft');
  const log = await readFile(`${installation.dir}/web.log`, 'utf8');
  const abandoned = log.split('\n').filter((line) => line.includes('abandoned recording'));
  assert.deepEqual(
    [waiting.killed.id, id].map((one) => abandoned.some((line) => line.includes(one))),
    [true, false],
  );
});

test('a recording in full size has its link at once, goes on at other pages, and plays after Stop', async (t) => {
  const { page } = session;
  await session.visit('/');
  await button(page, 'Ways to add a video').click();
  await page.getByRole('menuitem', { name: 'Record a video' }).click();
  await preview(page, 'Camera');
  await page.getByRole('combobox', { name: 'Camera' }).selectOption({ label: 'fake_device_1' });
  await page.waitForFunction(() => document.querySelector('video')?.srcObject.getVideoTracks()[0].label === 'fake_device_1');
  await page.waitForFunction(() => document.querySelector('[role=meter]')?.ariaValueNow > 20);
  await session.picture('record-preview');
  const id = await start(page);
  assert.equal((await getVideo(id)).state, 'uploading');
  await page.getByRole('textbox', { name: 'Title' }).fill('Fractions');

  await page.getByRole('link', { name: 'Collections' }).first().click();
  await page.getByRole('heading', { name: 'Collections', exact: true }).waitFor();
  await page.getByRole('link', { name: /^Recording: \d/ }).click();
  const warning = page.waitForEvent('dialog');
  await page.close({ runBeforeUnload: true });
  await (await warning).dismiss();

  await recordUntil(page, 4);
  const recorded_s = await elapsed(page);
  await button(page, 'Stop').click();
  const stopped_ms = performance.now();
  await page.waitForFunction(() => window.triton?.video.currentTime > 0, null, { timeout: PROCESSING_MS });
  t.diagnostic(`the recording played ${((performance.now() - stopped_ms) / 1000).toFixed(1)} s after Stop`);
  assert.equal(page.url(), `${installation.url}/v/${id}`);
  const video = await getVideo(id);
  assert.equal(video.title, 'Fractions');
  assert.ok(video.duration_ms > (recorded_s - 2) * 1000, `${video.duration_ms} ms of ${recorded_s} s`);
  await button(page, 'Release').click();
  await button(page, 'Who can watch: Everyone. Change').waitFor();
  await session.visit('/');
  await session.forget(id);
});

test('discarding asks first, and deletes the video', async () => {
  const { page } = session;
  await shrinkDevices(page, 5);
  await session.visit('/upload');
  await page.getByRole('link', { name: 'Record a video' }).click();
  await preview(page, 'Camera');
  const id = await start(page);
  await button(page, 'Pause').click();
  await session.audit('a paused recording');
  await session.picture('record-paused');
  await button(page, 'Discard').click();
  await button(page, 'Keep it').click();
  assert.equal((await getVideo(id)).state, 'uploading');
  await button(page, 'Discard').click();
  await button(page, 'Discard recording').click();
  await button(page, 'Turn on the camera').waitFor();
  assert.equal((await fetch(videoUrl(id))).status, 404);
});

test('the page says what is missing: HTTPS, a permission, a device or a browser that can record', async (t) => {
  const ownName = `--host-resolver-rules=MAP videos.test ${new URL(installation.url).host}`;
  const other = await Session.open(installation.url, [], ['--use-fake-device-for-media-stream=device-count=0', ownName]);
  t.after(() => other.close());
  const { page } = other;
  const tryToOpen = async (source, text) => {
    await other.visit('/record');
    await button(page, source).click();
    await button(page, source === 'Camera' ? 'Turn on the camera' : 'Choose a screen').click();
    await page.getByRole('alert').getByText(text).waitFor();
  };
  await tryToOpen('Camera', 'No camera was found');
  await other.picture('record-no-camera');

  // A proxy in front of the server adds the header.
  await page.route('**/record', async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, headers: { ...response.headers(), 'permissions-policy': 'display-capture=()' } });
  });
  await tryToOpen('Screen', 'Permissions-Policy');

  // Browsers trust 127.0.0.1 without HTTPS, but no other name of the same server.
  await page.route('http://videos.test/**', async (route) => {
    const address = route.request().url().replace('http://videos.test', installation.url);
    await route.fulfill({ response: await other.context.request.get(address) });
  });
  await page.goto('http://videos.test/record');
  await page.getByRole('heading', { name: 'Recording needs HTTPS' }).waitFor();

  await page.addInitScript(() => delete window.MediaRecorder);
  await other.visit('/record');
  await page.getByRole('heading', { name: 'This browser cannot record' }).waitFor();

  const refusing = await Session.open(installation.url, [], [FAKE_DEVICES, '--deny-permission-prompts']);
  t.after(() => refusing.close());
  await refusing.visit('/record');
  await button(refusing.page, 'Camera').click();
  await button(refusing.page, 'Turn on the camera').click();
  await refusing.page.getByText('This page may not use the camera').waitFor();
});
