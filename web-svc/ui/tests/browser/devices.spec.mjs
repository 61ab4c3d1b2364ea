/** A recording with several audio tracks and a location, on the devices that people use. */

import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { preventAutoplay } from './support/autoplay.mjs';
import { expect, test } from './support/fixtures.mjs';
import { prepared } from './support/installation.mjs';
import { openSetting, pickQuality, untilLoaded } from './support/playback.mjs';
import { WIDTHS } from './support/session.mjs';

test('a recording with two audio tracks and a location plays in each kind of browser', async ({ installation, openSession }) => {
  const file = path.join(installation.dir, 'tour.mp4');
  const tracks = '-t 6 -map 0:v -map 0:a -map 0:a -c copy -metadata:s:a:0 language=eng -metadata:s:a:1 language=fra';
  const location = ['-metadata', 'location=+48.8584+002.2945/'];
  execFileSync('ffmpeg', ['-v', 'error', '-i', prepared('long.mp4'), ...tracks.split(' '), ...location, file]);
  await installation.startWeb();
  const session = await openSession();
  const { page } = session;
  await preventAutoplay(session);
  const id = await session.upload({ title: 'A tour' }, file);
  await session.ready(id);
  await session.visit(`/v/${id}`);
  await untilLoaded(page);

  await test.step('another audio track keeps the picked quality, and another quality keeps the track', async () => {
    await pickQuality(page, -1);
    await expect.poll(() => activeVariant(page)).toEqual({ language: 'en', isSmallest: true });
    await openSetting(page, 'Audio');
    await expect(page.getByRole('menuitemradio')).toHaveText(['English', 'French']);
    await session.screenshot('audio-menu');
    await page.getByRole('menuitemradio', { name: 'French' }).click();
    await expect.poll(() => activeVariant(page)).toEqual({ language: 'fr', isSmallest: true });
    await pickQuality(page, 1);
    await expect.poll(() => activeVariant(page)).toEqual({ language: 'fr', isSmallest: false });
  });

  await test.step('the owner learns about the location when offering the original, and takes the offer back', async () => {
    const isOffered = async () => Boolean((await session.send('GET', `/videos/${id}`)).offer_original);
    const notice = page.getByText('The file says where it was recorded');
    await page.getByRole('button', { name: 'Share', exact: true }).click();
    await expect(page.getByLabel('Downloads')).toHaveValue('on');
    await expect(notice).toHaveCount(0);
    await page.getByLabel('Downloads').selectOption('Also the original file');
    await expect(page.getByText('1 file says where it was recorded')).toBeVisible();
    await expect.poll(isOffered).toBe(true);
    await session.picture('download-field');
    await page.keyboard.press('Escape');
    await expect(notice).toBeVisible();
    await session.picture('file-notice');
    await session.audit('a notice about the file');
    await page.getByRole('button', { name: 'Stop offering the original' }).click();
    await expect(notice).toHaveCount(0);
    await expect.poll(isOffered).toBe(false);
  });

  await test.step('a browser without Media Source plays HLS itself, from the time in the address', async () => {
    const tab = await openTab(session, `/v/${id}#t=0:03`, () => delete window.MediaSource);
    const video = tab.locator('video');
    const time_s = () => video.evaluate((media) => media.currentTime);
    await expect.poll(() => video.evaluate((media) => media.currentSrc)).toMatch(/master\.m3u8$/);
    await expect.poll(time_s).toBeGreaterThanOrEqual(3);
    await video.evaluate((media) => media.play());
    await expect.poll(time_s).toBeGreaterThan(3.5);
    await tab.close();
  });

  await test.step('a browser with AirPlay gets the playlist as a second source, and a button', async () => {
    const tab = await openTab(session, `/v/${id}`, () => {
      HTMLVideoElement.prototype.webkitShowPlaybackTargetPicker = () => (window.isPickerShown = true);
    });
    await expect(tab.locator('video > source[src$="master.m3u8"]:not(:first-of-type)')).toBeAttached();
    await expect(tab.locator('media-time-range')).toBeAttached();
    await tab.evaluate(() => {
      const event = new Event('webkitplaybacktargetavailabilitychanged');
      window.triton.video.dispatchEvent(Object.assign(event, { availability: 'available' }));
    });
    await tab.locator('media-controller').hover();
    await tab.getByRole('button', { name: 'AirPlay' }).click();
    await expect.poll(() => tab.evaluate(() => window.isPickerShown)).toBe(true);
  });
});

test('the next videos are the older ones, and then the newest, with the own unlisted ones', async ({ installation, openSession }) => {
  const videos = [{ title: 'Oldest' }, { title: 'Middle' }, { title: 'Newest', visibility: 'unlisted' }];
  const [, middle] = await installation.startWithShortVideos(videos);
  const session = await openSession();
  await session.visit(`/v/${middle}`);
  await expect(session.page.locator('.tab-list > li')).toHaveText([/Oldest/, /Newest/]);
});

test('on a phone, an upload names its audience, and a failed one stays readable', async ({ installation, openSession }) => {
  await installation.startWeb('--transcode-slots', '0');
  const session = await openSession();
  const { page } = session;
  await page.setViewportSize(WIDTHS.phone);
  // The clip waits in the queue, but the page is told that its processing has failed.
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
  await expect(page.getByRole('heading', { name: '1 video could not be processed' })).toBeVisible();
  await expect(row.getByText('You', { exact: true })).toBeVisible();
  await expect.poll(async () => (await row.getByRole('status').boundingBox()).width).toBeGreaterThan(200);
  await session.picture('upload-failed');
});

function activeVariant(page) {
  return page.evaluate(() => {
    const variants = window.triton.player.getVariantTracks();
    const { language, height } = variants.find((variant) => variant.active);
    return { language, isSmallest: variants.every((variant) => variant.height >= height) };
  });
}

/** Opens a video in a tab whose browser `pretend` has changed. */
async function openTab(session, address, pretend) {
  const tab = await session.context.newPage();
  await tab.addInitScript(pretend);
  await tab.goto(session.base + address);
  await untilLoaded(tab);
  return tab;
}
