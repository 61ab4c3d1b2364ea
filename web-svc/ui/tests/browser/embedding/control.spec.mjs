/** Another website controls an embedded player, with Player.js and with its address. */

import { existsSync } from 'node:fs';
import { mkdtemp, readFile } from 'node:fs/promises';
import path from 'node:path';
import { FIREFOX, openFirefox } from '../drivers/firefox.mjs';
import { openChromium } from '../drivers/playwright.mjs';
import { Visitor } from '../drivers/visitor.mjs';
import { preventAutoplay } from '../support/autoplay.mjs';
import { cannotTest, expect } from '../support/fixtures.mjs';
import { startWithHeldEncoder } from '../support/held-encoder.mjs';
import { prepared } from '../support/installation.mjs';
import { untilLoaded } from '../support/playback.mjs';
import { Sender } from '../support/sender.mjs';
import { test } from './website.mjs';

const GUIDE = path.join(import.meta.dirname, '../../../../../docs/use/embedding.md');
const PUBLIC = { title: 'The water cycle', visibility: 'public' };

for (const [name, open] of Object.entries({ Chromium: openChromium, Firefox: openFirefox })) {
  test(`the example of the manual controls a video in ${name}`, async ({ installation, website }) => {
    if (name === 'Firefox' && !existsSync(FIREFOX)) await cannotTest(`Player.js in Firefox, because ${FIREFOX} is missing`);
    const id = await installation.startWithVideo(PUBLIC, '--embed-origins', website.unrelatedOrigin);
    const [, example] = /```html\n(.*?)```/s.exec(await readFile(GUIDE, 'utf8'));
    website.html = example.replace('https://videos.example.com/embed/VIDEO_ID', `${installation.url}/embed/${id}`);
    const visitor = new Visitor(await open(await mkdtemp(path.join(installation.dir, 'browser-'))));
    try {
      await visitor.driver.visit(website.unrelatedOrigin);
      await visitor.find('//output[.="20 seconds"]');
      // Chromium treats the script of a test like a click.
      if (name === 'Firefox') {
        await visitor.driver.evaluate(() => window.eval('player.play()'));
        await visitor.find('//output[starts-with(., "The browser refuses")]');
      }
      await visitor.click('//button[.="Play"]');
      await visitor.find('//output[.="Playing"]');
      await visitor.click('//button[.="Pause"]');
      await visitor.find('//output[.="Paused"]');
      await visitor.click('//button[.="Go to 0:19"]');
      const position_s = () => window.eval('new Promise((resolve) => player.getCurrentTime(resolve))');
      expect(await visitor.driver.evaluate(position_s)).toBe(19);
      await visitor.click('//button[.="Play"]');
      await visitor.find('//output[.="Finished"]');
      await visitor.screenshot(`embedding-${name}`);
    } finally {
      await visitor.driver.close();
    }
  });
}

test('an excerpt repeats as one view, and ends without the loop', async ({ installation, openSession, website }) => {
  const id = await installation.startWithVideo(PUBLIC);
  const session = await openSession();
  const reports = [];
  session.page.on('request', (request) => request.postData()?.includes('begins_view') && reports.push(request.postDataJSON()));
  await website.embed(session, `${id}?t=5&end=0:06&loop=1&muted=1&autoplay=1#ü`);
  expect(await website.get('getMuted')).toBe(true);
  await expect.poll(() => reports.length).toBe(1);
  // These repeats are long enough for a second view.
  await website.until('seeked', (await website.heard('seeked')).length + 5);
  expect([await website.heard('ended'), await website.heard('pause')]).toEqual([[], []]);

  await website.call('setLoop', false);
  await website.until('ended');
  expect(await website.get('getPaused')).toBe(true);
  expect(Math.floor(await website.get('getCurrentTime'))).toBe(6);
  await expect.poll(() => reports.map(({ begins_view }) => begins_view)).toEqual([true, false]);
  expect(Math.min(...reports.flatMap(({ played }) => played.map(({ start_ms }) => start_ms)))).toBe(5_000);

  await test.step('a cut video repeats from the start time at its new end', async () => {
    await session.send('PUT', `/videos/${id}/cuts`, { keep: [{ start_ms: 4_000, end_ms: 8_000 }] });
    await expect.poll(async () => (await session.ready(id)).duration_ms).toBeLessThan(5_000);
    await website.embed(session, `${id}?t=3&end=15&loop=1&autoplay=1`);
    expect(await website.get('getDuration')).toBeCloseTo(4, 1);
    await website.until('seeked', 3);
    expect((await website.heard('seeked')).at(-1).seconds).toBeGreaterThanOrEqual(3);
    expect([await website.heard('ended'), await website.heard('pause')]).toEqual([[], []]);
  });
});

