/** The steps of somebody who records, and a Chromium whose tabs can really be hidden and killed. */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { chromium, expect } from '@playwright/test';
import { CHROMIUM, FLAGS } from './chromium.mjs';
import { button } from './everyday-steps.mjs';

/** Two cameras, three microphones and a screen, all with moving test pictures or beeps. */
export const FAKE_DEVICES = '--use-fake-device-for-media-stream=fps=30,device-count=2';
export const ALLOW_DEVICES = '--use-fake-ui-for-media-stream';
export const PROCESSING_MS = 180_000;

/** Makes the pictures small and turns audio filters off, so that a busy machine can still record in real time. */
export function shrinkDevices(page, fps = 30) {
  return page.addInitScript((frameRate) => {
    const unfiltered = { echoCancellation: false, noiseSuppression: false, autoGainControl: false };
    const sizes = { getUserMedia: { width: 320, height: 240 }, getDisplayMedia: { width: { max: 480 }, height: { max: 270 } } };
    for (const [name, size] of Object.entries(sizes)) {
      const open = navigator.mediaDevices[name].bind(navigator.mediaDevices);
      navigator.mediaDevices[name] = ({ video, audio, ...options }) =>
        open({ ...options, video: video && { ...video, ...size, frameRate }, audio: audio && { ...audio, ...unfiltered } });
    }
  }, fps);
}

/** Opens the preview on the page for recording. `source` is "Screen", "Camera" or "Both". */
export async function preview(page, source) {
  await button(page, source).click();
  await button(page, source === 'Camera' ? 'Turn on the camera' : 'Choose a screen').click();
  await expect(button(page, 'Start recording')).toBeVisible();
}

/** Returns the id of the video, from the link that the page shows. */
export async function start(page) {
  await button(page, 'Start recording').click();
  await expect(page.getByRole('timer')).toBeVisible();
  return shownId(page);
}

export async function shownId(page) {
  const link = page.getByRole('textbox', { name: 'Link' });
  await expect(link).toHaveValue(/\/v\/./);
  return (await link.inputValue()).split('/').pop();
}

/** The seconds on the page's clock. */
export async function elapsed(page) {
  const [minutes, seconds] = (await page.getByRole('timer').textContent()).split(':').map(Number);
  return minutes * 60 + seconds;
}

export async function recordUntil(page, seconds) {
  await expect.poll(() => elapsed(page), { message: 'the recorded seconds', intervals: [250] }).toBeGreaterThanOrEqual(seconds);
}

/** Makes the page count the output of its recorder, and the bytes that the server confirms. `counts` returns the result. */
export function countBytes(page) {
  return page.addInitScript(() => {
    const counts = { piece_ms: 0, pieces: 0, recorded_bytes: 0, confirmed_bytes: 0, isPaused: false };
    const { start } = MediaRecorder.prototype;
    MediaRecorder.prototype.start = function (piece_ms) {
      counts.piece_ms = piece_ms;
      this.addEventListener('dataavailable', ({ data }) => {
        if (data.size > 0) counts.pieces += 1;
        counts.recorded_bytes += data.size;
      });
      this.addEventListener('pause', () => (counts.isPaused = true));
      start.call(this, piece_ms);
    };
    const send = fetch;
    window.fetch = async (...request) => {
      const answer = await send(...request);
      counts.confirmed_bytes = Number(answer.headers.get('upload-offset') ?? counts.confirmed_bytes);
      return answer;
    };
    window.recorderCounts = counts;
  });
}

export function counts(page) {
  return page.evaluate(() => window.recorderCounts);
}

/** The times in seconds of the frames that differ from the one before, in a part of the picture that `crop` names as ffmpeg does. */
export async function changeTimes(address, crop) {
  const flags = ['-nostdin', '-i', address, '-an', '-vf', `crop=${crop},mpdecimate,showinfo`, '-f', 'null', '-'];
  const { stderr } = await promisify(execFile)('ffmpeg', flags);
  return [...stderr.matchAll(/pts_time:([\d.]+)/g)].map(([, time]) => Number(time));
}

/** Playwright emulates the focus in every tab, which keeps it visible. Only the connection that does so can turn it off. */
async function connectWithRealFocus(address) {
  const socket = new WebSocket(address);
  await once(socket, 'open');
  const transport = {
    send(message) {
      const isAboutFocus = message.method === 'Emulation.setFocusEmulationEnabled';
      socket.send(JSON.stringify(isAboutFocus ? { ...message, params: { enabled: false } } : message));
    },
    close: () => socket.close(),
  };
  socket.addEventListener('message', ({ data }) => transport.onmessage?.(JSON.parse(data)));
  socket.addEventListener('close', () => transport.onclose?.());
  return transport;
}

/** Playwright's own browsers pretend that every tab is visible, and never slow down their timers. This one does neither. */
export async function openPlainBrowser() {
  const profile = await mkdtemp(path.join(tmpdir(), 'triton-browser-'));
  const own = [FAKE_DEVICES, ALLOW_DEVICES, '--remote-debugging-port=0', `--user-data-dir=${profile}`, '--window-size=1280,900'];
  const child = spawn(CHROMIUM, [...FLAGS, ...own, '--lang=en-GB', 'about:blank'], { stdio: ['ignore', 'ignore', 'pipe'] });
  const exited = once(child, 'exit');
  let address;
  for await (const line of createInterface({ input: child.stderr })) {
    address = /ws:\/\/\S+/.exec(line)?.[0];
    if (address) break;
  }
  child.stderr.resume();
  const browser = await chromium.connectOverCDP(await connectWithRealFocus(address), { noDefaults: true });
  const [context] = browser.contexts();
  await shrinkDevices(context.pages()[0]);
  return {
    context,
    page: context.pages()[0],
    /** Ends the processes of all tabs without a warning, so that they can send nothing more. */
    async killTabs() {
      const { processInfo } = await (await browser.newBrowserCDPSession()).send('SystemInfo.getProcessInfo');
      const tabs = processInfo.filter(({ type }) => type === 'renderer');
      expect(tabs).not.toHaveLength(0);
      for (const { id } of tabs) process.kill(id, 'SIGKILL');
    },
    async close() {
      await browser.close();
      child.kill();
      await exited;
      await rm(profile, { recursive: true, force: true, maxRetries: 10 });
    },
  };
}
