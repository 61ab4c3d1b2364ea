/** A pupil watches a lecture on a phone. */

import { expect } from './support/fixtures.mjs';
import { expectJump, expectPlayer, expectStart, openSetting, pauseAt, playFrom } from './support/playback.mjs';
import { WIDTHS } from './support/session.mjs';
import { expectFilledWhenTurned, openTouchScreen } from './support/touch-screen.mjs';
import { test } from './support/viewer.mjs';

test('a phone is a good player', async ({ viewer: { id, session, page, open } }) => {
  for (const kind of ['captions', 'descriptions']) {
    await session.send('PUT', `/videos/${id}/${kind}/en`, 'WEBVTT\n\n00:00.000 --> 00:20.000\nRain\n');
  }
  await page.addInitScript(noteHandlers);
  await page.setViewportSize(WIDTHS.phone);
  const controls = page.locator('.controls');
  const back = page.getByRole('link', { name: 'Back' });
  const command = (action, details = {}) => page.evaluate(([name, given]) => window.handlers[name](given), [action, details]);
  const lockScreenTitle = () => page.evaluate(() => navigator.mediaSession.metadata?.title);

  await test.step('the speed is remembered, and the player shows it', async () => {
    await open();
    await openSetting(page, 'Speed');
    await page.getByRole('menuitemradio', { name: '0.5×' }).click();
    await open();
    await playFrom(page, 0);
    await expectStart(page, 'playing');
    await expect(page.locator('video')).toHaveJSProperty('playbackRate', 0.5);
    await expect(page.getByRole('button', { name: 'Quality and speed' })).toHaveAttribute('data-badge', '0.5×');
  });

  await test.step('earphones and the lock screen control the video', async () => {
    await expect.poll(lockScreenTitle).toBe('The water cycle');
    await command('pause');
    await expectPlayer(page, 'a pause', ({ paused }) => paused);
    await expectJump(page, () => command('seekto', { seekTime: 5 }), 5);
    await expectJump(page, () => command('nexttrack'), 9);
    await command('play');
    await expectPlayer(page, 'playing', ({ paused }) => !paused);
  });

  await test.step('a tap hides the controls of a paused video, and the next one presses none of them', async () => {
    const finger = await openTouchScreen(session);
    await pauseAt(page, 5);
    await expect(controls.getByText('/ 0:20')).toBeVisible();
    await session.screenshot('paused-controls');
    const { x, y, width, height } = await page.locator('media-time-range').boundingBox();
    await finger.tap({ x: 195, y: 80 });
    for (const hidden of [controls, back]) await expect(hidden).toHaveCSS('opacity', '0');
    await session.screenshot('paused-bare');
    await finger.tap({ x: x + width * 0.6, y: y + height / 2 });
    await expect(controls).toHaveCSS('opacity', '1');
    await expectPlayer(page, 'the same slide', ({ paused, time_s }) => paused && time_s === 5);

    await finger.tap({ x: 195, y: 80 });
    await expect(controls).toHaveCSS('opacity', '0');
    await page.keyboard.press('Tab');
    await expect(controls).toHaveCSS('opacity', '1');
  });

  await test.step('the video fills a turned phone, and leaves the lock screen with its page', async () => {
    await expectFilledWhenTurned(session, 'watch');
    await back.click();
    await expect(page.getByRole('banner')).toBeVisible();
    await expect.poll(lockScreenTitle).toBeUndefined();
    expect(await page.evaluate(() => Object.values(window.handlers).filter(Boolean))).toEqual([]);
  });

  await test.step('guest links fill it, too', async () => {
    const course = await session.send('POST', '/collections', { title: 'Weather' });
    await session.send('PATCH', `/videos/${id}`, { collection: course.id });
    for (const [kind, shared] of Object.entries({ videos: id, collections: course.id })) {
      const { url } = await session.send('POST', `/${kind}/${shared}/links`, {});
      await session.visit(new URL(url).pathname);
      await expectFilledWhenTurned(session, `guest-${kind}`);
    }
  });
});

/** Runs in the page. A test cannot press the buttons of the system. */
function noteHandlers() {
  const { mediaSession } = navigator;
  const set = mediaSession.setActionHandler.bind(mediaSession);
  window.handlers = {};
  mediaSession.setActionHandler = (action, handler) => set(action, (window.handlers[action] = handler));
}
