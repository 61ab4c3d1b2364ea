/** A private video in the frame of a learning platform, in a browser that blocks third-party cookies. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { FLAGS } from './support/chromium.mjs';
import { Installation, prepared } from './support/installation.mjs';
import { LearningPlatform } from './support/learning-platform.mjs';
import { until, untilLoaded } from './support/playback.mjs';
import { ADMIN, Session } from './support/session.mjs';

const INSTRUCTOR = { name: 'Ms Rossi', role: 'Instructor', course: 'Biology' };
const LEARNER = { name: 'Ada', role: 'Learner', course: 'Biology' };
/** Playwright turns partitioned storage off. People's browsers have it. */
const BLOCKING = ['--test-third-party-cookie-phaseout', FLAGS.at(-1).replace(',ThirdPartyStoragePartitioning', '')];
/** A launch moves the frame between two processes and back. Playwright can get their events in the wrong order, and then loses the frame. */
const ONE_PROCESS = '--disable-site-isolation-trials';

let installation, platform, session, page, video, custom;

before(async () => {
  installation = await Installation.startWithVideo({ title: 'Mitosis', visibility: 'private' });
  [video] = installation.videos;
  platform = await LearningPlatform.start(installation.url);
  session = await Session.open(installation.url, [], [...BLOCKING, ONE_PROCESS]);
  ({ page } = session);
  await send('POST', '/setup', ADMIN);
  await send('PUT', `/videos/${video}/captions/en`, 'WEBVTT\n\n00:00.000 --> 00:20.000\nThe cell divides.\n');
  await send('PATCH', `/videos/${video}`, { allow_comments: true, owner: ADMIN.name });
});

after(async () => {
  platform?.close();
  await session?.close();
  await installation?.close();
});

async function send(method, address, data) {
  const answer = await session.context.request.fetch(`${installation.url}/api/v1${address}`, { method, data });
  assert.ok(answer.ok(), `${method} ${address}: ${await answer.text()}`);
}

/** Returns the frame. */
async function open(launch) {
  await page.goto(platform.pageOf(launch));
  return page.frames()[1];
}

const click = (within, name) => within.getByRole('button', { name, exact: true }).click();

test('an administrator connects the platform, and accepts its refused deployment', async () => {
  await session.visit('/platforms');
  await click(page, 'Connect by hand');
  const { url } = platform;
  const values = { Name: 'Campus', Issuer: url, 'Client ID': 'tube', 'Deployment IDs': '0' };
  const addresses = { 'Authentication URL': `${url}/auth`, 'Access token URL': `${url}/token`, 'Keyset URL of': `${url}/keys` };
  for (const [label, value] of Object.entries({ ...values, ...addresses })) await page.getByLabel(new RegExp(`^\\s*${label}`)).fill(value);
  await click(page, 'Connect');
  await page.getByRole('region', { name: 'Campus' }).waitFor();

  await (await open(INSTRUCTOR)).getByText('This part of the platform is not accepted yet').waitFor();
  await session.screenshot('lti-refused');
  await session.visit('/platforms');
  await click(page, 'Create a registration link');
  await click(page, 'Accept this deployment');
  await page.getByText('0, 1').waitFor();
  await session.picture('lti-platforms');
});

test('an instructor joins their account', async () => {
  const frame = await open(INSTRUCTOR);
  const [joining] = await Promise.all([page.waitForEvent('popup'), frame.getByRole('button', { name: 'Join the two' }).click()]);
  await click(joining, 'Sign in');
  await joining.getByLabel('User name').fill(ADMIN.name);
  await joining.getByLabel('Password', { exact: true }).fill(ADMIN.password);
  await click(joining, 'Sign in');
  await joining.getByText(`(${ADMIN.name})`).waitFor();
  await joining.getByText(INSTRUCTOR.name).waitFor();
  await click(joining, 'Join accounts');
  await frame.getByText('Open it again from your course').waitFor();
  await joining.close();
});

