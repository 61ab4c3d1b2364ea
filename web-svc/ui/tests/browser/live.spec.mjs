/** Broadcasts from ffmpeg and from the browser, watched while they are sent. */

import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { button } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import {
  countOnlyRealClicks,
  expectPlayer,
  expectProgress,
  markPlayer,
  pauseAt,
  play,
  playFrom,
  playing,
  setSpeed,
  untilLoaded,
} from './support/playback.mjs';
import { ALLOW_DEVICES, FAKE_DEVICES, preview, shownId, shrinkDevices } from './support/recording-steps.mjs';
import { Sender } from './support/sender.mjs';
import { ADA, ADMIN } from './support/session.mjs';

const HLS_JS = createRequire(import.meta.url).resolve('hls.js/dist/hls.min.js');
/** The player joins 1.5 s before the end of the last segment. Stalls, as on a slow machine, add up to 4 s. */
const LEAD_MAX_S = 6;
/** Even after many stalls, a player at this distance has left the edge. */
const BEHIND_S = 10;

const test = base.extend({
  /** Starts the server with a port for encoders, and gives an encoder that does not send yet. */
  sender: async ({ installation }, use) => {
    await installation.withAccounts(ADMIN, ADA).startWeb('--rtmp-listen', '127.0.0.1:0');
    const sender = new Sender({ size: '320x180', fps: 10 });
    await use(sender);
    await sender.stop();
  },
});

const liveButton = (page) => page.locator('media-controller').getByRole('button', { name: 'Live', exact: true });
const videoOf = (page) => page.locator('media-controller video');

test('the broadcast of a new stream starts by itself for a guest who waits', async ({ sender, openSession }) => {
  const owner = await openSession({ as: ADMIN });
  const guest = await openSession();
  const { page } = owner;

  const stream = await test.step('a new stream shows its key once', async () => {
    await owner.visit('/streams');
    await button(page, 'New stream').click();
    await page.getByLabel('Title').fill('Assembly hall');
    await button(page, 'Create stream').click();
    const field = (name) => page.getByRole('textbox', { name, exact: true }).inputValue();
    const address = `${await field('Server')}/${await field('Stream key')}`;
    await page.getByLabel('Works for').selectOption('All live videos');
    await button(page, 'Create and copy').click();
    await expect(button(page, 'End Guest link')).toBeVisible();
    await owner.picture('stream-setup');
    await owner.audit('the set-up of a stream');
    await page.reload();
    await expect(page.getByText('The key was shown only once')).toBeVisible();
    return { id: page.url().split('/').pop(), address };
  });

  await test.step('a guest needs the link, and waits', async () => {
    // At this remembered speed, the guest would fall behind.
    await guest.page.addInitScript(() => localStorage.setItem('tritontube-speed', '0.5'));
    await guest.visit(`/live/${stream.id}`);
    await expect(guest.page.getByText('This stream is not available')).toBeVisible();
    const [link] = (await owner.send('GET', `/streams/${stream.id}/links`)).items;
    await guest.visit(new URL(link.url).pathname);
    await expect(guest.page.getByText('The live video has not begun yet')).toBeVisible();
    await guest.picture('stream-waiting');
  });

  await test.step('the broadcast starts by itself, and the owner has a silent preview', async () => {
    sender.start(stream.address);
    await owner.visit(`/live/${stream.id}`);
    await untilLoaded(guest.page);
    await expectProgress(guest.page);
    await expect(videoOf(guest.page)).toHaveJSProperty('defaultPlaybackRate', 1);
    await expect(liveButton(guest.page)).toHaveAttribute('aria-pressed', 'true');
    await untilLoaded(page);
    await expectPlayer(page, 'a silent preview', (now) => now.muted);
    await expect(page.getByText(/\d viewers?$/)).toBeVisible();
    await owner.picture('stream-live');
    await guest.page.close();
  });

  await test.step('live captions come and go, and load only while they are shown', async () => {
    const { video } = await owner.send('GET', `/streams/${stream.id}`);
    await owner.visit(`/v/${video}`);
    await untilLoaded(page);
    const requested = await answerCaptionSegments(page);
    const captions = page.locator('media-controller').getByRole('button', { name: 'Captions' });
    const shown = page.locator('media-controller .captions p');
    await owner.send('PATCH', `/videos/${video}/live`, { live_captions: true });
    await expect(captions).toHaveAttribute('aria-pressed', 'false');
    expect(requested).toEqual([]);

    await page.keyboard.press('c');
    await expect.poll(() => page.evaluate(() => window.triton.player.seekRange().end)).toBeGreaterThan(6);
    await pauseAt(page, 0.2);
    await expect(shown).toHaveText('Words & more of segment 4');
    await owner.picture('stream-captions');
    await liveButton(page).click();
    await expect(shown).toHaveText(/segment ([5-9]|\d\d+)$/);
    expect(requested).toEqual([...new Set(requested)]);

    await owner.send('PATCH', `/videos/${video}/live`, { live_captions: false });
    await expect(captions).toHaveCount(0);
    await expect(shown).toHaveCount(0);
    await owner.send('PATCH', `/videos/${video}/live`, { live_captions: true });
    await expect(shown, 'the viewer still wants captions').toBeVisible();
    await owner.send('PATCH', `/videos/${video}/live`, { live_captions: false });
  });

  await test.step('the list marks the broadcast, and hls.js plays it', async () => {
    const { video } = await owner.send('GET', `/streams/${stream.id}`);
    const { playback } = await owner.send('GET', `/videos/${video}`);
    await owner.visit('/videos');
    await expect(page.locator(`[data-video="${video}"]`).getByText('Live', { exact: true })).toBeVisible();
    await expectHlsJsToPlay(page, playback.hls);
  });

  await test.step('the end closes the stream until its owner reopens it', async () => {
    const { video } = await owner.send('GET', `/streams/${stream.id}`);
    await owner.send('POST', `/videos/${video}/end`);
    await sender.stop();
    sender.start(stream.address);
    await owner.visit(`/streams/${stream.id}`);
    await expect(page.getByText('It tried to go on after its live video was ended')).toBeVisible();
    await owner.picture('stream-closed');
    await button(page, 'Reopen stream').click();
    await expect(button(page, 'Reopen stream')).toHaveCount(0);
  });
});

