/** With `--encode when-watched`, a video plays in one quality until somebody orders the others. */

import path from 'node:path';
import { expect, test } from './support/fixtures.mjs';
import { ENCODING_MS, makeClip } from './support/installation.mjs';
import { expectProgress, markPlayer, playFrom, untilLoaded } from './support/playback.mjs';

test('an unwatched video plays, and gets its qualities without loading again', async ({ installation, openSession }) => {
  const clip = path.join(installation.dir, 'archive.mkv');
  await makeClip(clip, { seconds: 121, size: '160x90', fps: 5 });
  await installation.startWeb('--encode', 'when-watched');
  const session = await openSession();
  const { page } = session;
  const id = await session.upload({ title: 'Sports day 2009' }, clip);
  await session.ready(id);

  await session.visit(`/v/${id}`);
  await untilLoaded(page);
  await playFrom(page, 60);
  await expectProgress(page);
  await markPlayer(page);
  await expect(page.getByText('This video has one quality so far')).toBeVisible();
  await session.picture('watch-unwatched');

  await page.getByRole('button', { name: 'Prepare them now' }).click();
  const note = page.getByText('The other qualities are being prepared');
  await expect(note).toBeVisible();
  await expect(note).toHaveCount(0, { timeout: ENCODING_MS });
  await playFrom(page, 20);
  await expectProgress(page);
  expect(await page.evaluate(() => window.triton.isMarked)).toBe(true);
});
