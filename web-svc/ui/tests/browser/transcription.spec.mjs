/** Automatic captions, from the upload to the correction. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Installation } from './support/installation.mjs';
import { openSetting, playFrom, playing, untilLoaded } from './support/playback.mjs';
import { Session } from './support/session.mjs';

/** For the conversion of the model and the transcription, on a busy machine. */
const SPEECH_MS = 600_000;
const FIRST = 'Good morning and welcome to the garden.';
const SECOND = 'The elephant drinks water from the river.';
const SECOND_AT_S = 8;

let installation;
/** @type {Session} */
let session;
let id = '';

before(async () => {
  installation = await Installation.create();
  await installation.startWeb('--speech-model', process.env.TEST_SPEECH_MODEL, '--sandbox', 'required');
  session = await Session.open(installation.url);
});

afterEach(() => assert.deepEqual([...session.pageErrors, ...session.foreignRequests], []));

after(async () => {
  await session?.close();
  await installation.close();
});

const getVideo = () => session.send('GET', `/api/v1/videos/${id}`);
const button = (name, within = session.page) => within.getByRole('button', { name, exact: true });
const transcript = () => session.page.getByRole('region', { name: 'Transcript' });

function recordTalk(file) {
  const inputs = [`flite=text='${FIRST}':voice=slt`, `flite=text='${SECOND}':voice=slt`, 'testsrc2=size=160x90:rate=10'];
  const sound = `[0]apad=whole_dur=${SECOND_AT_S}[first];[first][1]concat=v=0:a=1,apad[sound]`;
  const output = ['-filter_complex', sound, '-map', '2', '-map', '[sound]', '-t', '14', file];
  execFileSync('ffmpeg', ['-v', 'error', ...inputs.flatMap((input) => ['-f', 'lavfi', '-i', input]), ...output]);
}

async function pickForTranscript(name) {
  await button('More for the transcript').click();
  await session.page.getByRole('menuitem', { name }).click();
}

/** Waits until the player's track on the screen has a cue with this word. */
function untilCue(word) {
  return session.page.waitForFunction((word) => {
    const showing = [...window.triton.video.textTracks].find(({ mode }) => mode === 'showing');
    return [...(showing?.cues ?? [])].some(({ text }) => text.includes(word));
  }, word);
}

test('after one upload, search finds a spoken word, and a click plays from there', { timeout: SPEECH_MS }, async () => {
  const { page } = session;
  const file = path.join(installation.dir, 'At the zoo.mp4');
  recordTalk(file);
  await session.visit('/upload');
  await page.getByLabel('Video files').setInputFiles(file);
  const row = page.locator('li[data-state=ready]');
  await row.getByText('Captions follow automatically').waitFor({ timeout: SPEECH_MS });
  id = await row.getAttribute('data-video');

  while ((await session.send('GET', '/api/v1/search?match=best&q=elephant')).items.length === 0) {
    const { transcription, captions } = await getVideo();
    const { speech } = await session.send('GET', '/api/v1/admin/health');
    assert.ok(['queued', 'running', 'done'].includes(transcription.state), JSON.stringify(transcription));
    assert.ok(['idle', 'downloading', 'ready'].includes(speech[0].state), JSON.stringify(speech));
    if (transcription.state === 'done') assert.match(await (await fetch(session.base + captions[0].url)).text(), /elephant/i);
    await sleep(500);
  }
  await page.getByRole('combobox', { name: 'Search' }).fill('elephant');
  await page.keyboard.press('Enter');
  await page
    .getByRole('main')
    .getByRole('link', { name: /elephant/i })
    .click();
  const began = await page.waitForFunction(() => window.triton?.video.played.length > 0 && { at_s: window.triton.video.played.start(0) });
  const { at_s } = await began.jsonValue();
  assert.ok(Math.abs(at_s - SECOND_AT_S) <= 1.5, `it began at ${at_s} s`);
});

test('the captions are marked as automatic, and can be downloaded in three formats', async () => {
  const { page } = session;
  await page.getByText('Created automatically').waitFor();
  await openSetting(page, 'Captions');
  await page.getByRole('menuitemradio', { name: 'English (automatic)' }).click();
  await untilCue('elephant');
  for (const [name, extension, start] of [
    ['text', 'txt', /^Good morning/i],
    ['SubRip', 'srt', /^1\r?\n00:00:0\d,\d{3} --> /],
    ['WebVTT', 'vtt', /^WEBVTT/],
  ]) {
    const [download] = await Promise.all([page.waitForEvent('download'), pickForTranscript(`Download as ${name}`)]);
    assert.equal(download.suggestedFilename(), `At the zoo.en.${extension}`);
    assert.match(await readFile(await download.path(), 'utf8'), start);
  }
});