test('a viewer goes back, returns to live, and watches through an interruption and the end', async ({ sender, openSession }) => {
  const owner = await openSession({ as: ADMIN });
  const guest = await openSession();
  const { page } = guest;
  const stream = await addStream(owner);
  sender.start(stream.address);
  await guest.visit(stream.guestPath);
  await untilLoaded(page);
  await markPlayer(page);
  const { video } = await owner.send('GET', `/streams/${stream.id}`);

  await test.step('the viewer goes back to the beginning', async () => {
    await expectPlayer(page, 'enough to go back', (now) => now.time_s > BEHIND_S);
    const moments = await noteMoments(page);
    await page.keyboard.press('0');
    await expect(async () => {
      const all = await moments();
      const jump = all.findIndex(({ time_s }) => time_s < 0.5);
      expect(jump).toBeGreaterThanOrEqual(0);
      expect(all.slice(jump).find(({ time_s }) => time_s > 0.5)).toMatchObject({ isSeeking: false, isAtEdge: false });
    }).toPass();
    await page.locator('media-controller').hover();
    await guest.screenshot('stream-behind');
  });

  await test.step('the viewer returns to live', async () => {
    // Otherwise, the player could catch up with a slow encoder before the click.
    await pauseAt(page, 1);
    const moments = await noteMoments(page);
    const jump = async () => (await moments()).find(({ isSeeking }) => isSeeking);
    await liveButton(page).click();
    await expect.poll(jump).toBeDefined();
    expect((await jump()).lead_s).toBeLessThan(LEAD_MAX_S);
    await expect(liveButton(page)).toHaveAttribute('aria-pressed', 'true');
  });

  await test.step('the player continues when the sender returns', async () => {
    const note = page.getByText('The signal is interrupted');
    await sender.stop();
    await expect(note).toBeVisible();
    await guest.screenshot('stream-interrupted');
    sender.start(stream.address);
    await expect(note).toHaveCount(0);
    await expectProgress(page, 2);
    const lead_s = () => page.evaluate(() => window.triton.player.seekRange().end - window.triton.video.currentTime);
    await expect.poll(lead_s).toBeLessThan(LEAD_MAX_S);
    expect((await owner.send('GET', `/streams/${stream.id}`)).video).toBe(video);
  });

  await test.step('the viewer watches on through the end and the final encoding, without a new load', async () => {
    await page.keyboard.press('0');
    await expect(liveButton(page)).toHaveAttribute('aria-pressed', 'false');
    await setSpeed(page, 0.1);
    await owner.visit(`/v/${video}`);
    const [lastManifest] = await Promise.all([page.waitForResponse(isLastManifest), endBroadcast(owner.page)]);
    await expect(liveButton(page)).toHaveCount(0);
    await owner.page.close();
    await expectProgress(page, 0.1);
    await owner.ready(video);
    await page.waitForResponse(async (answer) => answer.url().includes('/stream-links/') && (await answer.json()).video.state === 'ready');

    // The final video can be longer, because the server cuts off a live encoder that lags behind.
    const length_s = Number(/mediaPresentationDuration="PT([\d.]+)S"/.exec(await lastManifest.text())[1]);
    await expectPlayer(page, `a length of ${length_s} s`, (now) => Math.abs(now.duration_s - length_s) < 0.5);
    await setSpeed(page, 1);
    await page.keyboard.press('9');
    await expect(videoOf(page)).toHaveJSProperty('ended', true);
    expect((await playing(page)).isMarked, 'the video was loaded once').toBe(true);
    await page.reload();
    await expect(page.getByRole('button', { name: 'Watch the recording of' })).toBeVisible();
    await guest.picture('stream-ended');
  });
});

