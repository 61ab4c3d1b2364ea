/** Broadcasts from ffmpeg and from the browser, watched while they are sent. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { after, before, test } from 'node:test';
import { eventually, Installation } from './support/installation.mjs';
import { playing, until, untilLoaded } from './support/playback.mjs';
import { ALLOW_DEVICES, button, FAKE_DEVICES, preview, shownId, shrinkDevices } from './support/recording-steps.mjs';
import { ADMIN, Session } from './support/session.mjs';

const HLS_JS = createRequire(import.meta.url).resolve('hls.js/dist/hls.light.min.js');
/** The player jumps before it is further than this from the last segment. */
const LEAD_MAX_S = 6;

let installation, owner, guest, sender;
let [address, streamId, videoId] = ['', '', ''];

before(async () => {
  installation = await Installation.start('--rtmp-listen', '127.0.0.1:0');
  [owner, guest] = await Promise.all([Session.open(installation.url, [], [FAKE_DEVICES, ALLOW_DEVICES]), Session.open(installation.url)]);
  const answer = await owner.context.request.post(`${owner.base}/api/v1/setup`, { data: ADMIN });
  assert.ok(answer.ok(), await answer.text());
});

after(async () => {
  await stopSender();
  await Promise.all([owner?.close(), guest?.close()]);
  await installation?.close();
});

const get = async (path) => (await owner.context.request.get(`${owner.base}/api/v1/${path}`)).json();
const liveButton = (page) => page.locator('media-controller').getByRole('button', { name: 'Live', exact: true });
const lead_s = (page) => page.evaluate(() => window.triton.player.seekRange().end - window.triton.video.currentTime);

function startSender() {
  const sources = ['testsrc2=size=320x180:rate=25', 'sine'].flatMap((source) => ['-re', '-f', 'lavfi', '-i', source]);
  const encoding = ['-c:v', 'libx264', '-preset', 'ultrafast', '-tune', 'zerolatency', '-g', '25', '-c:a', 'aac'];
  sender = spawn('ffmpeg', ['-v', 'error', ...sources, ...encoding, '-f', 'flv', address], { stdio: 'ignore' });
}

async function stopSender() {
  if (sender?.kill('SIGKILL')) await once(sender, 'exit');
}

async function playsOn(page, seconds = 1) {
  const { time_s } = await playing(page);
  return until(page, 'playing on', (now) => now.time_s > time_s + seconds);
}

async function endBroadcast(page) {
  await button(page, 'End broadcast').click();
  await button(page.getByRole('dialog'), 'End broadcast').click();
}

test('a new stream shows its key once, and its guest waits', async () => {
  const { page } = owner;
  await owner.visit('/streams');
  await button(page, 'New stream').click();
  await page.getByLabel('Title').fill('Assembly hall');
  await button(page, 'Create stream').click();
  const field = (name) => page.getByRole('textbox', { name, exact: true }).inputValue();
  address = `${await field('Server')}/${await field('Stream key')}`;
  streamId = page.url().split('/').pop();
  await page.getByLabel('Works for').selectOption('All broadcasts');
  await button(page, 'Create and copy').click();
  await button(page, 'End Guest link').waitFor();
  await owner.picture('stream-setup');
  await owner.audit('the set-up of a stream');
  await page.reload();
  await page.getByText('The key was shown only once').waitFor();

  await guest.visit(`/live/${streamId}`);
  await guest.page.getByText('This stream is not available').waitFor();
  const [link] = (await get(`streams/${streamId}/links`)).items;
  await guest.visit(new URL(link.url).pathname);
  await guest.page.getByText('The broadcast has not begun yet').waitFor();
  await guest.picture('stream-waiting');
});

test('the broadcast starts by itself, and the owner has a silent preview', async () => {
  startSender();
  await owner.visit(`/live/${streamId}`);
  await untilLoaded(guest.page);
  await playsOn(guest.page);
  await liveButton(guest.page).and(guest.page.locator('[aria-pressed=true]')).waitFor({ state: 'attached' });
  // A new load of the video or of the page would remove this mark.
  await guest.page.evaluate(() => void (window.triton.isFirst = true));
  await untilLoaded(owner.page);
  assert.ok((await playing(owner.page)).muted);
  await owner.page.getByText(/\d viewers?$/).waitFor();
  await owner.picture('stream-live');
  videoId = (await get(`streams/${streamId}`)).video;
});

