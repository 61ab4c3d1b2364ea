/** The watch page with a busy server, a bad connection, and a browser that refuses sound. */

import { expect } from './support/fixtures.mjs';
import { expectPlayer, expectStart, loop, playing, untilLoaded } from './support/playback.mjs';
import { test } from './support/viewer.mjs';

const MANIFEST = /manifest\.mpd/;
/** The player gives up after this many requests. */
const ATTEMPTS = 4;

test('a video starts after failed requests', async ({ viewer: { id, session, page, link, openFromList } }) => {
  let refused = 0;
  function refuse(route) {
    refused += 1;
    return route.fulfill({ status: 503 });
  }

  await test.step('the server is busy for a moment', async () => {
    await page.route(MANIFEST, refuse, { times: ATTEMPTS - 1 });
    await openFromList();
    await expectStart(page, 'playing after the refusals');
    expect(refused).toBe(ATTEMPTS - 1);
  });

  await test.step('the page says so if that lasts', async () => {
    await page.route(MANIFEST, refuse);
    await openFromList();
    const alert = page.getByRole('alert');
    await expect(alert.getByText('A part of the video did not arrive')).toBeVisible();
    // Media Chrome fades its controls out, which Playwright still calls visible.
    await page.locator('media-controller').evaluate((controller) => {
      controller.removeAttribute('mediapaused');
      controller.setAttribute('userinactive', '');
      for (const animation of document.getAnimations()) if (animation instanceof CSSTransition) animation.finish();
    });
    await expect(alert).toHaveCSS('opacity', '1');
    await session.picture('watch-no-answer');
    await page.unrouteAll();
    await alert.getByRole('button', { name: 'Try again' }).click();
    await expectStart(page, 'playing after another try');
    await expect(alert).toHaveCount(0);
  });

  await test.step('the request for the video fails before the click', async () => {
    await page.route(`**/videos/${id}`, (route) => route.abort(), { times: 1 });
    const failed = page.waitForEvent('requestfailed', (request) => request.url().endsWith(`/videos/${id}`));
    await session.visit('/videos');
    await link.hover();
    await failed;
    await link.click();
    await expectStart(page, 'playing although the first request failed');
  });

  await test.step('the prepared beginning fails before the click', async () => {
    refused = 0;
    await page.route(MANIFEST, refuse);
    await session.visit('/videos');
    await link.hover();
    await expect.poll(() => refused).toBeGreaterThanOrEqual(ATTEMPTS);
    await page.unrouteAll();
    await link.click();
    await expectStart(page, 'playing although the prepared beginning failed');
  });
});

test('a lost connection disturbs only when nothing is left to play', async ({ viewer: { page, open } }) => {
  const alert = page.getByRole('alert');
  // The first two segments arrive, which is enough for some seconds.
  await page.route(/seg-0000[3-9]|seg-000[1-9]/, (route) => route.abort('internetdisconnected'));
  await open('?t=1');
  await expectPlayer(page, 'enough to play', (now) => !now.isWaiting);
  await untilPlayerGivesUp(page);
  expect(await alert.count(), 'alerts while there is enough to play').toBe(0);

  await page.keyboard.press('k');
  await expect(alert).toBeVisible();
  const left_s = () => page.evaluate(() => window.triton.video.buffered.end(0) - window.triton.video.currentTime);
  await expect.poll(left_s).toBeLessThan(0.5);
  const { time_s } = await playing(page);
  await page.unrouteAll();
  await expectPlayer(page, 'playing by itself', (now) => now.time_s > time_s + 1);
  await expect(alert).toHaveCount(0);
});

test('a browser that refuses sound plays without it, and offers it', async ({ viewer: { session, page, openFromList } }) => {
  await page.addInitScript(() => {
    // Safari forgets a click after a moment.
    const { play } = HTMLMediaElement.prototype;
    HTMLMediaElement.prototype.play = function () {
      return this.muted || this.played.length > 0 ? play.call(this) : Promise.reject(new DOMException('No click', 'NotAllowedError'));
    };
    // iPhones do not have it.
    Object.defineProperty(Document.prototype, 'fullscreenElement', { value: undefined });
  });
  await openFromList();
  await untilLoaded(page);
  await loop(page);
  await expectPlayer(page, 'playing without sound', (now) => now.played_s > 0 && now.muted);
  await session.picture('watch-silenced');
  await expect(page.getByRole('button', { name: 'Full screen', exact: true })).toBeAttached();
  await page.getByRole('button', { name: 'Sound on' }).first().click();
  await expectPlayer(page, 'sound', (now) => !now.muted && !now.paused);
});

/** Waits until Shaka has used up its attempts for a segment, and reports a critical error to the page. */
async function untilPlayerGivesUp(page) {
  const severities = await page.evaluateHandle(() => {
    const noted = [];
    window.triton.player.addEventListener('error', ({ detail }) => noted.push(detail.severity));
    return noted;
  });
  const critical = 2;
  await expect.poll(() => severities.jsonValue()).toContain(critical);
}