test('a pupil who watches a live lesson through an interruption has finished it', async ({ installation, sender, openSession }) => {
  const teacher = await openSession({ as: ADMIN });
  const ada = await openSession({ as: ADA });
  const { page } = ada;
  const { id } = await teacher.send('POST', '/collections', { title: 'Biology', shared_with: { users: [ADA.name] } });
  await teacher.send('PATCH', `/collections/${id}`, { takes_attendance: true });
  const stream = await teacher.send('POST', '/streams', { title: 'Cells', collection: id });
  const address = `${stream.rtmp_url}/${stream.key}`;
  sender.start(address);
  const video = await playableBroadcast(teacher, stream.id);
  const manifest = new URL((await teacher.send('GET', `/videos/${video}`)).playback.dash, teacher.base).href;
  const isInGap = async () => (await (await teacher.page.request.get(manifest)).text()).includes('urn:tritontube:gap');

  await test.step('she watches from the beginning to the end', async () => {
    await ada.visit(`/v/${video}`);
    await untilLoaded(page);
    await expect(page.getByRole('note').filter({ hasText: 'Biology' })).toBeVisible();
    // The first Play goes to the edge.
    await play(page);
    await expectProgress(page, 0.1);
    await pauseAt(page, 0);
    // At normal speed, a stall on a busy machine would make the player jump to the edge.
    await page.evaluate(() => void (window.triton.video.defaultPlaybackRate = 0.99));
    await playFrom(page, 0);
    await sender.stop();
    await expect.poll(isInGap).toBe(true);
    sender.start(address);
    await expect.poll(isInGap).toBe(false);
    await teacher.send('POST', `/videos/${video}/end`, {});
    await expect(page.getByText('Finished', { exact: true })).toBeVisible();
    await ada.picture('live-lesson-finished');
  });

  await test.step('the teacher sees the same', async () => {
    await installation.round('commit statistics');
    await teacher.visit(`/c/${id}?tab=people`);
    await expect(teacher.page.getByRole('row').filter({ hasText: ADA.name })).toContainText('1 of 1');
    await teacher.picture('live-lesson-people');
  });
});

