/** A lecture whose slides tesseract reads: finding them, jumping with them, and hiding them. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { eventually, Installation } from './support/installation.mjs';
import { until, untilLoaded } from './support/playback.mjs';
import { ADMIN, Session } from './support/session.mjs';

const FONT = '/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf';
const SLIDE_S = 6;
const SLIDES = [
  'Evaporation\nThe sun warms the ocean\nWater rises as vapour',
  'Condensation\nCold air makes tiny droplets\nThey gather in clouds',
  'Precipitation\nRain and snow fall down\nRivers carry them back',
];
const SEARCH = '/search?q=why+does+condensation+make+a+droplet';

let installation;
let session;
let id;

before(async () => {
  installation = await Installation.start('--slides', 'on');
  const clip = path.join(installation.dir, 'lecture.mp4');
  const texts = SLIDES.map(
    (text, i) => `drawtext=fontfile=${FONT}:text='${text}':fontsize=48:line_spacing=40:x=70:y=110:enable='eq(floor(t/${SLIDE_S}),${i})'`,
  );
  const source = `color=white:size=960x540:rate=5:duration=${SLIDES.length * SLIDE_S}`;
  execFileSync('ffmpeg', ['-v', 'error', '-f', 'lavfi', '-i', source, '-vf', texts.join(), '-preset', 'ultrafast', clip]);
  const description = '0:00 Evaporation\n0:06 Condensation\n0:12 Precipitation';
  ({ id } = await (await installation.upload({ title: 'The water cycle', description }, clip)).json());
  session = await Session.open(installation.url);
  await eventually('a slide is found', async () => (await session.send('GET', '/api/v1/search?match=best&q=droplets')).items.length > 0);
});

after(async () => {
  await session?.close();
  await installation?.close();
});

const strip = () => session.page.getByRole('region', { name: 'Slides' });
const slide = (number) => strip().getByRole('button', { name: `Slide ${number} at` });
const hit = () => session.page.getByRole('link', { name: /Slide: Condensation/ });

async function untilPicture(parent) {
  await parent.scrollIntoViewIfNeeded();
  await eventually('the picture loads', () => parent.locator('img').evaluate((image) => image.naturalWidth > 0));
}

test('a question finds a slide and a chapter, within a collection and dates', async () => {
  const { page } = session;
  await session.send('POST', '/api/v1/collections', JSON.stringify({ title: 'Music' }));
  await session.visit(SEARCH);
  await untilPicture(hit());
  await hit().locator('mark', { hasText: 'droplets' }).waitFor();
  assert.equal(await page.getByRole('link', { name: 'Chapter: Condensation' }).getAttribute('href'), `/v/${id}?t=6`);

  const nothing = page.getByRole('heading', { name: 'Nothing for' });
  await page.getByRole('combobox', { name: 'Collection' }).selectOption('Music');
  await nothing.waitFor();
  await page.getByRole('link', { name: 'Remove the filters' }).click();
  await hit().waitFor();
  await page.getByRole('combobox', { name: 'Time' }).selectOption('Choose dates');
  await page.getByLabel('To', { exact: true }).fill('2020-01-31');
  await nothing.waitFor();
  await page.getByLabel('To', { exact: true }).fill('2120-01-31');
  await untilPicture(hit());
  await session.picture('search-slides');
  await session.audit('a search with slides');
});

test('the strip shows the current slide, has its text, and jumps with the keyboard', async () => {
  const { page } = session;
  await hit().click();
  await slide(2).and(page.locator('[aria-current]')).waitFor();
  await untilLoaded(page);
  // The video must not reach another slide by itself.
  await page.evaluate(() => (window.triton.video.playbackRate = 0.1));
  assert.match(await strip().ariaSnapshot(), /warms the ocean.*tiny droplets.*Rain and snow/s);
  assert.equal(await strip().locator('[tabindex="0"]').count(), 1);
  await slide(2).press('ArrowLeft');
  await page.keyboard.press('Enter');
  await until(page, 'the first slide', ({ time_s }) => time_s < SLIDE_S / 2);
  await slide(1).and(page.locator('[aria-current]')).waitFor();
  await session.picture('watch-slides');
  await session.audit('a video with slides');
});

test('the owner hides the slides, and shows them again', async () => {
  const { page } = session;
  for (const isShown of [false, true]) {
    await session.visit(`/v/${id}/edit`);
    const saved = page.waitForResponse((answer) => answer.request().method() === 'PATCH');
    await page.getByRole('switch', { name: 'Show the slides' }).setChecked(isShown);
    await saved;
    if (isShown) await session.picture('edit-slides');
    await session.visit(`/v/${id}`);
    await page.getByRole('heading', { level: 1, name: 'The water cycle' }).waitFor();
    assert.equal(await strip().isVisible(), isShown);
  }
});

test('the Machines page says that slides are read', async () => {
  await session.visit('/machines');
  await session.page.getByText('The slides of new videos are read').waitFor();
  await session.picture('machines-slides');
});

test('a guest gets the slides of a private video', async () => {
  await session.send('PATCH', `/api/v1/videos/${id}`, JSON.stringify({ visibility: 'private' }));
  const { url } = await session.send('POST', `/api/v1/videos/${id}/links`, '{}');
  // Without accounts, the browser would be an administrator.
  await session.send('POST', '/api/v1/setup', JSON.stringify(ADMIN));
  await session.visit(new URL(url).pathname);
  await untilPicture(slide(3));
  await session.picture('guest-slides');
  assert.deepEqual([...session.pageErrors, ...session.foreignRequests], []);
});
