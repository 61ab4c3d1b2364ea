/** The same journey in Chromium, Firefox and WebKit, because each of them has its own code for media. */

import { existsSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import path from 'node:path';
import { FIREFOX, openFirefox } from './drivers/firefox.mjs';
import { openChromium } from './drivers/playwright.mjs';
import { Visitor } from './drivers/visitor.mjs';
import { openWebKit } from './drivers/webkit.mjs';
import { readCaptions } from './support/caption-places.mjs';
import { test as base, cannotTest, expect } from './support/fixtures.mjs';
import { startWithHeldEncoder } from './support/held-encoder.mjs';
import { ENCODING_MS, prepared } from './support/installation.mjs';
import { Sender } from './support/sender.mjs';
import { ADMIN } from './support/session.mjs';

const BROWSERS = { Chromium: openChromium, Firefox: openFirefox, WebKit: openWebKit };
const JOURNEY_MS = 600_000;
const CLIP = { seconds: 20, heights: [144, 288] };
/** From the top of the picture to its bottom. */
const CUES = [
  { settings: 'line:0', text: 'The water cycle' },
  { settings: 'line:95% align:start', text: 'שלום עולם!' },
  { settings: '', text: 'The sun warms\nthe <i>sea</i>.' },
];
const PLAYER = '//media-controller';

const test = base.extend({
  /** The state that the steps of a journey share. */
  site: async ({ installation, request }, use) => {
    const site = { installation, request, sender: new Sender({ size: '160x90', fps: 10 }) };
    await use(site);
    await site.sender.stop();
    await site.visitor?.driver.close();
  },
});

for (const [name, open] of Object.entries(BROWSERS)) {
  test(`an upload and a broadcast play in ${name}`, { tag: name === 'Chromium' ? '@release' : [] }, async ({ site }) => {
    test.setTimeout(JOURNEY_MS);
    // Ubuntu has no package of Firefox.
    if (name === 'Firefox' && !existsSync(FIREFOX)) await cannotTest(`the page in Firefox, because ${FIREFOX} is missing`);
    site.browser = name;
    await startServer(site);
    const folder = await mkdtemp(path.join(site.installation.dir, 'browser-'));
    site.visitor = new Visitor(await open(folder));

    for (const step of [signIn, upload, playWhileEncoded, seek, pickQualities, showCaptions, browse, beginWithVideo, watchBroadcast]) {
      await test.step(step.name, () => step(site));
    }
  });
}

async function signIn({ installation, visitor }) {
  await visitor.driver.visit(`${installation.url}/login?next=/upload`);
  await visitor.enter('//input[@autocomplete="username"]', ADMIN.name);
  await visitor.enter('//input[@type="password"]', ADMIN.password);
  await visitor.click('//form//button[normalize-space()="Sign in"]');
}

async function upload(site) {
  await site.visitor.chooseFile('//input[@aria-label="Video files"]', prepared('smooth.mp4'));
  await site.visitor.find('//li[@data-stage="received"]');
  const id = await site.visitor.driver.evaluate(() => document.querySelector('li[data-stage]').dataset.video);
  site.video = `videos/${id}`;
  const cues = CUES.map(({ settings, text }) => `00:00.000 --> 00:${CLIP.seconds}.000 ${settings}\n${text}\n`);
  await send(site, 'PUT', `${site.video}/captions/en`, ['WEBVTT\n', ...cues].join('\n'));
}

async function playWhileEncoded(site) {
  const { encoder, visitor } = site;
  await encoder.allowBefore(1);
  await visitor.click('//li[@data-stage]//a[@title="Watch"]');
  await visitor.until('the beginning', ({ time_s }) => time_s > 0.8);
  // On a slow machine, the clip would end before the journey does.
  await visitor.driver.evaluate(() => void (window.triton.video.loop = true));
  const state = async () => (await send(site, 'GET', site.video)).state;
  expect(await state()).toBe('processing');

  await encoder.allowAll();
  await expect.poll(state, { timeout: ENCODING_MS }).toBe('ready');
  await visitor.playsOn();
}

async function seek({ visitor }) {
  await visitor.driver.evaluate(() => {
    const { video } = window.triton;
    window.seeks_s = [];
    video.addEventListener('seeking', () => window.seeks_s.push(video.currentTime));
  });
  await visitor.click(`${PLAYER}//media-time-range`);
  await expect(async () => {
    const seeks_s = await visitor.driver.evaluate(() => window.seeks_s);
    const hasReachedMiddle = seeks_s.some((time_s) => Math.abs(time_s - CLIP.seconds / 2) < 1);
    expect(hasReachedMiddle, `the middle of the bar leads to ${seeks_s}`).toBe(true);
  }).toPass();
  await visitor.playsOn();
}

/** The player may have chosen one of them already, so only both together prove a change. */
async function pickQualities({ visitor }) {
  for (const picked of CLIP.heights) {
    await visitor.click(`${PLAYER}//button[@aria-label="Quality and speed"]`);
    await visitor.click('//*[@role="menuitem"][contains(., "Quality")]');
    await visitor.click(`//*[@role="menuitemradio"][contains(., "${picked}p")]`);
    await visitor.until(`${picked} lines`, ({ height }) => height === picked);
    await visitor.playsOn();
    await visitor.driver.evaluate(() => void (window.triton.video.currentTime = 0));
    await visitor.until(`${picked} lines after a jump back`, ({ time_s, height }) => time_s > 1 && time_s < 8 && height === picked);
  }
}

async function showCaptions({ browser, visitor }) {
  await visitor.click(`${PLAYER}//button[@aria-label="Captions"]`);
  await visitor.find(`${PLAYER}//p//i[.="sea"]`);
  await visitor.playsOn();
  // The controls stay while the video is paused.
  await visitor.click(`${PLAYER}//button[@aria-label="Pause"]`);
  await expectClearCaptions(visitor, { isFullScreen: false });
  await visitor.screenshot(`captions-${browser}`);
  await visitor.click(`${PLAYER}//button[@aria-label="Full screen"]`);
  await expectClearCaptions(visitor, { isFullScreen: true });
  await visitor.screenshot(`captions-${browser}-full-screen`);
  await visitor.click(`${PLAYER}//button[@aria-label="Leave full screen"]`);
}

function expectClearCaptions({ driver }, { isFullScreen }) {
  const cues = CUES.map(({ text }) => ({ text: text.replace(/<.*?>/g, ''), isClear: true }));
  return expect.poll(() => driver.evaluate(readCaptions)).toMatchObject({ isFullScreen, hasControls: true, cues });
}

/** The same element plays on in a corner, and returns to its page. */
async function browse({ visitor }) {
  const press = (key) =>
    visitor.driver.evaluate((key) => void document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true })), key);
  await press('.');
  await press('>');
  await press('k');
  await visitor.playsOn();
  await visitor.driver.evaluate(() => void (window.firstElement = window.triton.video));
  await visitor.click('//nav//a[@href="/videos"]');
  await visitor.find('//*[@popover]//video');
  await visitor.playsOn();
  await visitor.click('//*[@popover]//a[starts-with(@aria-label, "Back to")]');
  await visitor.find('//article//h1');
  await visitor.playsOn();
  const read = () => [window.triton.video === window.firstElement, window.triton.video.defaultPlaybackRate];
  expect(await visitor.driver.evaluate(read)).toEqual([true, 1.25]);
  await press('<');
}

