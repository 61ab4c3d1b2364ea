/** One video from the upload page to the player, on a cluster that loses a storage node in between. It needs no prepared files. */

import { stat } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from './support/fixtures.mjs';
import { ENCODING_MS, makeClip } from './support/installation.mjs';
import { expectPlayer } from './support/playback.mjs';

const HOSTS = ['127.0.0.2', '127.0.0.3', '127.0.0.4'];
const TITLE = 'Sports day';
/** Three segments in each rendition. The best one is a copy, which the nodes store as excerpts of the original. */
const CLIP = { seconds: 7, fps: 10, gop: 15 };

test('an upload through the page plays to its end after a storage node was killed', async ({ installation, openSession }) => {
  test.slow();
  const clip = path.join(installation.dir, 'clip.mp4');
  await makeClip(clip, CLIP);
  const nodes = await Promise.all(HOSTS.map(async (host) => ({ host, url: `http://${await installation.switchOn(host)}` })));
  await installation.startCluster(nodes.map(({ url }) => url));
  const session = await openSession();
  await session.page.emulateMedia({ reducedMotion: 'no-preference' });
  installation.videos.push(await test.step('upload', () => uploadInPage(session, clip)));

  // The loss of a node that nobody asks would prove nothing.
  const reads = await readsDuring(nodes, async () => expect(await installation.plays()).toBe(true));
  const busiest = nodes[reads.indexOf(Math.max(...reads))];
  await installation.switchOff(busiest.host);

  const segments = new Set();
  session.page.on('response', (response) => {
    if (response.ok() && response.url().includes('.m4s')) segments.add(response.url());
  });
  const remaining = nodes.filter((node) => node !== busiest);
  const [first, second] = await readsDuring(remaining, () => test.step('watch', () => watchToTheEnd(session)));
  expect(segments.size, 'all video and audio segments were loaded after the loss').toBeGreaterThanOrEqual(6);
  expect(first + second, 'the segments came from the remaining nodes, and not from a cache').toBeGreaterThanOrEqual(segments.size);
  expect(await installation.plays(), 'the other renditions arrive, too').toBe(true);
});

/** Returns the id of the video. */
async function uploadInPage(session, clip) {
  const { page } = session;
  await session.visit('/');
  await page.getByRole('link', { name: 'Upload' }).first().click();
  await expect(page.getByLabel('Video files')).toBeAttached();
  await session.picture('upload');

  // Slow enough that the progress can be seen; the bytes are real.
  const network = await session.context.newCDPSession(page);
  const limitTo = (uploadThroughput) =>
    network.send('Network.emulateNetworkConditions', { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput });
  await limitTo((await stat(clip)).size / 40);
  await page.getByLabel('Video files').setInputFiles(clip);
  await expect(page.getByRole('progressbar').first()).toHaveAttribute('aria-valuenow', /^[1-9]\d?(\.\d+)?$/);
  const row = page.locator('li[data-stage]');
  const id = await row.getAttribute('data-video');
  expect(id, 'the video has its address before the file has arrived').toBeTruthy();
  await page.getByLabel('Title').fill(TITLE);
  await session.picture('upload-sending');
  await limitTo(-1);

  await expect(row).toHaveAttribute('data-stage', 'received');
  await session.picture('upload-processing');
  await expect(row).toHaveAttribute('data-state', /ready|failed/, { timeout: ENCODING_MS });
  await expect(row, await row.innerText()).toHaveAttribute('data-state', 'ready');
  await session.picture('upload-ready');
  return id;
}

async function watchToTheEnd(session) {
  const { page } = session;
  await page.getByRole('link', { name: 'Watch' }).click();
  await expect(page.getByRole('heading', { level: 1, name: TITLE })).toBeVisible();
  // Nobody has to start a video that they have just opened.
  await expectPlayer(page, 'the end', (now) => now.time_s > CLIP.seconds - 0.1);
  await expectPlayer(page, 'nearly all frames', (now) => now.framesDecoded > CLIP.seconds * CLIP.fps * 0.9);
  await expectPlayer(page, 'at least two qualities', (now) => now.heights.length >= 2);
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
