/** A viewer who opens a video while most of it is still being made sees it to its end without loading the page again. */

import { expect, test } from './support/fixtures.mjs';
import { startWithHeldEncoder } from './support/held-encoder.mjs';
import { ENCODING_MS, prepared } from './support/installation.mjs';
import { countOnlyRealClicks, expectPlayer, markPlayer, playing, seekTo, setSpeed, untilLoaded } from './support/playback.mjs';

const CLIP = { seconds: 20, frames: 200 };
/** The player explains a wait after two seconds. */
const EXPLAINED_MS = 3_000;

test('a player that opens early goes on to the end', async ({ installation, openSession }) => {
  const encoder = await startWithHeldEncoder(installation);
  const session = await openSession();
  const { page } = session;
  const player = page.locator('media-controller');
  const id = await session.upload({ title: 'Growing' }, prepared('long.mp4'));
  const state = async () => (await session.send('GET', `/videos/${id}`)).state;
  let arrive;
  const slow = new Promise((resolve) => (arrive = resolve));
  const asked = [];
  await page.route(/seg-0000[3-9]/, async (route) => {
    asked.push(route.request().url());
    await slow;
    await route.continue();
  });

  await test.step('the page turns into a player when the first chunk exists', async () => {
    await countOnlyRealClicks(page);
    await session.visit(`/v/${id}`);
    await expect(page.getByRole('heading', { level: 1, name: 'Growing' })).toBeVisible();
    await encoder.allowBefore(1);
    await expect(player).toBeVisible({ timeout: ENCODING_MS });
    await untilLoaded(page);
    expect(await state()).toBe('processing');
    await markPlayer(page);
  });

  await test.step('it plays from the beginning, and offers the whole length', async () => {
    await player.getByRole('button', { name: 'Play' }).first().click();
    await expectPlayer(page, 'the beginning', (now) => now.time_s > 0.3 && now.framesDecoded > 3);
    expect(await page.evaluate(() => window.triton.video.played.start(0))).toBeLessThan(1);
    await expectPlayer(page, 'the whole length', (now) => Math.abs(now.duration_s - CLIP.seconds) < 1.5);
    await session.picture('watch-growing');
    await seekTo(page, CLIP.seconds - 1);
    await expect(page.getByText('This part is still on its way')).toBeVisible();
  });

  await test.step('a slow connection is no reason to say that a part is missing', async () => {
    await encoder.allowAll();
    await seekTo(page, 1);
    // The player asks only for segments that exist.
    await expect.poll(() => asked.join(), { timeout: ENCODING_MS }).toMatch(/\dp\/seg-00003/);
    await expectPlayer(page, 'a wait after the last part that arrives', (now) => now.time_s > 4.5 && now.isWaiting);
    await page.waitForTimeout(EXPLAINED_MS);
    await expectPlayer(page, 'the same wait', (now) => now.isWaiting);
    await expect(player.locator(':scope > [role=status]')).toHaveCount(0);
  });

  await test.step('it plays to the end', async () => {
    arrive();
    await page.unrouteAll({ behavior: 'wait' });
    await setSpeed(page, 2);
    await session.ready(id);
    await expectPlayer(page, 'the end', (now) => now.time_s > CLIP.seconds - 0.2);
    await expectPlayer(page, 'the exact length', (now) => Math.abs(now.duration_s - CLIP.seconds) < 0.3);
    await expectPlayer(page, 'nearly all frames', (now) => now.framesDecoded > CLIP.frames * 0.9);
    await expect(page.getByText(/still processing|complete in/)).toHaveCount(0);
    expect((await playing(page)).isMarked, 'the video was loaded once').toBe(true);
  });
});