test('hls.js plays the broadcast', async () => {
  const { page } = owner;
  const { playback } = await get(`videos/${videoId}`);
  await owner.visit('/videos');
  await page.locator(`[data-video="${videoId}"]`).getByText('Live', { exact: true }).waitFor();
  await page.evaluate(await readFile(HLS_JS, 'utf8'));
  await page.evaluate((playlist) => {
    window.other = Object.assign(document.createElement('video'), { muted: true });
    window.hls = new window.Hls();
    window.hls.loadSource(playlist);
    window.hls.attachMedia(window.other);
    return window.other.play();
  }, playback.hls);
  const began_s = await page.evaluate(() => window.other.currentTime);
  await page.waitForFunction((time_s) => window.other.currentTime > time_s + 1.5 && window.other.videoWidth > 0, began_s);
  assert.ok(await page.evaluate(() => window.hls.latestLevelDetails.live));
  await page.evaluate(() => window.hls.destroy());
});

test('people go back to the beginning, and return to live', async () => {
  const { page } = guest;
  await until(page, 'enough to go back', (now) => now.time_s > 5);
  await page.keyboard.press('0');
  await until(page, 'the beginning', (now) => now.time_s > 0.5 && now.time_s < 3);
  assert.equal(await liveButton(page).getAttribute('aria-pressed'), 'false');
  await page.locator('media-controller').hover();
  await guest.screenshot('stream-behind');
  await liveButton(page).click();
  assert.ok((await lead_s(page)) < 4);
  assert.equal(await liveButton(page).getAttribute('aria-pressed'), 'true');
});

test('viewers play on when the sender returns', async () => {
  const { page } = guest;
  await stopSender();
  await page.getByText('The signal is interrupted').waitFor();
  await guest.screenshot('stream-interrupted');
  startSender();
  await playsOn(page, 2);
  assert.equal(await page.getByText('The signal is interrupted').count(), 0);
  assert.ok((await lead_s(page)) < LEAD_MAX_S);
  assert.equal((await get(`streams/${streamId}`)).video, videoId);
});

test('viewers watch on through the end and the final encoding, without a new load', async () => {
  const { page } = guest;
  await owner.visit(`/v/${videoId}`);
  await page.keyboard.press('0');
  await endBroadcast(owner.page);
  await liveButton(page).waitFor({ state: 'detached' });
  await playsOn(page);
  await eventually('the video is ready', async () => (await get(`videos/${videoId}`)).state === 'ready');
  await page.waitForResponse(async (answer) => answer.url().includes('/stream-links/') && (await answer.json()).video.state === 'ready');
  const { duration_ms } = await get(`videos/${videoId}`);
  const { duration_s, paused } = await playing(page);
  assert.ok(Math.abs(duration_s - duration_ms / 1000) < 2, `the player has a length of ${duration_s} s, and the video ${duration_ms} ms`);
  await page.keyboard.press('9');
  if (paused) await page.keyboard.press('k');
  await page.waitForFunction(() => window.triton.video.ended);
  assert.ok(await page.evaluate(() => window.triton.isFirst), 'the video was loaded once');
  await page.reload();
  await page.getByRole('button', { name: 'Watch the recording of' }).waitFor();
  await guest.picture('stream-ended');
});

test('a broadcast from the browser starts for a guest who waits for the next one', async () => {
  const { page } = owner;
  await stopSender();
  await shrinkDevices(page);
  await owner.visit(`/record?stream=${streamId}`);
  await button(page, 'Camera').click();
  await button(page, 'Turn on the camera').click();
  await button(page, 'Go live').click();
  await untilLoaded(guest.page);
  await playsOn(guest.page);
  await endBroadcast(page);
  await page.waitForURL(/\/v\//);
  await guest.page.waitForFunction(() => window.triton.video.ended);
});

test('a shared screen goes live without a stream, and the tab offers its copy if the broadcast is ended elsewhere', async () => {
  const { page } = owner;
  await owner.visit('/record');
  await preview(page, 'Screen');
  await page.getByRole('radio', { name: /^Anyone with the link/ }).click();
  await button(page, 'Go live').click();
  const id = await shownId(page);
  assert.equal(await button(page, 'Pause').count(), 0);
  await guest.visit(`/embed/${id}?autoplay=1`);
  await untilLoaded(guest.page);
  await playsOn(guest.page, 0.5);
  await owner.picture('record-live');
  assert.ok((await owner.context.request.post(`${owner.base}/api/v1/videos/${id}/end`)).ok());
  await page.getByText('Somebody has ended the broadcast').waitFor();
  await button(page, 'Save as a file').waitFor();
  assert.deepEqual([owner.pageErrors, guest.pageErrors, owner.foreignRequests, guest.foreignRequests].flat(), []);
});
