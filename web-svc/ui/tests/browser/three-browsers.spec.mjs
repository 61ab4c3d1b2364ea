/** The same journey in Chromium, Firefox and WebKit, because each of them has its own code for media. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { appendFile, mkdtemp } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'node:test';
import { FIREFOX, openFirefox } from './drivers/firefox.mjs';
import { openChromium } from './drivers/playwright.mjs';
import { Visitor } from './drivers/visitor.mjs';
import { openWebKit } from './drivers/webkit.mjs';
import { startWithHeldEncoder } from './support/held-encoder.mjs';
import { eventually, Installation, prepared } from './support/installation.mjs';
import { ADMIN } from './support/session.mjs';

const BROWSERS = { Chromium: openChromium, Firefox: openFirefox, WebKit: openWebKit };
const JOURNEY_MS = 600_000;
const CLIP = { seconds: 20, heights: [144, 288] };
const CAPTION = 'The sun warms the sea.';
const PLAYER = '//media-controller';

for (const [name, open] of Object.entries(BROWSERS)) {
  test(`an upload and a broadcast play in ${name}`, { timeout: JOURNEY_MS }, async (t) => {
    // Ubuntu has no package of Firefox.
    if (name === 'Firefox' && !existsSync(FIREFOX)) return cannotTest(t, `the page in Firefox, because ${FIREFOX} is missing`);
    const site = { installation: await Installation.create() };
    t.after(() => close(site));
    await startServer(site);
    site.visitor = new Visitor(await open(await mkdtemp(path.join(site.installation.dir, 'browser-'))));

    for (const step of [signIn, upload, playWhileEncoded, seek, pickQualities, showCaptions, watchBroadcast]) {
      const began = performance.now();
      await step(site).catch((cause) => Promise.reject(new Error(`${step.name}: ${cause.message}`, { cause })));
      t.diagnostic(`${step.name}: ${Math.round(performance.now() - began)} ms`);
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
  await site.visitor.chooseFile('//input[@aria-label="Video files"]', prepared('long.mp4'));
  await site.visitor.find('//li[@data-stage="received"]');
  const id = await site.visitor.driver.evaluate(() => document.querySelector('li[data-stage]').dataset.video);
  site.video = `videos/${id}`;
  await send(site, 'PUT', `${site.video}/captions/en`, `WEBVTT\n\n00:00.000 --> 00:${CLIP.seconds}.000\n${CAPTION}\n`);
}

async function playWhileEncoded(site) {
  const { encoder, visitor } = site;
  await encoder.allowBefore(1);
  await visitor.click('//li[@data-stage]//a[@title="Watch"]');
  await visitor.until('the beginning', ({ time_s }) => time_s > 0.8);
  // On a slow machine, the clip would end before the journey does.
  await visitor.driver.evaluate(() => void (window.triton.video.loop = true));
  assert.equal((await send(site, 'GET', site.video)).state, 'processing');

  await encoder.allowAll();
  await eventually('the video is ready', async () => (await send(site, 'GET', site.video)).state === 'ready');
  await visitor.playsOn();
}

async function seek({ visitor }) {
  await visitor.driver.evaluate(() => {
    const { video } = window.triton;
    window.seeks_s = [];
    video.addEventListener('seeking', () => window.seeks_s.push(video.currentTime));
  });
  await visitor.click(`${PLAYER}//media-time-range`);
  await visitor.playsOn();
  const seeks_s = await visitor.driver.evaluate(() => window.seeks_s);
  const hasReachedMiddle = seeks_s.some((time_s) => Math.abs(time_s - CLIP.seconds / 2) < 1);
  assert.ok(hasReachedMiddle, `the middle of the bar leads to ${seeks_s}`);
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

async function showCaptions({ visitor }) {
  await visitor.click(`${PLAYER}//button[@aria-label="Captions"]`);
  await visitor.until('the caption', ({ caption }) => caption === CAPTION);
  await visitor.playsOn();
}

async function watchBroadcast(site) {
  const { installation, visitor } = site;
  const stream = await send(site, 'POST', 'streams', { title: 'Assembly hall' });
  const sources = ['testsrc2=size=160x90:rate=10', 'sine'].flatMap((source) => ['-re', '-f', 'lavfi', '-i', source]);
  const encoding = ['-c:v', 'libx264', '-preset', 'ultrafast', '-tune', 'zerolatency', '-g', '10', '-c:a', 'aac'];
  site.sender = spawn('ffmpeg', ['-v', 'error', ...sources, ...encoding, '-f', 'flv', `${stream.rtmp_url}/${stream.key}`], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  await visitor.driver.visit(`${installation.url}/live/${stream.id}`);
  await visitor.find(`${PLAYER}//button[normalize-space()="Live"]`);
  // The second wait cannot be satisfied by the jump to the edge.
  await visitor.until('the broadcast', ({ isPlaying }) => isPlaying);
  await visitor.playsOn();
}

async function startServer(site) {
  const { installation } = site;
  installation.variables.TRITON_RTMP_LISTEN = '127.0.0.1:0';
  site.encoder = await startWithHeldEncoder(installation);
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${installation.url}/api/v1/setup`, { method: 'POST', headers, body: JSON.stringify(ADMIN) });
  assert.ok(response.ok, await response.text());
  site.cookie = response.headers.get('set-cookie').split(';')[0];
}

/** Calls the API as the administrator. A text is sent as captions, and anything else as JSON. */
async function send({ installation, cookie }, method, address, content) {
  const isText = typeof content === 'string';
  const headers = { cookie, origin: installation.url, 'content-type': isText ? 'text/vtt' : 'application/json' };
  const response = await fetch(`${installation.url}/api/v1/${address}`, {
    method,
    headers,
    body: isText ? content : JSON.stringify(content),
  });
  assert.ok(response.ok, `${method} ${address} answered ${response.status}: ${await response.clone().text()}`);
  return response.json();
}

async function close({ installation, visitor, sender }) {
  if (sender?.kill('SIGKILL')) await once(sender, 'exit');
  try {
    await visitor?.driver.close();
  } finally {
    await installation.close();
  }
}

/** Skips a test, and lists it in the summary of the run. In CI, it fails. */
async function cannotTest(t, what) {
  assert.ok(!process.env.CI, `CI must test ${what}`);
  t.skip(what);
  if (process.env.TEST_REPORTS) await appendFile(path.join(process.env.TEST_REPORTS, 'not-tested.txt'), `NOT TESTED: ${what}\n`);
}
