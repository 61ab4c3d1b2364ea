/** The controls of the player. */

import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { test as base, expect } from './support/fixtures.mjs';
import { prepared } from './support/installation.mjs';
import {
  closeSetting,
  countOnlyRealClicks,
  expectJump,
  expectPlayer,
  expectProgress,
  loop,
  openSetting,
  pauseAt,
  pickQuality,
  playFrom,
  playFromStart,
  playing,
  setSpeed,
  untilLoaded,
} from './support/playback.mjs';
import { WIDTHS } from './support/session.mjs';

const test = base.extend({
  /** Somebody on the page of a video of 20 seconds, which has not begun and never ends. */
  session: async ({ installation, openSession }, use) => {
    const id = await installation.startWithVideo({ title: 'Sports day' });
    const session = await openSession();
    await countOnlyRealClicks(session.page);
    await session.visit(`/v/${id}`);
    await untilLoaded(session.page);
    await loop(session.page);
    await use(session);
  },
});

test('the mouse controls the player', async ({ session }) => {
  const { page } = session;
  const video = page.locator('media-controller video');

  await test.step('a quality picked from the menu changes what is decoded', async () => {
    await openSetting(page, 'Quality');
    await session.picture('watch-quality-menu');
    await closeSetting(page);

    // Widths and heights may be rounded by a pixel, so the middle between the best and the least quality decides.
    const { heights } = await playing(page);
    const middle = (heights[0] + heights.at(-1)) / 2;
    await playFromStart(page);
    await pickQuality(page, 1);
    await expectPlayer(page, 'the best quality', (now) => now.height > middle);
    await pickQuality(page, -1);
    const least = await expectPlayer(page, 'the least quality', (now) => now.height > 0 && now.height < middle);
    await playFromStart(page);
    const later = await expectProgress(page, 0.5);
    expect(later.height, 'the picked quality stays').toBe(least.height);
    await pickQuality(page, 0);
  });

  await test.step('a click on the time line seeks and goes on playing', async () => {
    const { duration_s } = await playing(page);
    await page.locator('media-controller').hover();
    const line = await page.locator('media-time-range').boundingBox();
    const click = () => page.mouse.click(line.x + line.width * 0.6, line.y + line.height / 2);
    await expectJump(page, click, duration_s * 0.6, duration_s * 0.08);
    const { framesDecoded } = await playing(page);
    await expectProgress(page, 0.2);
    await expectPlayer(page, 'further frames', (now) => now.framesDecoded > framesDecoded);
  });

  await test.step('an entry of the speed menu changes the speed', async () => {
    await openSetting(page, 'Speed');
    await page.getByRole('menuitemradio', { name: '1.5×' }).click();
    await expect(video).toHaveJSProperty('playbackRate', 1.5);
    await expect(video, 'the speed stays when the video is loaded again').toHaveJSProperty('defaultPlaybackRate', 1.5);
  });

  await test.step('a narrow player offers the sound after somebody has muted another video', async () => {
    await page.setViewportSize({ width: 560, height: 800 });
    await page.locator('media-controller').hover();
    await page.getByRole('button', { name: 'Mute' }).click();
    await expectPlayer(page, 'mute', (now) => now.muted);

    await page.setViewportSize(WIDTHS.phone);
    await page.reload();
    await untilLoaded(page);
    await page.getByRole('button', { name: 'Sound on' }).click();
    await expectPlayer(page, 'sound', (now) => !now.muted);
  });
});

test('the keyboard controls the player', async ({ session }) => {
  const { page } = session;
  async function press(key, what, condition) {
    await page.keyboard.press(key);
    return expectPlayer(page, what, condition);
  }
  const isAt = (time_s) => (now) => Math.abs(now.time_s - time_s) < 0.2;

  await test.step('play, pause and jumps', async () => {
    await press('k', 'play', (now) => !now.paused);
    await press('Space', 'pause', (now) => now.paused);
    await press('5', 'the middle', isAt(10));
    await press('ArrowLeft', 'five seconds back', isAt(5));
    await press('l', 'ten seconds forward', isAt(15));
    await press('j', 'ten seconds back', isAt(5));
  });

  await test.step('the timeline is easy to hit, and its arrows jump five seconds, too', async () => {
    const timeline = page.locator('media-time-range');
    expect((await timeline.boundingBox()).height).toBeGreaterThanOrEqual(24);
    await timeline.getByRole('slider').focus();
    await press('ArrowRight', 'five seconds forward', isAt(10));
    await press('ArrowLeft', 'five seconds back', isAt(5));
    await timeline.getByRole('slider').blur();
  });

  await test.step('sound', async () => {
    await press('ArrowDown', 'outside of the player, the arrows scroll', (now) => now.volume === 1);
    await page.getByRole('button', { name: 'Mute' }).focus();
    await press('ArrowDown', 'one step quieter', (now) => now.volume === 0.9);
    await press('m', 'mute', (now) => now.muted);
    await press('m', 'sound again', (now) => !now.muted);
  });

  await test.step('full screen', async () => {
    await press('f', 'full screen', (now) => now.fullScreen);
    await openSetting(page, 'Speed');
    await page.keyboard.press('f');
    await closeSetting(page);
    await expectPlayer(page, 'letters in a menu do not control the player', (now) => now.fullScreen);
    await page.getByRole('button', { name: 'Leave full screen' }).click();
    await expectPlayer(page, 'out of full screen', (now) => !now.fullScreen);
    await press('Space', 'play after a click on a button', (now) => !now.paused && !now.fullScreen);
    await press('Space', 'pause after a click on a button', (now) => now.paused && !now.fullScreen);
  });

  await test.step('help', async () => {
    const help = page.getByRole('dialog', { name: 'Keyboard' });
    await page.keyboard.press('?');
    await expect(help).toBeVisible();
    await session.picture('watch-help');
    await page.keyboard.press('Escape');
    await expect(help).toBeHidden();
    await press('5', 'the middle again', isAt(10));
  });

  await test.step('keys typed into a text field do not reach the player', async () => {
    await pauseAt(page, 3);
    const search = page.getByRole('combobox', { name: 'Search' });
    await search.click();
    await page.keyboard.type('k m 5');
    await expect(search).toHaveValue('k m 5');
    expect(await playing(page)).toMatchObject({ paused: true, muted: false, time_s: 3 });
  });

  await test.step('single keys stay off after a reload', async () => {
    await page.getByRole('main').focus();
    await page.keyboard.press('?');
    await page.getByRole('switch', { name: 'Single-key shortcuts' }).uncheck();
    await page.goto(`${page.url()}?t=0`);
    await untilLoaded(page);
    await page.keyboard.type('m5/');
    await press('ArrowRight', 'only the arrow has had an effect', (now) => isAt(5)(now) && !now.muted);
  });
});

