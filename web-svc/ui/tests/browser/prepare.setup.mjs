/** Makes the files that the tests only read: three clips, and two data folders with ready videos. */

import { cp, mkdir, rm } from 'node:fs/promises';
import { expect, test } from './support/fixtures.mjs';
import { makeClip, prepared, SHORT_VIDEOS } from './support/installation.mjs';

test('the shared clips and videos are made', async ({ installation }) => {
  await rm(prepared('.'), { recursive: true, force: true });
  await mkdir(prepared('.'), { recursive: true });
  await Promise.all([
    makeClip(prepared('long.mp4'), { seconds: 20 }),
    // WebKitGTK shows video two frames late. If that is over 0.1 s, shaka begins with a seek, which this browser may never finish.
    makeClip(prepared('smooth.mp4'), { seconds: 20, fps: 24 }),
    makeClip(prepared('short.mp4'), { seconds: 2, size: '160x90', hasSound: false }),
  ]);
  await makeDataFolder(installation, 'long-video', [prepared('long.mp4')]);
  await makeDataFolder(installation, 'short-videos', Array(SHORT_VIDEOS).fill(prepared('short.mp4')));
});

async function makeDataFolder(installation, name, clips) {
  await installation.startWeb();
  for (const clip of clips) expect(await installation.uploads(clip)).toBe(true);
  await installation.switchOff('web', 'SIGTERM');
  await cp(installation.dataDir, prepared(name), { recursive: true });
  await rm(installation.dataDir, { recursive: true });
}
