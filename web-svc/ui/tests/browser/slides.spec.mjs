/** A lecture whose slides tesseract reads: finding them, jumping with them, describing them, and hiding them. */

import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { preventAutoplay } from './support/autoplay.mjs';
import { button, holdUndo } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { ENCODING_MS } from './support/installation.mjs';
import { activate, press } from './support/keyboard-steps.mjs';
import { expectPlayer, untilLoaded } from './support/playback.mjs';

const FONT = '/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf';
const SLIDE_S = 6;
const SLIDES = [
  'Evaporation\nThe sun warms the ocean\nWater rises as vapour',
  'Condensation\nCold air makes tiny droplets\nThey gather in clouds',
  'Precipitation\nRain and snow fall down\nRivers carry them back',
];
const CHAPTERS = '0:00 Evaporation\n0:06 Condensation\n0:12 Precipitation';

// Reading the slides is the costly part, so all steps share one lecture.
test('the slides of a lecture are read, found and shown', async ({ installation, openSession }) => {
  await installation.startWeb('--slides', 'on');
  const session = await openSession();
  const { page } = session;
  await preventAutoplay(session);
  const id = await session.upload({ title: 'The water cycle', description: CHAPTERS }, makeLecture(installation));
  const found = async () => (await session.send('GET', '/search?match=best&q=droplets')).items;
  await expect.poll(found, { timeout: ENCODING_MS }).toHaveLength(1);

  const hit = page.getByRole('link', { name: /Slide: Condensation/ });
  const strip = page.getByRole('region', { name: 'Slides' });
  const slide = (number) => strip.getByRole('button', { name: `Slide ${number} at` });

  await test.step('a question finds a slide and a chapter, within a collection and dates', async () => {
    await session.send('POST', '/collections', { title: 'Music' });
    await session.visit('/search?q=why+does+condensation+make+a+droplet');
    await expectPicture(hit);
    await expect(hit.locator('mark', { hasText: 'droplets' })).toBeVisible();
    await expect(page.getByRole('link', { name: 'Chapter: Condensation' })).toHaveAttribute('href', `/v/${id}?t=6`);

    const nothing = page.getByRole('heading', { name: 'Nothing for' });
    await page.getByRole('combobox', { name: 'Collection' }).selectOption('Music');
    await expect(nothing).toBeVisible();
    await page.getByRole('link', { name: 'Remove the filters' }).click();
    await expect(hit).toBeVisible();
    await page.getByRole('combobox', { name: 'Time' }).selectOption('Choose dates');
    await page.getByLabel('To', { exact: true }).fill('2020-01-31');
    await expect(nothing).toBeVisible();
    await page.getByLabel('To', { exact: true }).fill('2120-01-31');
    await expectPicture(hit);
    await session.picture('search-slides');
    await session.audit('a search with slides');
  });

  await test.step('the strip shows the current slide, has its text, and jumps with the keyboard', async () => {
    await hit.click();
    await expect(slide(2)).toHaveAttribute('aria-current');
    await untilLoaded(page);
    await expect.poll(() => strip.ariaSnapshot()).toMatch(/warms the ocean.*tiny droplets.*Rain and snow/s);
    await expect(strip.locator('[tabindex="0"]')).toHaveCount(1);
    // A jump starts the video, which must not reach another slide by itself.
    await page.locator('video').evaluate((video) => video.addEventListener('play', () => video.pause()));
    await slide(2).press('ArrowLeft');
    await page.keyboard.press('Enter');
    await expectPlayer(page, 'the first slide', ({ time_s }) => time_s < SLIDE_S / 2);
    await expect(slide(1)).toHaveAttribute('aria-current');
    await session.picture('watch-slides');
    await session.audit('a video with slides');
  });

  await test.step('an audio description is written, drafted, and merged with that of somebody else', () => describe(session, id));
  await test.step('it is downloaded, deleted, brought back, and uploaded in another language', () => moveDescription(session, id));

  await test.step('the titles of the slides become chapters', () => proposeChapters(session, id));

  await test.step('the owner hides the slides, and shows them again', async () => {
    for (const isShown of [false, true]) {
      await session.visit(`/v/${id}/edit`);
      const saved = page.waitForResponse((answer) => answer.request().method() === 'PATCH');
      await page.getByRole('switch', { name: 'Show the slides' }).setChecked(isShown);
      await saved;
      if (isShown) await session.picture('edit-slides');
      await session.visit(`/v/${id}`);
      await expect(page.getByRole('heading', { level: 1, name: 'The water cycle' })).toBeVisible();
      await expect(strip).toBeVisible({ visible: isShown });
    }
  });

  await test.step('the Machines page says that slides are read', async () => {
    await session.visit('/machines');
    await expect(page.getByText('The slides of new videos are read')).toBeVisible();
    await session.picture('machines-slides');
  });

  await test.step('a guest gets the slides of a private video', async () => {
    await session.send('PATCH', `/videos/${id}`, { visibility: 'private' });
    const { url } = await session.send('POST', `/videos/${id}/links`, {});
    // Without accounts, the browser would be an administrator.
    await session.setUp();
    await session.context.clearCookies();
    await session.visit(new URL(url).pathname);
    await expectPicture(slide(3));
    await session.picture('guest-slides');
  });
});

