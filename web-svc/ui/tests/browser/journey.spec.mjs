/** One video from the upload page to the player, on a cluster that loses a storage node in between. scripts/journey.sh runs this file. */

import assert from 'node:assert/strict';
import { stat } from 'node:fs/promises';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { Installation, makeClip } from './support/installation.mjs';
import { until, untilLoaded } from './support/playback.mjs';
import { Session } from './support/session.mjs';

const HOSTS = ['127.0.0.2', '127.0.0.3', '127.0.0.4'];
const TRANSCODE_MS = 300_000;
const TITLE = 'Sports day';
/** Three segments in each rendition. */
const CLIP = { seconds: 7, fps: 10 };

let installation, session, nodes, clip;

before(async () => {
  installation = await Installation.create();
  clip = path.join(installation.dir, 'clip.mp4');
  await makeClip(clip, CLIP);
  nodes = await Promise.all(HOSTS.map(async (host) => ({ host, url: `http://${await installation.switchOn(host)}` })));
  await installation.startCluster(nodes.map(({ url }) => url));
  session = await Session.open(installation.url);
  await session.page.emulateMedia({ reducedMotion: 'no-preference' });
});

after(async () => {
  await session?.close();
  await installation?.close();
});

test('an upload through the page plays to its end after a storage node was killed', { timeout: 2 * TRANSCODE_MS }, async (t) => {
  await uploadInPage();

  // The loss of a node that nobody asks would prove nothing.
  const reads = await readsDuring(nodes, async () => assert.ok(await installation.plays()));
  const busiest = nodes[reads.indexOf(Math.max(...reads))];
  await installation.switchOff(busiest.host);

  const segments = new Set();
  session.page.on('response', (response) => response.ok() && response.url().includes('.m4s') && segments.add(response.url()));
  const [first, second] = await readsDuring(
    nodes.filter((node) => node !== busiest),
    watchToTheEnd,
  );
  t.diagnostic(`the player got ${segments.size} segments, and the remaining nodes served ${first} and ${second} reads`);
  assert.ok(segments.size >= 6, 'all video and audio segments were loaded after the loss');
  assert.ok(first + second >= segments.size, 'the segments came from the remaining nodes, and not from a cache');
  assert.ok(await installation.plays(), 'the other renditions arrive, too');
  assert.deepEqual([session.pageErrors, session.foreignRequests], [[], []]);
});

async function uploadInPage() {
  const { page } = session;
  await session.visit('/');
  await page.getByRole('link', { name: 'Upload' }).first().click();
  await session.picture('upload');

  // Slow enough that the progress can be seen; the bytes are real.
  const network = await session.context.newCDPSession(page);
  const limitTo = (uploadThroughput) =>
    network.send('Network.emulateNetworkConditions', { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput });
  await limitTo((await stat(clip)).size / 20);
  await page.getByLabel('Video files').setInputFiles(clip);
  await page.waitForFunction(() => {
    const share = Number(document.querySelector('[role=progressbar]')?.getAttribute('aria-valuenow'));
    return share > 0 && share < 100;
  });
  const row = page.locator('li[data-stage]');
  const id = await row.getAttribute('data-video');
  assert.ok(id, 'the video has its address before the file has arrived');
  installation.videos.push(id);
  await page.getByLabel('Title').fill(TITLE);
  await session.picture('upload-sending');
  await limitTo(-1);

  await page.locator('li[data-stage=received]').waitFor({ timeout: 60_000 });
  await session.picture('upload-processing');
  await page.locator('li[data-state=ready], li[data-state=failed]').waitFor({ timeout: TRANSCODE_MS });
  assert.equal(await row.getAttribute('data-state'), 'ready', await row.innerText());
  await session.picture('upload-ready');
}

async function watchToTheEnd() {
  const { page } = session;
  await page.getByRole('link', { name: 'Watch' }).click();
  await untilLoaded(page);
  await page.getByRole('heading', { level: 1, name: TITLE }).waitFor();
  // Nobody has to start a video that they have just opened.
  const end = await until(page, 'the end', (now) => now.time_s > CLIP.seconds - 0.1);
  assert.ok(end.framesDecoded > CLIP.seconds * CLIP.fps * 0.9, `${end.framesDecoded} frames`);
  assert.ok(end.heights.length >= 2, `at least two qualities, got ${end.heights}`);
  await session.picture('watch');
}

/** The number of blobs that each of these nodes serves during an action, according to its own metrics. */
async function readsDuring(running, action) {
  const earlier = await Promise.all(running.map(blobReads));
  await action();
  return (await Promise.all(running.map(blobReads))).map((count, i) => count - earlier[i]);
}

async function blobReads({ url }) {
  const metrics = await (await fetch(`${url}/metrics`)).text();
  const counters = metrics.matchAll(/^http_requests_total\{.*route="[^"]*\/blobs\/.*method="GET",status="20[06]"\} (\d+)$/gm);
  return [...counters].reduce((sum, [, count]) => sum + Number(count), 0);
}
