/** Automatic captions, from the upload to the correction. */

import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { autoplayStart_s } from './support/autoplay.mjs';
import { button } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { ENCODING_MS } from './support/installation.mjs';
import { expectPlayer, openSetting, playFrom, untilLoaded } from './support/playback.mjs';

/** scripts/install.sh downloads it. */
const MODEL = path.join(import.meta.dirname, '../../../../.run/whisper-tiny');
/** For the conversion of the model and the transcriptions, on a busy machine. */
const SPEECH_MS = 600_000;
const FIRST = 'Good morning and welcome to the garden.';
const SECOND = 'The elephant drinks water from the river.';
const SECOND_AT_S = 8;
const DOWNLOADS = [
  { format: 'text', extension: 'txt', start: /^Good morning/i },
  { format: 'SubRip', extension: 'srt', start: /^1\r?\n00:00:0\d,\d{3} --> / },
  { format: 'WebVTT', extension: 'vtt', start: /^WEBVTT/ },
];

// The conversion of the model and the transcription are the costly part, so all steps share one talk.
test('a talk gets captions by itself, which people search, read and correct', async ({ installation, openSession }) => {
  test.setTimeout(SPEECH_MS);
  await installation.startWeb('--speech-model', MODEL, '--sandbox', 'required');
  const session = await openSession();
  const { page } = session;
  const dialog = page.getByRole('dialog');
  await session.visit('/upload');
  await page.getByLabel('Video files').setInputFiles(recordTalk(installation));
  const row = page.locator('li[data-state=ready]');
  await expect(row.getByText('Captions follow automatically')).toBeVisible({ timeout: ENCODING_MS });
  const id = await row.getAttribute('data-video');
  const getVideo = () => session.send('GET', `/videos/${id}`);
  const getCaptions = async () => (await fetch(session.base + (await getVideo()).captions[0].url)).text();

  await test.step('search finds a spoken word, and a click plays from there', async () => {
    await expectTranscribed(session, id);
    expect(await getCaptions()).toMatch(/elephant/i);
    await expect.poll(async () => (await session.send('GET', '/search?match=best&q=elephant')).items).toHaveLength(1);
    await page.getByRole('combobox', { name: 'Search' }).fill('elephant');
    await page.keyboard.press('Enter');
    await page
      .getByRole('main')
      .getByRole('link', { name: /elephant/i })
      .click();
    expect(Math.abs((await autoplayStart_s(page)) - SECOND_AT_S)).toBeLessThanOrEqual(1.5);
  });

  await test.step('the captions are marked as automatic, and can be downloaded in three formats', async () => {
    await expect(page.getByText('Created automatically')).toBeVisible();
    await openSetting(page, 'Captions');
    await page.getByRole('menuitemradio', { name: 'English (automatic)' }).click();
    await expect.poll(() => cuesOnScreen(page)).toContain('elephant');
    for (const { format, extension, start } of DOWNLOADS) {
      const [download] = await Promise.all([page.waitForEvent('download'), pickForTranscript(page, `Download as ${format}`)]);
      expect(download.suggestedFilename()).toBe(`At the zoo.en.${extension}`);
      expect(await readFile(await download.path(), 'utf8')).toMatch(start);
    }
  });

  await test.step('growing captions show, and the editor warns before it stops them', async () => {
    // A real transcription of this clip has only one piece, so the test holds back its second sentence.
    const done = await getVideo();
    const captions = [{ ...done.captions[0], url: '/beginning.vtt' }];
    const growing = { ...done, captions, transcription: { ...done.transcription, state: 'running', progress: 0.5 } };
    const body = `WEBVTT\n\n00:00.000 --> 00:03.000\n${FIRST}\n`;
    await page.route('**/beginning.vtt', (route) => route.fulfill({ contentType: 'text/vtt', body }));
    await page.route(`**/api/v1/videos/${id}`, (route) => route.fulfill({ json: growing }));
    await session.visit(`/v/${id}`);
    await untilLoaded(page);
    await expect(page.getByText('Creating captions: 50')).toBeVisible();
    await page.getByRole('tab', { name: 'Transcript' }).click();
    await expect.poll(() => cuesOnScreen(page)).toContain('garden');
    await session.picture('transcription-watch');
    await session.audit('growing captions');
    await pickForTranscript(page, 'Correct the text');
    await expect(dialog.getByText('not complete yet')).toBeVisible();
    await expect(button(dialog, 'Save and stop')).toBeVisible();
    await session.picture('transcription-correct');
  });

  await test.step('the rest of the captions arrives while the video plays', async () => {
    const track = await page.locator('track[srclang=en]').elementHandle();
    await page.evaluate(() => (window.triton.video.loop = true));
    await playFrom(page, 0);
    await page.unrouteAll();
    await expect(button(dialog, 'Save')).toBeVisible();
    await button(dialog, 'Cancel').click();
    await expect(page.getByRole('region', { name: 'Transcript' })).toContainText('elephant');
    await expect.poll(() => cuesOnScreen(page)).toContain('elephant');
    await expect(page.getByText('Creating captions')).toHaveCount(0);
    expect(await track.evaluate((element) => element.isConnected), 'a new track would leave a gap').toBe(true);
    await expectPlayer(page, 'still playing', ({ paused }) => !paused);
  });

  await test.step('the owner starts again in a chosen language, and a title typed meanwhile is saved', async () => {
    await session.visit(`/v/${id}/edit`);
    await page.getByLabel('Title').fill('Elephants');
    await page.getByLabel('Spoken language').selectOption('English');
    // The page sends a clone of its request. Chromium reveals such a body only to a route.
    await page.route('**/transcription', (route) => route.continue());
    const [response] = await Promise.all([page.waitForResponse('**/transcription'), button(page, 'Create again').click()]);
    expect(response.request().postDataJSON()).toEqual({ language: 'en', background: false });
    await expectTranscribed(session, id);
    await expect(page.getByText('The captions are complete')).toBeVisible();
    await session.audit('edit with automatic captions');
    await button(page, 'Save').click();
    await expect(page.getByRole('heading', { level: 1, name: 'Elephants' })).toBeVisible();
  });

  await test.step('two people correct different sentences, and both corrections stay', async () => {
    await session.visit(`/v/${id}/edit`);
    await button(page, 'Correct the text: English (automatic)').click();
    await dialog.locator('textarea').last().fill('The giraffe drinks.');
    // The other person saves at the last moment, so only `If-Match` can protect their work.
    const theirs = (await getCaptions()).replace(/morning/i, 'evening');
    const interfere = async (route) => {
      await session.send('PUT', `/videos/${id}/captions/en`, Buffer.from(theirs));
      await route.continue();
    };
    await page.route('**/captions/en?*', interfere, { times: 1 });
    await button(dialog, 'Save').click();
    await expect(dialog.getByRole('alert')).toContainText('Somebody else changed these captions');
    await expect(dialog.locator('textarea').first()).toHaveValue(/evening/);
    await session.picture('transcription-conflict');
    await button(dialog, 'Save').click();
    await expect(button(page, 'Correct the text: English')).toBeVisible();
    expect(await (await fetch(`${session.base}/media/${id}/captions/en.txt`)).text()).toMatch(/evening.*giraffe/s);
  });

  await test.step('the Machines page shows the speech model', async () => {
    await session.visit('/machines');
    await expect(page.locator('[data-speech=ready]').getByText(/Speech model: .*tiny/)).toBeVisible();
    await session.picture('transcription-machines');
  });
});

