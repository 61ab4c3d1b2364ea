/** Captions of a file and captions that are added on the page: chosen in the player, read over the picture, corrected, deleted. */

import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { preventAutoplay } from './support/autoplay.mjs';
import { readCaptions } from './support/caption-places.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { ENCODING_MS, makeClip } from './support/installation.mjs';
import { openSetting, pickAction, untilLoaded } from './support/playback.mjs';
import { WIDTHS } from './support/session.mjs';

const ENGLISH_CUE = 'Tom &amp; Jerry <i>sing</i>';
const GERMAN_CUE = 'Tom und Jerry singen ein sehr langes Lied, das zwei Zeilen braucht';
const subRip = (text) => `1\n00:00:00,000 --> 00:00:19,000\n${text}\n`;
const textFile = (name, text) => ({ name, mimeType: 'text/plain', buffer: Buffer.from(text) });

const test = base.extend({
  /** A file with an English text track, which the server has just received. */
  film: async ({ installation, openSession }, use) => {
    const [clip, text, film] = ['clip.mp4', 'en.srt', 'film.mkv'].map((name) => path.join(installation.dir, name));
    await makeClip(clip, { seconds: 20, size: '160x90' });
    await writeFile(text, subRip('Tom & Jerry <i>sing</i>'));
    const streams = ['-map', '0', '-map', '1', '-c', 'copy', '-c:s', 'srt', '-metadata:s:s:0', 'language=eng'];
    execFileSync('ffmpeg', ['-v', 'error', '-i', clip, '-i', text, ...streams, film]);
    await installation.startWeb();
    const session = await openSession();
    await preventAutoplay(session);
    const id = await session.upload({ title: 'A song' }, film);
    await use({ session, page: session.page, id });
  },
});

