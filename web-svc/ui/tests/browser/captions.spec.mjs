/** Captions of a file and captions that are added on the page: chosen in the player, read over the picture, corrected, deleted. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { Installation, prepared } from './support/installation.mjs';
import { openSetting, pickAction, until, untilLoaded } from './support/playback.mjs';
import { Session, WIDTHS } from './support/session.mjs';

const TRANSCODE_MS = 300_000;
const ENGLISH = '1\n00:00:00,000 --> 00:00:19,000\nTom & Jerry <i>sing</i>\n';
const GERMAN = '1\n00:00:00,000 --> 00:00:19,000\nTom und Jerry singen ein sehr langes Lied, das zwei Zeilen braucht\n';

let installation;
/** @type {Session} */
let session;
let id = '';

before(async () => {
  installation = await Installation.start();
  session = await Session.open(installation.url);
});

after(async () => {
  await session?.close();
  await installation?.close();
});

/** The texts that the browser shows over the picture now. */
function shown() {
  return session.page.evaluate(() => {
    /** @type {TextTrack[]} */
    const tracks = [.../** @type {any} */ (window).triton.video.textTracks];
    const showing = tracks.filter((track) => track.mode === 'showing' && track.kind !== 'metadata');
    return showing.flatMap((track) => [...(track.activeCues ?? [])].map((cue) => /** @type {VTTCue} */ (cue).text));
  });
}

/** @param {string[]} texts */
async function untilShown(texts) {
  const end = Date.now() + 20_000;
  while ((await shown()).join('|') !== texts.join('|')) {
    assert.ok(Date.now() < end, `shown is ${JSON.stringify(await shown())}, not ${JSON.stringify(texts)}`);
    await session.page.evaluate(() => new Promise((resolve) => requestAnimationFrame(resolve)));
  }
}

/** The poster covers the captions until the video has been played. */
async function playAndPause() {
  const { page } = session;
  await page.evaluate(() => {
    const { video } = /** @type {any} */ (window).triton;
    video.muted = true;
    return video.play();
  });
  await until(page, 'the beginning', (now) => now.time_s > 0.5);
  await page.evaluate(() => /** @type {any} */ (window).triton.video.pause());
}

/** Stays at the beginning, because a video that somebody opens plays at once. */
async function backToVideo() {
  const { page } = session;
  await page.getByRole('link', { name: 'Back to the video' }).click();
  await untilLoaded(page);
  await page.evaluate(() => {
    const { video } = /** @type {any} */ (window).triton;
    video.pause();
    video.currentTime = 1;
  });
}

/** @param {string} name */
async function pick(name) {
  await openSetting(session.page, 'Captions');
  await session.page.getByRole('menuitemradio', { name }).click();
}

test('a text track of the file is read over the picture', { timeout: TRANSCODE_MS }, async () => {
  const { page } = session;
  const [text, film] = [path.join(installation.dir, 'en.srt'), path.join(installation.dir, 'film.mkv')];
  await writeFile(text, ENGLISH);
  const streams = ['-map', '0', '-map', '1', '-c', 'copy', '-c:s', 'srt', '-metadata:s:s:0', 'language=eng'];
  execFileSync('ffmpeg', ['-v', 'error', '-i', prepared('long.mp4'), '-i', text, ...streams, film]);
  const form = new FormData();
  form.set('title', `Captions ${process.pid}`);
  form.set('file', new Blob([await readFile(film)]), 'film.mkv');
  const answer = await fetch(`${session.base}/api/v1/videos`, { method: 'POST', body: form });
  id = /** @type {{ id: string }} */ (await answer.json()).id;
  // Opened before the captions are read from the file: they come while the page is open.
  await session.visit(`/v/${id}`);
  await page.getByRole('tab', { name: 'Transcript' }).waitFor({ timeout: TRANSCODE_MS });
  await page.waitForFunction(() => Boolean(/** @type {any} */ (window).triton), null, { timeout: TRANSCODE_MS });
  await untilLoaded(page);
  await playAndPause();
  assert.deepEqual(await shown(), [], 'nobody asked for them');
  await pick('English');
  await untilShown(['Tom &amp; Jerry <i>sing</i>']);
  await session.picture('watch-captions');
  await openSetting(page, 'Captions');
  await session.picture('watch-captions-menu');
  await page.keyboard.press('Escape');
  await page.keyboard.press('Escape');
});

