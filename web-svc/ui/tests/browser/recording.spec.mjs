/** Recording with Chromium's fake devices. */

import { readFile } from 'node:fs/promises';
import { controlTimes, recordControl } from './support/control-recording.mjs';
import { button } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { expectStart, untilLoaded } from './support/playback.mjs';
import {
  ALLOW_DEVICES,
  changeTimes,
  countBytes,
  counts,
  elapsed,
  FAKE_DEVICES,
  openPlainBrowser,
  preview,
  PROCESSING_MS,
  recordUntil,
  shownId,
  shrinkDevices,
  start,
} from './support/recording-steps.mjs';

/** The manual says that a closed tab loses about the last three seconds. */
const LOSS_MAX_MS = 3_000;
/** The server ends a recording after this time of silence. */
const SILENCE_S = 300;
/** A paused recording sends an empty chunk this often. */
const HEARTBEAT_S = 10;
const JANITOR = 'empty the trash';

const test = base.extend({
  /** The browser of somebody who has cameras, microphones and a screen. */
  session: async ({ installation, openSession }, use) => {
    await installation.startWeb();
    await use(await openSession({ flags: [FAKE_DEVICES, ALLOW_DEVICES] }));
  },
});

test('a recording in full size has its link at once, goes on at other pages, and plays after Stop', async ({ session }) => {
  const { page } = session;
  await countBytes(page);
  await session.visit('/');
  await button(page, 'Ways to add a video').click();
  await page.getByRole('menuitem', { name: 'Record a video' }).click();
  await preview(page, 'Camera');
  await page.getByRole('combobox', { name: 'Camera' }).selectOption({ label: 'fake_device_1' });
  await expect.poll(() => page.locator('video').evaluate((video) => video.srcObject?.getVideoTracks()[0].label)).toBe('fake_device_1');
  // The beeps of the microphone are so short that only the page itself looks often enough.
  await page.waitForFunction(() => document.querySelector('[role=meter]')?.ariaValueNow > 20);
  await session.picture('record-preview');
  const id = await start(page);
  expect((await getVideo(session, id)).state).toBe('uploading');
  await page.getByRole('textbox', { name: 'Title' }).fill('Fractions');

  await page.getByRole('link', { name: 'Collections' }).first().click();
  await expect(page.getByRole('heading', { name: 'Collections', exact: true })).toBeVisible();
  await page.getByRole('link', { name: /^Recording: \d/ }).click();
  const warning = page.waitForEvent('dialog');
  await page.close({ runBeforeUnload: true });
  await (await warning).dismiss();

  await recordMore(page);
  expect(await stop(page)).toBe(id);
  await expect(page.locator('media-controller')).toBeVisible({ timeout: PROCESSING_MS });
  await expectStart(page, 'the recording');
  expect((await expectWhole(session, page, id)).title).toBe('Fractions');
  await button(page, 'Publish').click();
  await expect(button(page, 'Who can watch: You. Change')).toBeVisible();
});

test('bytes from a short outage can be saved as a file, and are sent afterwards', async ({ session }) => {
  const { page, id } = await record(session, 'Screen');
  await page.route('**/api/**', (route) => route.abort());
  await expect(page.getByText('No connection')).toBeVisible();
  await expect.poll(async () => (await counts(page)).recorded_bytes).toBeGreaterThan(10_000);
  await button(page, 'Stop').click();
  await expect(page.getByRole('link', { name: 'Recording: Saving' })).toBeVisible();
  const download = page.waitForEvent('download');
  await button(page, 'Save as a file').click();
  const saved = await readFile(await (await download).path());
  expect(saved.length).toBeGreaterThan(10_000);

  await page.unrouteAll();
  await expect(page).toHaveURL(`${session.base}/v/${id}`);
  await checkedVideo(session, id);
  expect(beginsWith(await original(session, id), saved)).toBe(true);
});