test('a text track of the file is read over the picture, and corrected', async ({ film: { session, page, id } }) => {
  await test.step('the captions arrive while the page is open, and show on request', async () => {
    await session.visit(`/v/${id}`);
    await expect(page.getByRole('tab', { name: 'Transcript' })).toBeVisible({ timeout: ENCODING_MS });
    await session.ready(id);
    await showFirstSecond(page);
    await expect(page.locator('track[srclang=en]')).toBeAttached();
    await expectShown(page, []);
    await pickCaptions(page, 'English');
    await expectShown(page, [ENGLISH_CUE]);
    await session.picture('watch-captions');
    await openSetting(page, 'Captions');
    await session.picture('watch-captions-menu');
    await page.keyboard.press('Escape');
    await page.keyboard.press('Escape');
  });

  await test.step('c turns them off and on, and the page remembers', async () => {
    await page.getByRole('heading', { level: 1 }).click();
    await page.keyboard.press('c');
    await expectShown(page, []);
    await page.keyboard.press('c');
    await expectShown(page, [ENGLISH_CUE]);
    await page.reload();
    await showFirstSecond(page);
    await expectShown(page, [ENGLISH_CUE]);
  });

  await test.step('the viewer chooses a style, which the page remembers until a reset', async () => {
    const caption = page.locator('media-controller .captions p > span');
    const style = await openStyle(page);
    const usual_px = await caption.evaluate((text) => parseFloat(getComputedStyle(text).fontSize));
    const choices = { Size: 'Very large', Colour: 'Yellow', Background: 'Solid', Font: 'Serif' };
    for (const [name, label] of Object.entries(choices)) await style.getByRole('combobox', { name }).selectOption({ label });
    await session.picture('watch-captions-style');
    await session.audit('watch-captions-style');
    await style.getByRole('button', { name: 'Done' }).click();
    await expect(page.getByRole('button', { name: 'Quality and speed' })).toBeFocused();

    await page.reload();
    await showFirstSecond(page);
    await expect(caption).toHaveCSS('color', 'rgb(255, 255, 0)');
    await expect(caption).toHaveCSS('background-color', 'rgb(8, 14, 15)');
    await expect(caption).toHaveCSS('font-family', /^Georgia/);
    expect(await caption.evaluate((text) => parseFloat(getComputedStyle(text).fontSize))).toBeCloseTo(2 * usual_px, 0);
    await session.picture('watch-captions-large');
    await openStyle(page);
    await style.getByRole('button', { name: 'Reset' }).click();
    await page.keyboard.press('Escape');
    await expect(caption).toHaveCSS('color', 'rgb(255, 255, 255)');
  });

  await test.step('in forced colours, the bar is solid and the captions are above it', async () => {
    await page.emulateMedia({ forcedColors: 'active' });
    const bar = page.locator('media-controller .controls');
    await expect(bar).toHaveCSS('background-color', /^rgb\(/);
    const [text, controls] = await Promise.all([page.locator('media-controller .captions p').boundingBox(), bar.boundingBox()]);
    expect(text.y + text.height).toBeLessThanOrEqual(controls.y);
    await session.picture('watch-captions-forced-colours');
    await page.emulateMedia({ forcedColors: 'none' });
  });

  await test.step('the captions return to the lower edge when the controls hide', async () => {
    await page.evaluate(() => Object.assign(window.triton.video, { playbackRate: 0.1 }).play());
    await page.locator('media-controller').hover();
    await page.getByRole('heading', { level: 1 }).hover();
    await expect.poll(() => page.evaluate(readCaptions)).toMatchObject({ hasControls: false, cues: [{ isClear: false }] });
    await showFirstSecond(page);
  });

  const dialog = page.getByRole('dialog', { name: 'Correct the text: English' });
  const field = dialog.getByRole('textbox', { name: '0:00' });
  const save = dialog.getByRole('button', { name: 'Save' });

  await test.step('a wrong word is corrected beside the video', async () => {
    const transcript = page.getByRole('region', { name: 'Transcript' });
    await page.getByRole('tab', { name: 'Transcript' }).click();
    await expect(transcript).toContainText('Tom & Jerry sing');
    await page.getByRole('button', { name: 'More for the transcript' }).click();
    await page.getByRole('menuitem', { name: 'Correct the text' }).click();
    await expect(field, 'the editor opens at the current sentence').toBeFocused();
    await expect(field).toHaveValue('Tom & Jerry sing');
    await session.picture('captions-correct');
    await session.audit('captions-correct');
    await field.fill('Tim & Jerry sing');
    await save.click();
    await expect(page.getByText('Saved', { exact: true })).toBeVisible();
    await expect(transcript).toContainText('Tim & Jerry sing');
    await expectShown(page, ['Tim &amp; Jerry <i>sing</i>']);
  });

  await test.step('a correction on the Edit page survives a wrong key and the change of somebody else', async () => {
    await pickAction(page, 'Captions');
    await page.getByRole('button', { name: 'Correct the text: English' }).click();
    await dialog.getByRole('searchbox').fill('nobody');
    await expect(dialog.getByText('No match')).toBeVisible();
    await dialog.getByRole('searchbox').fill('jerry');
    await field.fill('Tim & Spike sing');
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Continue editing' }).click();
    await expect(field).toHaveValue('Tim & Spike sing');
    await session.send('PUT', `/videos/${id}/captions/en`, Buffer.from('WEBVTT\n\n00:00.000 --> 00:19.000\nSomething else\n'));
    await save.click();
    await expect(dialog.getByRole('alert')).toContainText('Somebody else changed these captions');
    await save.click();
    await expect(dialog).toHaveCount(0);
    await backToVideo(page);
    await expectShown(page, ['Tim &amp; Spike <i>sing</i>']);
  });
});

test('captions are added on the Edit page, reach the players, and are deleted', async ({ film: { session, page, id } }) => {
  await session.ready(id);
  await session.visit(`/v/${id}`);
  await expect(page.getByRole('tab', { name: 'Transcript' })).toBeVisible({ timeout: ENCODING_MS });
  const dialog = page.getByRole('dialog', { name: 'Add captions' });
  const fileField = dialog.getByLabel(/^File/);
  const add = dialog.getByRole('button', { name: 'Add', exact: true });

  await test.step('a file without a readable cue is refused', async () => {
    await pickAction(page, 'Captions');
    await expect(page.getByRole('button', { name: 'Add captions' })).toBeVisible();
    await expect(page.locator('input:focus'), 'nobody came to change the title').toHaveCount(0);
    await page.getByRole('button', { name: 'Add captions' }).click();
    expect(await fileField.evaluate(getsDroppedFile), 'the field takes a dropped file').toBe(true);
    await fileField.setInputFiles(textFile('film.fr.srt', '1\n00:00:01,000 --> soon\nHello\n'));
    await expect(dialog.getByLabel('Language'), 'the name of the file says it').toHaveValue('fr');
    await add.click();
    await expect(dialog.getByRole('alert')).toContainText('Line 2');
    await session.picture('watch-captions-refused');
  });

  await test.step('added captions can be chosen as soon as one returns to the video', async () => {
    await fileField.setInputFiles(textFile('film.de.srt', `${subRip(GERMAN_CUE)}\n2\n00:00:18,000 --> soon\nlost\n`));
    await dialog.getByLabel(/^Name in the menu/).fill('Karaoke');
    await dialog.getByLabel(/hard of hearing/).check();
    await session.picture('watch-captions-add');
    await add.click();
    await expect(dialog.getByRole('status').getByText('Line 6 was left out')).toBeVisible();
    await session.picture('watch-captions-added');
    await dialog.getByRole('button', { name: 'Done' }).click();
    await expect(dialog).toBeHidden();
    await backToVideo(page);
    await pickCaptions(page, 'German (Karaoke)');
    await expectShown(page, [GERMAN_CUE]);
    await session.picture('watch-captions-two');
    await page.setViewportSize({ width: 320, height: 700 });
    const extra_px = () => page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
    await expect.poll(extra_px, 'the page fits a small phone').toBeLessThanOrEqual(0);
    await page.setViewportSize(WIDTHS.desktop);
  });

  await test.step('a player that follows the DASH manifest finds the same captions', async () => {
    const dash = await page.evaluateHandle(loadGermanFromManifest, `/media/${id}/manifest.mpd`);
    await expect.poll(() => dash.evaluate(({ texts }) => texts.join())).toContain(GERMAN_CUE);
    const tracks = await dash.evaluate(({ player }) => player.getTextTracks());
    expect(tracks.map(({ language }) => language).sort()).toEqual(['de', 'en']);
    expect(tracks).toContainEqual(expect.objectContaining({ language: 'de', label: 'Karaoke' }));
    await dash.evaluate(({ player }) => player.destroy());
  });

  await test.step('deleted captions leave the list and the player, and come back with Undo', async () => {
    const remove = page.getByRole('button', { name: 'Delete German (Karaoke)' });
    const german = page.locator('[data-caption=de]');
    const english = page.locator('[data-caption=en]');
    await pickAction(page, 'Captions');
    await remove.click();
    await expect(german).toHaveCount(0);
    await page.getByRole('button', { name: 'Undo' }).click();
    await remove.click();
    await expect(german).toHaveCount(0);
    await expect(english).toBeVisible();
    await expect(english.getByRole('button', { name: 'Delete' }), 'the captions of the file stay').toHaveCount(0);
    await session.picture('edit');
    await session.audit('edit');
    await backToVideo(page);
    await expect(page.locator('track[srclang=en]')).toBeAttached();
    await expect(page.locator('track[srclang=de]')).toHaveCount(0);
    await expectShown(page, []);
    await pickCaptions(page, 'English');
    await expectShown(page, [ENGLISH_CUE]);
  });
});

/** Waits until the player shows exactly these texts over the picture. */
async function expectShown(page, texts) {
  const drawn = () => page.locator('media-controller .captions p > span').evaluateAll((all) => all.map((text) => text.innerHTML));
  await expect.poll(drawn).toEqual(texts);
}

async function openStyle(page) {
  await page.getByRole('button', { name: 'Quality and speed' }).press('Enter');
  await page.getByRole('menuitem', { name: 'Caption style' }).press('Enter');
  return page.getByRole('dialog', { name: 'Caption style' });
}

/** The poster covers the captions until the video has been played. */
async function showFirstSecond(page) {
  await untilLoaded(page);
  await page.evaluate(async () => {
    const { video } = window.triton;
    await video.play();
    video.pause();
    video.currentTime = 1;
  });
}

async function backToVideo(page) {
  await page.getByRole('link', { name: 'Back to the video' }).click();
  await expect(page.locator('media-controller')).toBeVisible();
  await showFirstSecond(page);
}

async function pickCaptions(page, name) {
  await openSetting(page, 'Captions');
  await page.getByRole('menuitemradio', { name }).click();
}

/** Runs in the page. Returns true if no script takes a dropped file away from this field. */
function getsDroppedFile(field) {
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([''], 'film.fr.srt'));
  return ['dragover', 'drop'].every((type) => field.dispatchEvent(new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true })));
}

/** Runs in the page. Returns a second player, and the list to which it adds the texts that it would show. */
async function loadGermanFromManifest(address) {
  const player = new window.triton.player.constructor();
  const texts = [];
  const textOf = (cue) => cue.payload + cue.nestedCues.map(textOf).join('');
  // The player's own displayer makes tracks with data: addresses, which this page's security policy does not allow.
  const displayer = {
    append: (cues) => texts.push(...cues.map(textOf)),
    remove: () => true,
    destroy: () => Promise.resolve(),
    isTextVisible: () => true,
    setTextVisibility() {},
    setTextLanguage() {},
    enableTextDisplayer() {},
    configure() {},
  };
  player.configure('textDisplayFactory', (_player) => displayer);
  await player.attach(document.createElement('video'));
  await player.load(address);
  player.selectTextTrack(player.getTextTracks().find(({ language }) => language === 'de'));
  return { player, texts };
}
