/** Makes the files that the tests share: two clips, and a data folder with a ready video. */

import assert from 'node:assert/strict';
import { cp } from 'node:fs/promises';
import { Installation, makeClip, prepared } from './installation.mjs';

await Promise.all([
  makeClip(prepared('long.mp4'), { seconds: 20 }),
  makeClip(prepared('short.mp4'), { seconds: 2, size: '160x90', hasSound: false }),
]);
const installation = await Installation.create();
try {
  await installation.startWeb();
  assert.ok(await installation.uploads(prepared('long.mp4')));
  await installation.switchOff('web', 'SIGTERM');
  await cp(installation.dataDir, prepared('data'), { recursive: true });
} finally {
  await installation.close();
}