test('captions grow while the video plays, and the editor warns before it stops them', async () => {
  const { page } = session;
  // A real transcription of this clip has only one piece, so the test holds back its second sentence.
  const done = await getVideo();
  const captions = [{ ...done.captions[0], url: '/beginning.vtt' }];
  const growing = { ...done, captions, transcription: { ...done.transcription, state: 'running', progress: 0.5 } };
  await page.route('**/beginning.vtt', (route) =>
    route.fulfill({ contentType: 'text/vtt', body: `WEBVTT\n\n00:00.000 --> 00:03.000\n${FIRST}\n` }),
  );
  await page.route(`**/api/v1/videos/${id}`, (route) => route.fulfill({ json: growing }));
  await session.visit(`/v/${id}`);
  await untilLoaded(page);
  await page.getByText('Creating captions: 50').waitFor();
  await page.getByRole('tab', { name: 'Transcript' }).click();
  await untilCue('garden');
  await session.picture('transcription-watch');
  await session.audit('growing captions');
  await pickForTranscript('Correct the text');
  await page.getByRole('dialog').getByText('not complete yet').waitFor();
  await button('Save and stop').waitFor();
  await session.picture('transcription-correct');

  const track = await page.locator('track[srclang=en]').elementHandle();
  await page.evaluate(() => (window.triton.video.loop = true));
  await playFrom(page, 0);
  await page.unrouteAll();
  await button('Save', page.getByRole('dialog')).waitFor();
  await button('Cancel').click();
  await transcript().getByText('elephant').waitFor();
  await untilCue('elephant');
  await page.getByText('Creating captions').waitFor({ state: 'detached' });
  assert.ok(await track.evaluate((element) => element.isConnected), 'a new track would leave a gap');
  assert.equal((await playing(page)).paused, false);
});

test('the owner starts again in a chosen language, and a title typed meanwhile is saved', { timeout: SPEECH_MS }, async () => {
  const { page } = session;
  await session.visit(`/v/${id}/edit`);
  await page.getByLabel('Title').fill('Elephants');
  await page.getByLabel('Spoken language').selectOption('English');
  const [response] = await Promise.all([page.waitForResponse('**/transcription'), button('Create again').click()]);
  assert.deepEqual(response.request().postDataJSON(), { language: 'en', background: false });
  while (['queued', 'running'].includes((await getVideo()).transcription.state)) await sleep(500);
  await page.getByText('The captions are complete').waitFor();
  await session.audit('edit with automatic captions');
  await button('Save').click();
  await page.getByRole('heading', { level: 1, name: 'Elephants' }).waitFor();
});

test('two people correct different sentences, and both corrections stay', async () => {
  const { page } = session;
  await session.visit(`/v/${id}/edit`);
  await button('Correct the text: English (automatic)').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('textbox').last().fill('The giraffe drinks.');
  // The other person saves at the last moment, so only `If-Match` can protect their work.
  const file = await (await fetch(session.base + (await getVideo()).captions[0].url)).text();
  const interfere = async (route) => {
    await session.send('PUT', `/api/v1/videos/${id}/captions/en`, new Blob([file.replace(/morning/i, 'evening')]));
    await route.continue();
  };
  await page.route('**/captions/en?*', interfere, { times: 1 });
  await button('Save', dialog).click();
  await dialog.getByRole('alert').getByText('Somebody else changed these captions').waitFor();
  assert.match(await dialog.getByRole('textbox').first().inputValue(), /evening/);
  await session.picture('transcription-conflict');
  await button('Save', dialog).click();
  await button('Correct the text: English').waitFor();
  assert.match(await (await fetch(`${session.base}/media/${id}/captions/en.txt`)).text(), /evening[^]*giraffe/);
});

test('the Machines page shows the speech model', async () => {
  await session.visit('/machines');
  await session.page
    .locator('[data-speech=ready]')
    .getByText(/Speech model: .*tiny/)
    .waitFor();
  await session.picture('transcription-machines');
});

test('My videos creates captions for a selection, and the Edit page stops that', async () => {
  // Without its model, a transcription stays in the queue, so it cannot end before the click.
  await session.close();
  await installation.switchOff('web', 'SIGTERM');
  await installation.startWeb('--speech-model', path.join(installation.dir, 'no-model'));
  session = await Session.open(installation.url);
  const { page } = session;
  await session.send('DELETE', `/api/v1/videos/${id}/captions/en`);
  await installation.uploads();
  await session.visit('/studio');
  for (const title of ['Elephants', 'Summer concert']) await page.getByRole('checkbox', { name: `Select ${title}` }).click();
  await button('Create captions').click();
  await page.getByText('1 video gets captions. Skipped 1 video').waitFor();

  await session.visit(`/v/${id}/edit#captions`);
  assert.equal((await getVideo()).transcription.state, 'queued');
  await Promise.all([page.waitForResponse('**/transcription'), button('Stop').click()]);
  assert.equal((await getVideo()).transcription, null);
  await page.getByLabel('Spoken language').waitFor();
});
