/** Parsers and players of other people on a video whose end is still being made. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { parse } from 'mpd-parser';
import { startWithHeldEncoder } from '../web-svc/ui/tests/browser/support/held-encoder.mjs';
import { Installation, makeClip } from '../web-svc/ui/tests/browser/support/installation.mjs';
import { playToTheEnd } from './player.mjs';
import { once, playlists, READY_MS, text } from './video.mjs';

const CLIP = { seconds: 8, fps: 30 };

test('a growing video is read without a complaint, and hls.js plays it to its end', { timeout: READY_MS }, async (t) => {
  const installation = await Installation.create();
  t.after(() => installation.close());
  // Unlike `ultrafast`, this preset reorders frames.
  installation.variables.TRITON_X264_PRESET = 'veryfast';
  const encoder = await startWithHeldEncoder(installation);
  await encoder.allowBefore(1);
  const clip = path.join(installation.dir, 'clip.mp4');
  await makeClip(clip, CLIP);
  const { id, download } = await (await installation.upload({ visibility: 'private' }, clip)).json();
  // The addresses of a private video begin with a grant.
  const media = installation.url + download.replace(/\/api\/.*/, `/media/${id}`);

  const { state } = await once((video) => video.playable, id, installation.url);
  assert.equal(state, 'processing', 'it plays before all of it is made');
  const { pictures } = await playlists(media);
  const manifestUri = `${media}/manifest.mpd`;
  const manifest = parse(await text(manifestUri), { manifestUri });
  for (const { url, playlist } of pictures) {
    assert.ok(playlist.segments.length === 1 && playlist.playlistType === 'EVENT' && !playlist.endlist, url);
  }
  assert.equal(manifest.playlists.length, pictures.length);
  assert.ok(manifest.playlists.every((/** @type {any} */ list) => list.segments.length > 0), 'segments in the MPD');
  await playToTheEnd('hls.js', { media, frames: CLIP.seconds * CLIP.fps, seconds: CLIP.seconds, onPlaying: encoder.allowAll });
});
