/**
 * Watches a video in Chromium, and prints what a viewer saw as one line of JSON. The only argument is JSON, too:
 *
 *   address   one of our pages, or a manifest for another player
 *   player    "ours" (the default), "hls.js" or "dash.js"
 *   seconds   how long to watch after the first picture
 *   line      see `traceOf` in traces.mjs. Without it, nothing limits the line
 *   jumps_s   positions to jump to afterwards
 *   slowdown  the page's processor is this many times slower
 *   viewport  { width, height } of the window. The screen always has 1920 x 1080 pixels
 *   standby   if true, it launches the browser, prints `ready`, and then reads the address from standard input
 */

import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { FLAGS, LIGHT_CHROMIUM } from '../../web-svc/ui/tests/browser/support/chromium.mjs';
import { isManifest, startFigures, watchFigures } from './figures.mjs';
import { PEERS, servePeer } from './players.mjs';
import { installProbe } from './probe.mjs';
import { startRelay } from './relay.mjs';
import { stepAt, traceOf } from './traces.mjs';

const require = createRequire(new URL('../../checkers/', import.meta.url));
const { chromium } = require('playwright-core');

const ARGS = [...FLAGS, '--autoplay-policy=no-user-gesture-required'];
const SCREEN = { width: 1920, height: 1080 };
const DEFAULTS = { player: 'ours', seconds: 0, jumps_s: [], slowdown: 1, viewport: { width: 1280, height: 720 } };
const BETWEEN_JUMPS_MS = 1000;

const options = { ...DEFAULTS, ...JSON.parse(process.argv[2]) };
const peer = PEERS[options.player];
if (!peer && options.player !== 'ours') throw new Error(`the player must be one of ours, ${Object.keys(PEERS).join(', ')}`);
const trace = options.line ? traceOf(options.line) : null;

const browser = await chromium.launch({ executablePath: LIGHT_CHROMIUM, args: ARGS });
const servers = [];
try {
  const page = await browser.newPage({ viewport: options.viewport, screen: SCREEN });
  await page.addInitScript(installProbe);
  await page.addInitScript(dropSavedPositions);
  if (options.slowdown > 1) await slowDown(page);
  const address = options.standby ? await awaitAddress() : options.address;
  const stepNow = followTrace(page);
  const onLine = async (url) => (trace ? addressOf(await startRelay(url, stepNow)) : url);
  const relayed = await onLine(address);
  await page.goto(peer ? await onLine(addressOf(await servePeer(peer, relayed))) : relayed, { waitUntil: 'commit' });
  console.log(JSON.stringify(await watch(page), roundNumbers));
} finally {
  for (const server of servers) server.close();
  await browser.close();
}

/** Keeps the server for the end. */
function addressOf(server) {
  servers.push(server);
  return server.url;
}

/** Runs in the page. Otherwise, the next visit would continue where this one ends. A route would slow down every request. */
function dropSavedPositions() {
  const send = window.fetch;
  window.fetch = (request, init) => {
    const isPosition = /\/position(\?|$)/.test(request.url ?? request);
    return isPosition ? Promise.resolve(new Response(null, { status: 204 })) : send(request, init);
  };
}

async function slowDown(page) {
  const session = await page.context().newCDPSession(page);
  await session.send('Emulation.setCPUThrottlingRate', { rate: options.slowdown });
}

async function awaitAddress() {
  console.log('ready');
  for await (const line of createInterface({ input: process.stdin })) {
    process.stdin.destroy();
    return line.trim();
  }
  throw new Error('standard input ended without an address');
}

/** For every player, the trace begins with the request of the manifest. Until then, the line stays at its first step. */
function followTrace(page) {
  let began_ms = null;
  page.on('request', (request) => {
    if (isManifest(request.url())) began_ms ??= performance.now();
  });
  return () => stepAt(trace, began_ms === null ? 0 : (performance.now() - began_ms) / 1000);
}

async function watch(page) {
  // Playwright's calls count as a user's gesture, so our page starts the video by itself, as after a click.
  const started_ms = await page.evaluate(() => window.probe.started);
  const samples = await page.evaluate((duration_ms) => window.probe.sampleFor(duration_ms), options.seconds * 1000);
  const jumps_s = [];
  for (const position_s of options.jumps_s) {
    await sleep(BETWEEN_JUMPS_MS);
    const jump_ms = await page.evaluate((target_s) => window.probe.jump(target_s), position_s);
    jumps_s.push(jump_ms / 1000);
  }
  const requests = await page.evaluate(() => window.probe.requests());
  return { ...startFigures(started_ms, requests), ...watchFigures(samples), jumps_s };
}

function roundNumbers(_key, value) {
  return typeof value === 'number' ? Number(value.toFixed(3)) : value;
}