test('the server ends a recording during a long outage, but not during a long pause', async ({ installation, session }) => {
  const paused = await record(session, 'Camera', 5);
  await pauseAndSend(paused.page);
  const offline = await record(session, 'Camera', 5);
  await pauseAndSend(offline.page);
  await offline.page.route('**/api/**', (route) => route.abort());

  await test.step('the time passes for both, and only the paused one is heard', async () => {
    await expect(offline.page.getByText('No connection')).toBeVisible();
    await installation.round(JANITOR);
    await installation.pass(SILENCE_S / 2);
    const heartbeat = await paused.page.waitForRequest((request) => request.method() === 'PATCH');
    await heartbeat.response();
    await installation.pass(SILENCE_S / 2);
    await installation.round(JANITOR);
  });

  await test.step('after the outage, the beginning is a video until the whole recording has a new link', async () => {
    const { page, id } = offline;
    const beginning = await checkedVideo(session, id);
    const firstBytes = await original(session, id);
    await page.unrouteAll();
    await expect(page.getByText('The recording has a new link')).toBeVisible();
    await expect.poll(() => shownId(page)).not.toBe(id);
    await button(page, 'Continue').click();
    await recordMore(page);
    const whole = await checkedVideo(session, await stop(page));
    await page.close();
    expect(whole.duration_ms).toBeGreaterThan(beginning.duration_ms);
    expect(beginsWith(await original(session, whole.id), firstBytes)).toBe(true);
    const trash = await session.send('GET', '/videos?deleted=true');
    expect(trash.items.map((video) => video.id)).toEqual([id]);
  });

  await test.step('the pause has ended nothing, and is not in the video', async () => {
    const { page, id } = paused;
    expect((await getVideo(session, id)).state).toBe('uploading');
    await button(page, 'Continue').click();
    await recordMore(page);
    await button(page, 'Pause').click();
    const recorded_s = await elapsed(page);
    expect(await stop(page)).toBe(id);
    const { duration_ms } = await expectWhole(session, page, id);
    // The pause has lasted for more than one heartbeat.
    expect(duration_ms / 1000).toBeLessThan(recorded_s + HEARTBEAT_S / 2);
  });
});

test('the recording of a killed tab becomes a video that lacks at most the last three seconds', async ({ installation, openSession }) => {
  await installation.startWeb();
  const { id, sent, recorded_ms } = await recordUntilKilled(installation);
  expect(sent.piece_ms).toBeLessThanOrEqual(LOSS_MAX_MS);
  const session = await openSession();
  expect((await getVideo(session, id)).state).toBe('uploading');

  // A last piece may still arrive, and then the silence begins anew.
  await expect(async () => {
    await installation.round(JANITOR);
    await installation.pass(SILENCE_S);
    await installation.round(JANITOR);
    expect((await getVideo(session, id)).state).not.toBe('uploading');
  }).toPass();
  const video = await checkedVideo(session, id);
  expect(video.audience.withheld).toBe('draft');
  expect(recorded_ms - video.duration_ms, `the loss of ${recorded_ms} ms`).toBeLessThanOrEqual(LOSS_MAX_MS);
  expect((await original(session, id)).length).toBeGreaterThanOrEqual(sent.confirmed_bytes);
  await session.visit(`/v/${id}`);
  await untilLoaded(session.page);
});

test('a recording also ends without Stop', async ({ session }) => {
  await test.step('discarding asks first, and deletes the video', async () => {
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
    expect((await getVideo(session, id)).state).toBe('uploading');
    await button(page, 'Discard').click();
    await button(page, 'Discard recording').click();
    await expect(button(page, 'Turn on the camera')).toBeVisible();
    await expect(getVideo(session, id)).rejects.toThrow('answered 404');
  });

  // The test would time out before the janitor ends the recording.
  await test.step('closing the tab finishes its recording at once', async () => {
    const { page, id } = await record(session, 'Camera', 5);
    await pauseAndSend(page);
    await page.close();
    expect((await checkedVideo(session, id)).audience.withheld).toBe('draft');
  });
});

test('the page says what is missing: HTTPS, a permission, a device or a browser that can record', async ({ installation, openSession }) => {
  await installation.startWeb();
  const ownName = `--host-resolver-rules=MAP videos.test ${new URL(installation.url).host}`;
  const session = await openSession({ flags: ['--use-fake-device-for-media-stream=device-count=0', ownName] });
  const { page } = session;

  await test.step('a camera', async () => {
    await expectRefusal(session, 'Camera', 'No camera was found');
    await session.picture('record-no-camera');
  });

  await test.step('the permission of a proxy in front of the server', async () => {
    await page.route('**/record', async (route) => {
      const response = await route.fetch();
      await route.fulfill({ response, headers: { ...response.headers(), 'permissions-policy': 'display-capture=()' } });
    });
    await expectRefusal(session, 'Screen', 'Permissions-Policy');
  });

  await test.step('HTTPS', async () => {
    // Browsers trust 127.0.0.1 without HTTPS, but no other name of the same server.
    const otherName = 'http://videos.test';
    await page.route(`${otherName}/**`, async (route) => {
      const address = route.request().url().replace(otherName, installation.url);
      await route.fulfill({ response: await session.context.request.get(address) });
    });
    await page.goto(`${otherName}/record`);
    await expect(page.getByRole('heading', { name: 'Recording needs HTTPS' })).toBeVisible();
    await page.goto('about:blank');
    session.foreignRequests = session.foreignRequests.filter((address) => !address.startsWith(`${otherName}/`));
  });

  await test.step('a browser that can record', async () => {
    await page.addInitScript(() => delete window.MediaRecorder);
    await session.visit('/record');
    await expect(page.getByRole('heading', { name: 'This browser cannot record' })).toBeVisible();
  });

  await test.step('the permission of the person', async () => {
    const refusing = await openSession({ flags: [FAKE_DEVICES, '--deny-permission-prompts'] });
    await expectRefusal(refusing, 'Camera', 'This page may not use the camera');
  });
});