test('a viewer hears what the picture shows', async ({ installation, session }) => {
  const { page } = session;
  const button = page.getByRole('button', { name: 'Audio description' });
  const region = page.locator('media-controller > [aria-live]');
  const text = 'A girl jumps over a hurdle.';
  const isHeld = (now) => now.paused && now.time_s >= 1.1 && now.time_s < 2;

  await test.step('without a local voice, the text is shown', async () => {
    await expect(page.getByRole('button', { name: 'Mute' })).toBeAttached();
    await expect(button).toHaveCount(0);
    const id = page.url().split('/').pop();
    await session.send('PUT', `/videos/${id}/descriptions/en`, Buffer.from(`WEBVTT\n\n00:01.000 --> 00:01.100\n${text}\n`));
    await page.addInitScript(fakeSpeech);
    await page.reload();
    await untilLoaded(page);
    await page.keyboard.press('d');
    await expect(button).toHaveAttribute('aria-pressed', 'true');
    await expect(region).toBeAttached();
    await setSpeed(page, 0.1);
    await playFrom(page, 1);
    await expect(region).toContainText('This device has no voice for English');
    await expect(region.getByText(text)).not.toHaveClass(/visually-hidden/);
    await session.picture('watch-description-text');
    expect(await page.evaluate(() => window.speech.texts)).toEqual([]);
  });

  await test.step('the choice is remembered, and the video waits for a local voice', async () => {
    await page.goto(`${page.url()}?t=0`);
    await untilLoaded(page);
    await page.evaluate(() => window.speech.voices.push({ lang: 'en-GB', localService: true }));
    // The player then gives the voice a minute.
    await setSpeed(page, 0.1);
    await playFrom(page, 1);
    await expectPlayer(page, 'a wait for the voice', isHeld);
    await expect(region).toHaveText(text);
    await page.evaluate(() => window.speech.end());
    await expectPlayer(page, 'the video plays on', (now) => !now.paused);
    expect(await page.evaluate(() => window.speech.texts)).toEqual([text]);
  });

  await test.step('a viewer can pause a video that waits for the voice', async () => {
    await playFrom(page, 1);
    await expectPlayer(page, 'a wait for the voice', isHeld);
    await page.getByRole('button', { name: 'Pause' }).click();
    await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();
    await page.evaluate(() => window.speech.end());
    expect((await playing(page)).paused).toBe(true);
  });

  await test.step('a described audio track plays instead', async () => {
    const film = path.join(installation.dir, 'described.mkv');
    const tracks = ['-map', '0:v', '-map', '1', '-map', '1', '-c:v', 'copy', '-disposition:a:1', 'visual_impaired'];
    execFileSync('ffmpeg', ['-v', 'error', '-i', prepared('short.mp4'), '-f', 'lavfi', '-i', 'sine=d=2', ...tracks, film]);
    const id = await session.upload({ title: 'Described' }, film);
    await session.ready(id);
    await session.visit(`/v/${id}`);
    await untilLoaded(page);
    const roles = () => page.evaluate(() => window.triton.player.getAudioTracks().find(({ active }) => active).roles);
    await expect.poll(roles).toContain('description');
    await button.click();
    await expect.poll(roles).not.toContain('description');
    await openSetting(page, 'Audio');
    await page.getByRole('menuitemradio', { name: 'Audio description' }).click();
    await expect(button).toHaveAttribute('aria-pressed', 'true');
    await expect.poll(roles).toContain('description');
  });
});

/** Runs in the page. The synthesizer has only a voice of another host, and speaks until the test calls `end`. */
function fakeSpeech() {
  let current;
  const speech = { voices: [{ lang: 'en-GB', localService: false }], texts: [], end: () => current.onend?.() };
  const speak = (utterance) => speech.texts.push((current = utterance).text);
  window.speech = speech;
  window.SpeechSynthesisUtterance = function (text) {
    this.text = text;
  };
  Object.defineProperty(window, 'speechSynthesis', { value: { getVoices: () => speech.voices, speak, cancel() {}, speaking: true } });
}