/** The player starts before the page, which then moves its element. */
async function beginWithVideo({ installation, visitor, video }) {
  await visitor.driver.visit(`${installation.url}/embed/${video.split('/')[1]}?autoplay=1&loop=1&t=7`);
  await visitor.find(`${PLAYER}/video`);
  await visitor.until('the video', ({ isPlaying }) => isPlaying);
  await visitor.playsOn();
}

async function watchBroadcast(site) {
  const { installation, visitor } = site;
  const stream = await send(site, 'POST', 'streams', { title: 'Assembly hall' });
  site.sender.start(`${stream.rtmp_url}/${stream.key}`);
  await visitor.driver.visit(`${installation.url}/live/${stream.id}`);
  await visitor.find(`${PLAYER}//button[normalize-space()="Live"]`);
  // The second wait cannot be satisfied by the jump to the edge.
  await visitor.until('the broadcast', ({ isPlaying }) => isPlaying);
  await visitor.playsOn();
}

async function startServer(site) {
  const { installation } = site;
  installation.variables.TRITON_RTMP_LISTEN = '127.0.0.1:0';
  site.encoder = await startWithHeldEncoder(installation.withAccounts(ADMIN));
}

/** Calls the API as the administrator. A text is sent as captions, and anything else as JSON. */
async function send({ installation, request }, method, address, data) {
  const headers = { cookie: installation.cookieHeaderOf(ADMIN) };
  if (typeof data === 'string') headers['content-type'] = 'text/vtt';
  const response = await request.fetch(`${installation.url}/api/v1/${address}`, { method, headers, data });
  await expect(response).toBeOK();
  return response.json();
}
