/** Other projects' players play across cuts: inside segments, at a border, and several in one segment. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, before, describe, test } from 'node:test';
import { playToTheEnd } from './player.mjs';
import { BASE, once, READY_MS } from './video.mjs';

const FPS = 30;
/** Frames. The second part is a single one, and the fourth ends at the border of a segment. */
const KEEP = [
  [7, 30],
  [33, 34],
  [38, 42],
  [100, 165],
  [270, 400],
];
const VIDEOS = `${BASE}/api/v1/videos`;

let folder = '';
let id = '';

before(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'triton-cuts-'));
  const clip = path.join(folder, 'clip.mp4');
  const sources = ['-f', 'lavfi', '-i', `testsrc2=size=320x180:rate=${FPS}`, '-f', 'lavfi', '-i', 'sine'];
  execFileSync('ffmpeg', ['-v', 'error', ...sources, '-t', '14', '-preset', 'ultrafast', clip]);
  const form = new FormData();
  form.set('visibility', 'unlisted');
  form.set('file', new Blob([await readFile(clip)]), 'clip.mp4');
  ({ id } = await (await fetch(VIDEOS, { method: 'POST', body: form })).json());
  await once((video) => video.state === 'ready', id);

  const keep = KEEP.map(([start, end]) => ({ start_ms: Math.round((start * 1000) / FPS), end_ms: Math.round((end * 1000) / FPS) }));
  const headers = { 'content-type': 'application/json' };
  const answer = await fetch(`${VIDEOS}/${id}/cuts`, { method: 'PUT', headers, body: JSON.stringify({ keep }) });
  assert.equal(answer.status, 202, await answer.text());
  await once((video) => video.state === 'ready' && !video.cuts.pending, id);
});

after(async () => {
  await fetch(`${VIDEOS}/${id}?now=true`, { method: 'DELETE' });
  await rm(folder, { recursive: true, force: true });
});

describe('cuts', { concurrency: 3 }, () => {
  const frames = KEEP.reduce((sum, [start, end]) => sum + end - start, 0);
  for (const name of /** @type {const} */ (['hls.js', 'shaka', 'shaka, HLS'])) {
    test(`${name} plays across them without a gap`, { timeout: READY_MS }, async () => {
      const { buffered, jumps_s } = await playToTheEnd(name, { media: `${BASE}/media/${id}`, frames, seconds: frames / FPS });
      assert.equal(buffered, 1, 'the buffer has holes');
      // Players end a stall with a small jump. Some also jump to the first frame when they begin.
      assert.deepEqual(
        jumps_s.filter((time_s) => time_s > 0.2),
        [],
      );
    });
  }
});