test('a collection repeats its list, and keeps the sound', async ({ installation, openSession, website }) => {
  const ids = await installation.startWithShortVideos([PUBLIC, PUBLIC]);
  const session = await openSession();
  const { id } = await session.send('POST', '/collections', PUBLIC);
  await session.send('POST', `/collections/${id}/videos`, { ids });
  // A click on the website does not count as one in the frame.
  await preventAutoplay(session);
  await website.embed(session, `c/${id}?loop=1&end=1`);
  const element = await website.video.elementHandle();
  await website.call('setVolume', 30);
  await website.call('play');
  await website.until('play', 2);
  expect(await website.video.evaluate((now, first) => now === first, element), 'one element plays all videos').toBe(true);
  expect(await website.get('getMuted')).toBe(false);
  await website.call('mute');
  await website.until('play', 3);
  expect((await website.heard('ended')).length).toBeGreaterThanOrEqual(2);
  expect(await website.heard('timeupdate')).toContainEqual({ seconds: 2, duration: 2 });
  expect([await website.get('getMuted'), await website.get('getVolume')]).toEqual([true, 30]);
});

test('a growing video and a broadcast take commands', async ({ installation, openSession, website }) => {
  installation.variables.TRITON_RTMP_LISTEN = '127.0.0.1:0';
  const encoder = await startWithHeldEncoder(installation);
  const session = await openSession();
  const id = await session.upload(PUBLIC, prepared('long.mp4'));
  await website.embed(session, id);
  await encoder.allowBefore(1);
  expect(await website.get('getDuration')).toBe(20);
  await website.call('play');
  await website.until('timeupdate', 2);
  expect((await session.send('GET', `/videos/${id}`)).state).toBe('processing');
  await encoder.allowAll();

  const stream = await session.send('POST', '/streams', PUBLIC);
  const sender = new Sender({ size: '160x90', fps: 10 });
  sender.start(`${stream.rtmp_url}/${stream.key}`);
  try {
    const broadcast = async () => (await session.send('GET', `/streams/${stream.id}`)).video;
    await expect.poll(broadcast).toBeTruthy();
    await website.embed(session, `${await broadcast()}?t=0&end=1&loop=1&autoplay=1`);
    const first_s = await website.get('getDuration');
    await expect.poll(() => website.get('getCurrentTime')).toBeGreaterThan(2);
    await expect.poll(() => website.get('getDuration')).toBeGreaterThan(first_s);
    await website.call('pause');
    await website.until('pause');
  } finally {
    await sender.stop();
  }
});

test('only embeds load the code for Player.js', async ({ installation, openSession }) => {
  const id = await installation.startWithVideo(PUBLIC);
  const session = await openSession();
  const loadsCode = async (folder) => {
    await session.visit(`/${folder}/${id}`);
    await untilLoaded(session.page);
    const addresses = await session.page.evaluate(() => performance.getEntriesByType('resource').map(({ name }) => name));
    const scripts = await Promise.all(addresses.filter((name) => name.endsWith('.js')).map(async (name) => (await fetch(name)).text()));
    return scripts.some((script) => script.includes('getPaused'));
  };
  expect([await loadsCode('v'), await loadsCode('embed')]).toEqual([false, true]);
  await session.picture('embed');
  await session.audit('embed');
});