test('people broadcast from the browser, with and without a stream', async ({ sender, openSession }) => {
  const owner = await openSession({ as: ADMIN, flags: [FAKE_DEVICES, ALLOW_DEVICES] });
  const guest = await openSession();
  const { page } = owner;
  const stream = await addStream(owner);
  await shrinkDevices(page, 10);

  await test.step('a guest waits after an earlier broadcast', async () => {
    sender.start(stream.address);
    const video = await playableBroadcast(owner, stream.id);
    await owner.send('POST', `/videos/${video}/end`);
    await sender.stop();
    await guest.visit(stream.guestPath);
    await expect(guest.page.getByRole('button', { name: 'Watch the recording of' })).toBeVisible();
  });

  await test.step('the next broadcast comes from a camera, and starts for the guest', async () => {
    await owner.visit(`/record?stream=${stream.id}`);
    await button(page, 'Go live').click();
    await untilLoaded(guest.page);
    await expectProgress(guest.page);
    await endBroadcast(page);
    await expect(page).toHaveURL(/\/v\//);
    await expect(videoOf(guest.page)).toHaveJSProperty('ended', true);
  });

  await test.step('a shared screen needs no stream, and the tab offers its copy if somebody else ends the broadcast', async () => {
    await owner.visit('/record');
    await preview(page, 'Screen');
    await page.getByRole('group', { name: 'Who can watch' }).getByRole('button').click();
    await page.getByRole('radio', { name: /^Anyone with the link/ }).click();
    await button(page, 'Go live').click();
    const id = await shownId(page);
    await expect(button(page, 'End live video')).toBeVisible();
    await expect(button(page, 'Pause')).toHaveCount(0);
    await guest.visit(`/embed/${id}?autoplay=1`);
    await untilLoaded(guest.page);
    await expectProgress(guest.page, 0.5);
    await countOnlyRealClicks(guest.page);
    await guest.visit(`/v/${id}`);
    await untilLoaded(guest.page);
    expect(await expectProgress(guest.page, 0.5), 'its link plays without a click').toMatchObject({ muted: true });
    await guest.picture('live-link');
    await owner.picture('record-live');
    await owner.send('POST', `/videos/${id}/end`);
    await expect(page.getByText('Somebody has ended the live video')).toBeVisible();
    await expect(button(page, 'Save as a file')).toBeVisible();
  });

  await test.step('a reload ends a broadcast, and the page leads to its recording', async () => {
    page.on('dialog', (dialog) => void dialog.accept());
    await owner.visit(`/record?stream=${stream.id}`);
    await button(page, 'Go live').click();
    const id = await playableBroadcast(owner, stream.id);
    await page.reload();
    await expect(page.getByText('Your live video ended when you reloaded')).toBeVisible();
    await expect(page.getByRole('link', { name: 'Watch', exact: true })).toHaveAttribute('href', `/v/${id}`);
    await expect.poll(async () => (await owner.send('GET', `/videos/${id}`)).live).toBeFalsy();
    await owner.picture('record-reloaded');
  });
});

/** Gives this person a stream with a guest link. */
async function addStream(owner) {
  const { id, rtmp_url, key } = await owner.send('POST', '/streams', { title: 'Assembly hall' });
  const link = await owner.send('POST', `/streams/${id}/links`, { all_broadcasts: true });
  return { id, address: `${rtmp_url}/${key}`, guestPath: new URL(link.url).pathname };
}

/** Waits until people can watch the broadcast of a stream, and returns the id of its video. */
async function playableBroadcast(owner, stream) {
  const current = async () => (await owner.send('GET', `/streams/${stream}`)).video;
  await expect.poll(current).toBeTruthy();
  const id = await current();
  await expect.poll(() => owner.send('GET', `/videos/${id}`)).toMatchObject({ playable: true });
  return id;
}

/** Replaces speech recognition. Returns the list to which it adds the numbers of the requested segments. */
async function answerCaptionSegments(page) {
  const requested = [];
  const address = /(\d+)\.vtt/;
  await page.route(address, (route) => {
    const [, number] = address.exec(route.request().url());
    requested.push(number);
    return route.fulfill({ contentType: 'text/vtt', body: `WEBVTT\n\n00:00.000 --> 00:01.000\nWords &amp; more\nof segment ${number}\n` });
  });
  return requested;
}

async function endBroadcast(page) {
  await button(page, 'End live video').click();
  await button(page.getByRole('dialog'), 'End live video').click();
}

async function isLastManifest(answer) {
  return answer.url().includes('manifest.mpd?broadcast') && answer.ok() && (await answer.text()).includes('type="static"');
}

/** Notes the state at each jump and each step of playback, because a test would read it too late. Returns a function that gives them. */
async function noteMoments(page) {
  const noted = await liveButton(page).evaluateHandle((live) => {
    const { player, video } = window.triton;
    const moments = [];
    const note = ({ type }) =>
      moments.push({
        isSeeking: type === 'seeking',
        time_s: video.currentTime,
        lead_s: player.getManifest().presentationTimeline.getMaxSegmentEndTime() - video.currentTime,
        isAtEdge: live.ariaPressed === 'true',
      });
    for (const name of ['seeking', 'timeupdate']) video.addEventListener(name, note);
    return moments;
  });
  return () => noted.jsonValue();
}

async function expectHlsJsToPlay(page, playlist) {
  await page.evaluate(await readFile(HLS_JS, 'utf8'));
  const began_s = await page.evaluate(async (playlist) => {
    window.other = Object.assign(document.createElement('video'), { muted: true });
    window.hls = new window.Hls();
    window.playlists = [];
    window.hls.on(window.Hls.Events.LEVEL_LOADED, (_name, { details }) => window.playlists.push(details.url));
    window.hls.loadSource(playlist);
    window.hls.attachMedia(window.other);
    await window.other.play();
    return window.other.currentTime;
  }, playlist);
  await expect.poll(() => page.evaluate(() => window.other.currentTime)).toBeGreaterThan(began_s + 1.5);
  expect(await page.evaluate(() => window.other.videoWidth)).toBeGreaterThan(0);
  expect(await page.evaluate(() => window.hls.latestLevelDetails.live)).toBe(true);
  expect(await page.evaluate(() => window.playlists.at(-1))).toContain('_HLS_msn=');
  await page.evaluate(listenToOther);
  await expect.poll(() => page.evaluate(() => window.loudestTone_hz() / 440), 'the tone of the sender').toBeCloseTo(1, 1);
}

/** Runs in the page. */
function listenToOther() {
  const context = new AudioContext();
  const analyser = new AnalyserNode(context, { fftSize: 8192 });
  context.createMediaStreamSource(window.other.captureStream()).connect(analyser);
  window.loudestTone_hz = () => {
    const levels = new Uint8Array(analyser.frequencyBinCount);
    analyser.getByteFrequencyData(levels);
    return (levels.indexOf(Math.max(...levels)) * context.sampleRate) / analyser.fftSize;
  };
}
