/** A lecture whose slides tesseract reads: finding them, jumping with them, and hiding them. */

import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { preventAutoplay } from './support/autoplay.mjs';
import { expect, test } from './support/fixtures.mjs';
import { ENCODING_MS } from './support/installation.mjs';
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