test('c turns them off and on, and the page remembers', async () => {
  const { page } = session;
  await page.getByRole('heading', { level: 1 }).click();
  await page.keyboard.press('c');
  await untilShown([]);
  await page.keyboard.press('c');
  await untilShown(['Tom &amp; Jerry <i>sing</i>']);
  await page.reload();
  await untilLoaded(page);
  await playAndPause();
  await untilShown(['Tom &amp; Jerry <i>sing</i>']);
});

test('added captions can be chosen as soon as one returns to the video', { timeout: TRANSCODE_MS }, async () => {
  const { page } = session;
  const good = path.join(installation.dir, 'film.de.srt');
  const bad = path.join(installation.dir, 'film.fr.srt');
  await writeFile(good, `${GERMAN}\n2\n00:00:18,000 --> soon\nlost\n`);
  await writeFile(bad, '1\n00:00:01,000 --> soon\nHello\n');
  await pickAction(page, 'Captions');
  await page.getByRole('button', { name: 'Add captions' }).waitFor();
  assert.notEqual(await page.evaluate(() => document.activeElement?.tagName), 'INPUT', 'the title is not what somebody wants to change');
  await page.getByRole('button', { name: 'Add captions' }).click();
  const dialog = page.getByRole('dialog', { name: 'Add captions' });
  const isLeftToField = await dialog.getByLabel(/^File/).evaluate((field) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([''], 'film.fr.srt'));
    return ['dragover', 'drop'].every((type) => field.dispatchEvent(new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true })));
  });
  assert.ok(isLeftToField, 'the field takes a dropped file');
  await dialog.getByLabel(/^File/).setInputFiles(bad);
  assert.equal(await dialog.getByLabel('Language').inputValue(), 'fr', 'the name of the file says it');
  await dialog.getByRole('button', { name: 'Add', exact: true }).click();
  await dialog.getByRole('alert').getByText('Line 2').waitFor();
  await session.picture('watch-captions-refused');
  await dialog.getByLabel(/^File/).setInputFiles(good);
  await dialog.getByLabel(/^Name in the menu/).fill('Karaoke');
  await dialog.getByLabel(/hard of hearing/).check();
  await session.picture('watch-captions-add');
  await dialog.getByRole('button', { name: 'Add', exact: true }).click();
  await dialog.getByRole('status').getByText('Line 6 was left out').waitFor();
  await session.picture('watch-captions-added');
  await dialog.getByRole('button', { name: 'Done' }).click();
  await dialog.waitFor({ state: 'hidden' });
  await backToVideo();
  await pick('German (Karaoke)');
  await untilShown([GERMAN.split('\n')[2] ?? '']);
  await session.picture('watch-captions-two');
  await page.setViewportSize({ width: 320, height: 700 });
  const extra_px = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  assert.ok(extra_px <= 0, `${extra_px} px too wide on a small phone`);
  await page.setViewportSize(WIDTHS.desktop);
});