async function describe(session, id) {
  const { page } = session;
  const dialog = page.getByRole('dialog', { name: 'Edit the audio description: English' });
  const texts = dialog.locator('textarea');
  await session.send('PUT', `/videos/${id}/captions/en`, vtt('00:07.000 --> 00:10.000\nCold air makes a tiny droplet.'));
  await session.visit(`/v/${id}/edit#captions`);
  await button(page, 'Write').click();
  await expect.poll(() => dialog.locator('video').evaluate((video) => video.readyState)).toBeGreaterThan(1);
  await dialog.locator('video').evaluate((video) => (video.currentTime = 2.5));
  await button(dialog, 'Add a text at 0:02').click();
  await page.keyboard.type('A <b>sun</b>.');
  await button(dialog, 'Draft from the slides').click();
  await expect(texts).toHaveCount(3);
  await expect(texts.nth(1)).toHaveValue('Condensation. They gather in clouds.');
  await dialog.getByRole('button', { name: 'Remove the text at' }).last().click();

  await dialog.getByLabel('Start').first().fill('9:00');
  await button(dialog, 'Save').click();
  await expect(dialog.getByRole('alert')).toContainText('Type a time within the video');
  await session.picture('describe');
  await session.audit('the editor of an audio description');
  await dialog.getByLabel('Start').first().fill('0:09');
  expect(await storedDescription(session, id), 'nothing is saved yet').toBeUndefined();

  await session.send('PUT', `/videos/${id}/descriptions/en`, vtt('00:01.000 --> 00:02.000\nA white slide.'));
  await button(dialog, 'Save').click();
  await expect(dialog.getByRole('alert')).toContainText('Somebody else changed this audio description');
  await button(dialog, 'Save').click();
  await expect(dialog).toBeHidden();
  const stored = await storedDescription(session, id);
  expect(stored).toMatch(/A white slide.*Condensation.*00:09\.000 -->.*A &lt;b&gt;sun/s);
  expect(stored).not.toContain('Precipitation');
}

async function moveDescription(session, id) {
  const { page } = session;
  const stored = await storedDescription(session, id);
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Download the audio description: English').click()]);
  const buffer = await readFile(await download.path());
  expect(buffer.toString()).toBe(stored);
  await session.picture('edit-descriptions');

  await button(page, 'Delete the audio description: English').click();
  const undo = await holdUndo(page);
  expect(await storedDescription(session, id)).toBeUndefined();
  await undo.click();
  await expect.poll(() => storedDescription(session, id)).toBe(stored);

  await button(page, 'Upload a file').click();
  await page.getByRole('dialog').getByLabel(/^File/).setInputFiles({ name: 'water.de.vtt', mimeType: 'text/vtt', buffer });
  await button(page, 'Add').click();
  await expect(button(page, 'Edit the audio description: German')).toBeVisible();
  expect((await session.send('GET', `/videos/${id}`)).captions).toMatchObject([{ language: 'en' }]);
}

async function proposeChapters(session, id) {
  const { page } = session;
  const dialog = page.getByRole('dialog');
  await session.send('PATCH', `/videos/${id}`, { description: 'About rain.\n0:00 Hello\n0:03 Bye' });
  await button(page, 'Correct the text: English').click();
  await activate(button(dialog, 'Propose chapters'));
  await expect(dialog.getByLabel('Chapters from the slides')).toHaveValue(/^0:00 Evaporation\n0:0\d Condensation\n0:1\d Precipitation$/);
  await press(page, 'Tab');
  await press(page, 'Control+End');
  await page.keyboard.type(' today');
  await session.picture('chapters');
  await session.audit('proposed chapters');
  await button(dialog, 'Save').click();
  await expect(page.getByRole('textbox', { name: /^Description/ })).toHaveValue(/^About rain.\n0:00 Evaporation.*today$/s);
  const { chapters } = await session.send('GET', `/videos/${id}`);
  expect(chapters.map(({ title }) => title)).toEqual(['Evaporation', 'Condensation', 'Precipitation today']);
}

async function storedDescription(session, id) {
  const [description] = (await session.send('GET', `/videos/${id}`)).descriptions ?? [];
  return description && (await fetch(session.base + description.url)).text();
}

function vtt(cue) {
  return Buffer.from(`WEBVTT\n\n${cue}\n`);
}

function makeLecture(installation) {
  const file = path.join(installation.dir, 'lecture.mp4');
  const texts = SLIDES.map(
    (text, i) => `drawtext=fontfile=${FONT}:text='${text}':fontsize=48:line_spacing=40:x=70:y=110:enable='eq(floor(t/${SLIDE_S}),${i})'`,
  );
  const source = `color=white:size=960x540:rate=5:duration=${SLIDES.length * SLIDE_S}`;
  execFileSync('ffmpeg', ['-v', 'error', '-f', 'lavfi', '-i', source, '-vf', texts.join(), '-preset', 'ultrafast', file]);
  return file;
}

async function expectPicture(parent) {
  await parent.scrollIntoViewIfNeeded();
  await expect.poll(() => parent.locator('img').evaluate((image) => image.naturalWidth)).toBeGreaterThan(0);
}