test('the instructor picks a private video, in a frame that drops ordinary cookies', async () => {
  const frame = await open({ ...INSTRUCTOR, picks: true });
  await frame.getByRole('checkbox', { name: 'Mitosis' }).check();
  const cookies = await frame.evaluate(() => {
    document.cookie = 'ordinary=1; SameSite=None; Secure';
    document.cookie = 'partitioned=1; SameSite=None; Secure; Partitioned';
    return document.cookie;
  });
  assert.equal(cookies, 'partitioned=1');
  await frame.getByLabel('Count for the gradebook').check();
  await session.picture('lti-picker');
  await click(frame, 'Insert');
  await frame.getByText('Inserted').waitFor();
  [{ custom }] = platform.picked;
  assert.equal(custom.video, video);
});

test('a learner is told that it counts, and has captions, comments and the place to continue', async () => {
  const frame = await open({ ...LEARNER, custom });
  await frame.getByText('Watching this video counts').waitFor();
  assert.equal(await frame.locator('video').count(), 0);
  await session.picture('lti-counts');
  await click(frame, 'Start watching');
  await untilLoaded(frame);
  await until(frame, 'playback', (now) => now.time_s > 0.5);
  await frame.locator('media-controller').press('c');
  await frame.waitForFunction(() =>
    [...window.triton.video.textTracks].some(({ activeCues }) => activeCues?.[0]?.text === 'The cell divides.'),
  );
  await frame.evaluate(() => window.triton.video.pause());
  await frame.getByRole('tab', { name: 'Transcript' }).click();
  await frame.getByRole('link', { name: 'The cell divides.' }).waitFor();
  await frame.getByRole('textbox', { name: 'Ask a question' }).fill('Why two cells?');
  await click(frame, 'Send');
  await frame.getByRole('listitem').getByText('Why two cells?').waitFor();

  const accepted = (end) => page.waitForResponse((answer) => answer.url().endsWith(end) && answer.ok());
  // The page pauses by itself, so that a busy machine cannot let the video reach its end.
  const watchMiddle = () => {
    const { video } = window.triton;
    video.currentTime = 8;
    video.addEventListener('timeupdate', () => video.currentTime > 12 && video.pause());
    void video.play();
  };
  await Promise.all([accepted('/session/progress'), accepted('/position'), frame.evaluate(watchMiddle)]);
  await session.picture('lti-watch');
  assert.match(frame.url(), /\/lti\/c\/[^/]+\/v\/[^/?]+$/);
  await Promise.all([frame.waitForNavigation(), frame.evaluate(() => location.reload())]);
  await click(frame, 'Start watching');
  await frame.getByText(/^Continu/).waitFor();
});

test('a learner of another course gets 404, until its instructor confirms the copy', async () => {
  const copy = { course: 'Biology again', custom };
  // The page of the last learner would still get answers about this video.
  await page.goto('about:blank');
  const answered = page.waitForResponse((answer) => new URL(answer.url()).pathname === `/api/v1/videos/${video}`);
  await (await open({ ...LEARNER, name: 'Ben', ...copy })).getByText('Your instructor may still have to confirm it').waitFor();
  assert.equal((await answered).status(), 404);

  const frame = await open({ ...INSTRUCTOR, ...copy });
  await frame.getByText('1 video waits for your confirmation').waitFor();
  await session.picture('lti-unconfirmed');
  await click(frame, 'Confirm for this course');
  await frame.getByRole('link', { name: copy.course }).first().click();
  await frame.getByRole('heading', { name: 'Mitosis' }).waitFor();
  await session.picture('lti-course');
  await frame.getByRole('link', { name: 'Add videos' }).click();
  await frame.getByLabel('Video files').setInputFiles(prepared('short.mp4'));
  await frame.locator('[data-stage=received]').waitFor();
});

test('a launch works without any cookie, and no other origin can frame the course', async () => {
  platform.beforeLaunch = () => session.context.clearCookies();
  const confirmed = page.waitForRequest((request) => request.postData()?.includes('browser_secret='));
  const frame = await open(LEARNER);
  await frame.getByRole('heading', { name: 'Mitosis' }).waitFor();
  await confirmed;

  const stranger = await LearningPlatform.start(installation.url);
  try {
    const blocked = page.waitForEvent('requestfailed', (request) => request.failure().errorText === 'net::ERR_BLOCKED_BY_RESPONSE');
    await page.goto(stranger.frameOf(frame.url()));
    await blocked;
  } finally {
    stranger.close();
  }
  assert.deepEqual(session.pageErrors, []);
});