test('a player that follows the DASH manifest finds the same captions', { timeout: TRANSCODE_MS }, async () => {
  const { page } = session;
  await page.getByText(/still processing|complete in/).waitFor({ state: 'detached', timeout: TRANSCODE_MS });
  const found = await page.evaluate(async (address) => {
    const Player = /** @type {any} */ (window).triton.player.constructor;
    const player = new Player();
    const video = document.createElement('video');
    video.muted = true;
    /** @type {string[]} */
    const texts = [];
    /** @type {(cue: { payload: string, nestedCues: any[] }) => string} */
    const textOf = (cue) => cue.payload + cue.nestedCues.map(textOf).join('');
    // The player's own displayer makes tracks with data: addresses, which this page's security policy does not allow.
    const displayer = {
      append: (/** @type {{ payload: string, nestedCues: any[] }[]} */ cues) => texts.push(...cues.map(textOf)),
      remove: () => true,
      destroy: () => Promise.resolve(),
      isTextVisible: () => true,
      setTextVisibility() {},
      setTextLanguage() {},
      enableTextDisplayer() {},
      configure() {},
    };
    player.configure('textDisplayFactory', (/** @type {unknown} */ _player) => displayer);
    await player.attach(video);
    await player.load(address);
    /** @type {{ language: string, kind: string, label: string }[]} */
    const tracks = player.getTextTracks();
    const german = tracks.find(({ language }) => language === 'de');
    player.selectTextTrack(german);
    for (let tries = 0; tries < 1000 && texts.length === 0; tries += 1) {
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
    await player.destroy();
    return { languages: tracks.map(({ language }) => language).sort(), label: german?.label, text: texts.join('|') };
  }, `/media/${id}/manifest.mpd`);
  assert.deepEqual(found.languages, ['de', 'en']);
  assert.match(found.text, /Tom und Jerry singen/);
  assert.equal(found.label, 'Karaoke');
});

test('deleted captions leave the list and the player, and come back with Undo', async () => {
  const { page } = session;
  await pickAction(page, 'Captions');
  await page.getByRole('button', { name: 'Delete German (Karaoke)' }).click();
  await page.locator('[data-caption=de]').waitFor({ state: 'detached' });
  await page.getByRole('button', { name: 'Undo' }).click();
  await page.getByRole('button', { name: 'Delete German (Karaoke)' }).click();
  await page.locator('[data-caption=de]').waitFor({ state: 'detached' });
  assert.equal(await page.locator('[data-caption=en]').getByRole('button', { name: 'Delete' }).count(), 0, 'those of the file stay');
  await session.picture('edit');
  await session.audit('edit');
  await backToVideo();
  await untilShown([]);
  await pick('English');
  await untilShown(['Tom &amp; Jerry <i>sing</i>']);
});

test('a wrong word is corrected beside the video and on the Edit page', async () => {
  const { page } = session;
  const dialog = page.getByRole('dialog', { name: 'Correct the text: English' });
  const field = dialog.getByRole('textbox', { name: '0:00' });
  const save = dialog.getByRole('button', { name: 'Save' });
  await page.getByRole('tab', { name: 'Transcript' }).click();
  await page.getByRole('region', { name: 'Transcript' }).getByText('Tom & Jerry sing').waitFor();
  await page.getByRole('button', { name: 'More for the transcript' }).click();
  await page.getByRole('menuitem', { name: 'Correct the text' }).click();
  await field.waitFor();
  assert.ok(await field.evaluate((element) => element === document.activeElement), 'the editor opens at the current sentence');
  assert.equal(await field.inputValue(), 'Tom & Jerry sing');
  await session.picture('captions-correct');
  await session.audit('captions-correct');
  await field.fill('Tim & Jerry sing');
  await save.click();
  await page.getByText('Saved', { exact: true }).waitFor();
  await page.getByRole('region', { name: 'Transcript' }).getByText('Tim & Jerry sing').waitFor();
  await untilShown(['Tim &amp; Jerry <i>sing</i>']);

  await pickAction(page, 'Captions');
  await page.getByRole('button', { name: 'Correct the text: English' }).click();
  await dialog.getByRole('searchbox').fill('nobody');
  await dialog.getByText('No match').waitFor();
  await dialog.getByRole('searchbox').fill('jerry');
  await field.fill('Tim & Spike sing');
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'Continue editing' }).click();
  assert.equal(await field.inputValue(), 'Tim & Spike sing', 'a wrong key loses nothing');
  const others = new Blob(['WEBVTT\n\n00:00.000 --> 00:19.000\nSomething else\n']);
  const answer = await fetch(`${session.base}/api/v1/videos/${id}/captions/en`, { method: 'PUT', body: others });
  assert.equal(answer.status, 200);
  await save.click();
  await dialog.getByRole('alert').getByText('Somebody else changed these captions').waitFor();
  await save.click();
  await dialog.waitFor({ state: 'detached' });
  await backToVideo();
  await untilShown(['Tim &amp; Spike <i>sing</i>']);
});

test('no page asked another host for anything, and none failed', () => {
  assert.deepEqual(session.foreignRequests, []);
  assert.deepEqual(session.pageErrors, []);
});