test('My videos creates captions for a selection, and the Edit page stops that', async ({ installation, openSession }) => {
  // Without its model, a transcription stays in the queue, so it cannot end before the click.
  const id = await installation.startWithVideo({ title: 'Elephants' }, '--speech-model', path.join(installation.dir, 'no-model'));
  const session = await openSession();
  const { page } = session;
  const transcription = async () => (await session.send('GET', `/videos/${id}`)).transcription;
  await session.ready(await session.upload({ title: 'Silent film' }));
  await session.visit('/studio');
  for (const title of ['Elephants', 'Silent film']) await page.getByRole('checkbox', { name: `Select ${title}` }).click();
  await button(page, 'Create captions').click();
  await expect(page.getByText('1 video gets captions. Skipped 1 video')).toBeVisible();
  expect(await transcription()).toMatchObject({ state: 'queued' });

  await session.visit(`/v/${id}/edit#captions`);
  await button(page, 'Stop').click();
  await expect(page.getByLabel('Spoken language')).toBeVisible();
  await expect(page.getByRole('option', { name: /^[a-z]{2,3}$/ }), 'languages without a name').toHaveCount(0);
  expect(await transcription()).toBeNull();
});

test('the Machines page offers Parakeet beside Whisper, and credits it when it runs', async ({ installation, openSession }) => {
  await installation.startWeb();
  const session = await openSession();
  const { page } = session;
  const offer = page.getByText('--speech-model parakeet');
  const credit = page.getByText('Parakeet TDT 0.6B v3 by NVIDIA, licensed under CC BY 4.0, converted to 6 or 8 bits');
  const health = await session.send('GET', '/admin/health');
  for (const model of ['base', 'parakeet']) {
    // The real models would have to be downloaded.
    const speech = [{ state: 'ready', model, progress: 1, detail: null }];
    await page.route('**/admin/health', (route) => route.fulfill({ json: { ...health, speech } }));
    await session.visit('/machines');
    await (model === 'base' ? offer : credit).scrollIntoViewIfNeeded();
    await expect(model === 'base' ? credit : offer).toHaveCount(0);
    await session.picture(`machines-${model}`);
  }
  await expect(credit.getByRole('link', { name: 'CC BY 4.0' })).toHaveAttribute('href', 'https://creativecommons.org/licenses/by/4.0/');
});