/** Begins a recording in a new tab. */
async function record(session, source, fps) {
  const page = await session.context.newPage();
  await shrinkDevices(page, fps);
  await countBytes(page);
  await page.goto(`${session.base}/record`);
  await preview(page, source);
  return { page, id: await start(page) };
}

/** Waits until the recorder delivers another piece. The page's clock does not tell whether a slow machine has recorded anything. */
async function recordMore(page) {
  const { pieces } = await counts(page);
  await recordUntil(page, (await elapsed(page)) + 2);
  await expect.poll(async () => (await counts(page)).pieces).toBeGreaterThan(pieces);
}

async function pauseAndSend(page) {
  await recordMore(page);
  await button(page, 'Pause').click();
  await expect(async () => {
    const { isPaused, recorded_bytes, confirmed_bytes } = await counts(page);
    expect(isPaused).toBe(true);
    expect(confirmed_bytes).toBe(recorded_bytes);
  }).toPass();
}

/** Returns the id of the video, to which the page leads. */
async function stop(page) {
  await button(page, 'Stop').click();
  await expect(page).toHaveURL(/\/v\//, { timeout: PROCESSING_MS });
  return page.url().split('/').pop();
}

/** Kills a tab in the middle of its third piece. Returns the id of the video, the counts, and the length of the control. */
async function recordUntilKilled(installation) {
  const browser = await openPlainBrowser();
  try {
    const { page } = browser;
    await recordControl(page);
    await countBytes(page);
    await silenceInThirdPiece(page);
    await page.goto(`${installation.url}/record`);
    await preview(page, 'Camera');
    const id = await start(page);
    const control_s = await controlTimes(page, installation.dir);
    const sent = await counts(page);
    await browser.killTabs();
    return { id, sent, recorded_ms: control_s.at(-1) * 1000 };
  } finally {
    await browser.close();
  }
}

/** On a busy machine, the kill comes late. So the tab itself ends the control, and from that moment sends no further request. */
function silenceInThirdPiece(page) {
  return page.addInitScript(() => {
    const silence = () => {
      window.fetch = () => new Promise(() => {});
      window.endControl();
    };
    const { start } = MediaRecorder.prototype;
    MediaRecorder.prototype.start = function (piece_ms) {
      start.call(this, piece_ms);
      this.addEventListener('dataavailable', () => {
        if (window.recorderCounts.pieces === 2) setTimeout(silence, piece_ms / 2);
      });
    };
  });
}

async function expectRefusal(session, source, text) {
  const { page } = session;
  await session.visit('/record');
  await button(page, source).click();
  await button(page, source === 'Camera' ? 'Turn on the camera' : 'Choose a screen').click();
  await expect(page.getByRole('alert').getByText(text)).toBeVisible();
}

/** Asserts that the video has every byte that the page has recorded, and lasts until its last frame. Returns the video. */
async function expectWhole(session, page, id) {
  const video = await checkedVideo(session, id);
  expect((await original(session, id)).length).toBe((await counts(page)).recorded_bytes);
  const frames_s = await changeTimes(downloadUrl(session, id), 'iw/4:ih/4');
  expect(video.duration_ms / 1000).toBeGreaterThan(frames_s.at(-1) - 0.5);
  return video;
}

/** Waits until the server has read the recording, and returns its video. */
async function checkedVideo(session, id) {
  const isChecked = ({ duration_ms, state }) => duration_ms > 0 || state === 'failed';
  await expect.poll(async () => isChecked(await getVideo(session, id)), { timeout: PROCESSING_MS }).toBe(true);
  const video = await getVideo(session, id);
  expect(video.state, video.reason).not.toBe('failed');
  return video;
}

function getVideo(session, id) {
  return session.send('GET', `/videos/${id}`);
}

function downloadUrl(session, id) {
  return `${session.base}/api/v1/videos/${id}/download`;
}

async function original(session, id) {
  const answer = await session.context.request.get(downloadUrl(session, id));
  await expect(answer).toBeOK();
  return answer.body();
}

function beginsWith(bytes, beginning) {
  return beginning.equals(bytes.subarray(0, beginning.length));
}
