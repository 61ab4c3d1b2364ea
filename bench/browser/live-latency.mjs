/**
 * Sends a clip with numbered frames in real time, plays it in Chromium, and prints the delays of the picture and the captions as JSON.
 * The case `live` runs it with the clip, the RTMP address, the seconds to measure, and the address of a playlist for
 * hls.js or of one of our streams.
 */

import { spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { CHROMIUM, FLAGS } from '../../web-svc/ui/tests/browser/support/chromium.mjs';

const require = createRequire(new URL('../../checkers/', import.meta.url));
const { chromium } = require('playwright-core');

const FRAME_MS = 1000 / 30;
const START_TIMEOUT_MS = 40_000;
/** The viewer joins a running broadcast, and the player has time to choose a quality. */
const [JOIN_AFTER_MS, SETTLE_MS] = [8000, 8000];

const [clip, rtmpUrl, seconds, address] = process.argv.slice(2);
const browser = await chromium.launch({ executablePath: CHROMIUM, args: [...FLAGS, '--autoplay-policy=no-user-gesture-required'] });
const sender = send();
try {
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
  await sleep(JOIN_AFTER_MS);
  await (address.endsWith('.m3u8') ? openHlsJs(page) : openOurPage(page));
  await page.waitForFunction(() => document.querySelector('video')?.readyState >= 2, null, { timeout: START_TIMEOUT_MS });
  await page.evaluate(() => void document.querySelector('video').play());
  for (const button of await page.getByRole('button', { name: /^Captions/ }).all()) {
    await button.dispatchEvent('click');
    // Without a graphics card, painting would take processor time from speech recognition. Real viewers have their own machines.
    await page.evaluate(() => void (document.body.style.opacity = '0'));
  }
  await sleep(SETTLE_MS);
  await page.evaluate(countStalls);
  const samples = await page.evaluate(readFrames, seconds * 1000);
  const stalls = await page.evaluate(() => window.stalls);
  if (sender.process.exitCode !== null) throw new Error('the sender has ended too early');
  const delays_s = samples.map(({ frame, at_ms }) => (at_ms - sender.start_ms - frame * FRAME_MS) / 1000);
  const captions = samples.map(({ frame, text }) => [(frame * FRAME_MS) / 1000, text]);
  process.stdout.write(JSON.stringify({ delays_s, stalls, captions, heights: [...new Set(samples.map(({ height }) => height))] }));
} finally {
  sender.process.kill('SIGKILL');
  await browser.close();
}

/** A second output has a line for each frame. The earliest one tells the schedule, so a blocked sender counts as delay. */
function send() {
  const outputs = ['-c', 'copy', '-f', 'flv', rtmpUrl, ...'-an -c copy -flush_packets 1 -f framecrc -'.split(' ')];
  const child = spawn('ffmpeg', ['-v', 'error', '-re', '-i', clip, ...outputs], { stdio: ['ignore', 'pipe', 'inherit'] });
  const state = { process: child, start_ms: Infinity };
  let frame = 0;
  createInterface({ input: child.stdout }).on('line', (line) => {
    if (!line.startsWith('#')) state.start_ms = Math.min(state.start_ms, Date.now() - frame++ * FRAME_MS);
  });
  return state;
}

async function waitFor(url, isReady = () => true) {
  for (const deadline = Date.now() + START_TIMEOUT_MS; Date.now() < deadline; await sleep(200)) {
    const answer = await fetch(url);
    const text = await answer.text();
    if (answer.ok && isReady(text)) return text;
  }
  throw new Error(`${url} has no broadcast`);
}

async function openOurPage(page) {
  const { video } = JSON.parse(await waitFor(address, (text) => JSON.parse(text).video));
  await page.goto(new URL(`/v/${video}`, address).href);
  await page.locator('.controls').waitFor({ state: 'attached', timeout: START_TIMEOUT_MS });
}

async function openHlsJs(page) {
  await waitFor(address);
  const empty = new URL('/player', address).href;
  await page.route(empty, (route) => route.fulfill({ contentType: 'text/html', body: '<!doctype html><video width="960"></video>' }));
  await page.goto(empty);
  await page.addScriptTag({ path: require.resolve('hls.js') });
  await page.evaluate((playlist) => {
    const hls = new window.Hls();
    hls.loadSource(playlist);
    hls.attachMedia(document.querySelector('video'));
  }, address);
}

/** Runs in the page. */
function countStalls() {
  window.stalls = 0;
  document.querySelector('video').addEventListener('waiting', () => (window.stalls += 1));
}

/** Runs in the page. It reads by the clock instead of by frame, so a picture that stands still counts as delay. */
async function readFrames(duration_ms) {
  const [video, samples, bits] = [document.querySelector('video'), [], 16];
  const canvas = new OffscreenCanvas(bits, 1).getContext('2d', { willReadFrequently: true });
  canvas.imageSmoothingEnabled = false;
  for (const end_ms = Date.now() + duration_ms; Date.now() < end_ms;) {
    const at_ms = Date.now();
    canvas.drawImage(video, 0, 0, video.videoWidth, video.videoHeight / 20, 0, 0, bits, 1);
    const reds = [...canvas.getImageData(0, 0, bits, 1).data].filter((_, index) => index % 4 === 0);
    if (reds.some((red) => red > 64 && red < 192)) throw new Error(`the picture has no number: ${reds}`);
    const tracks = [...video.textTracks].filter(({ kind }) => kind === 'captions' || kind === 'subtitles');
    const text = tracks.flatMap((track) => [...(track.activeCues ?? [])].map((cue) => cue.text)).join(' ');
    samples.push({ at_ms, text, frame: reds.reduce((sum, red, bit) => sum + (red >> 7) * 2 ** bit, 0), height: video.videoHeight });
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
  return samples;
}