function recordTalk(installation) {
  const file = path.join(installation.dir, 'At the zoo.mp4');
  const inputs = [`flite=text='${FIRST}':voice=slt`, `flite=text='${SECOND}':voice=slt`, 'testsrc2=size=160x90:rate=10'];
  const sound = `[0]apad=whole_dur=${SECOND_AT_S}[first];[first][1]concat=v=0:a=1,apad[sound]`;
  const output = ['-filter_complex', sound, '-map', '2', '-map', '[sound]', '-t', '14', file];
  execFileSync('ffmpeg', ['-v', 'error', ...inputs.flatMap((input) => ['-f', 'lavfi', '-i', input]), ...output]);
  return file;
}

/** Waits for the model and then for the transcription. A failure of either ends the wait at once. */
async function expectTranscribed(session, id) {
  const model = async () => (await session.send('GET', '/admin/health')).speech[0];
  await expect.poll(async () => (await model()).state, { timeout: SPEECH_MS }).not.toMatch(/^(idle|downloading)$/);
  expect(await model()).toMatchObject({ state: 'ready' });
  const transcription = async () => (await session.send('GET', `/videos/${id}`)).transcription;
  await expect.poll(async () => (await transcription()).state, { timeout: SPEECH_MS }).not.toMatch(/^(queued|running)$/);
  expect(await transcription()).toMatchObject({ state: 'done' });
}

async function pickForTranscript(page, name) {
  await button(page, 'More for the transcript').click();
  await page.getByRole('menuitem', { name }).click();
}

/** The whole text of the track that the player shows. */
function cuesOnScreen(page) {
  return page.evaluate(() => {
    const showing = [...window.triton.video.textTracks].find(({ mode }) => mode === 'showing');
    return [...(showing?.cues ?? [])].map(({ text }) => text).join(' ');
  });
}
