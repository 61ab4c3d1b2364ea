/** A private video in the frame of a learning platform, in a browser that blocks third-party cookies. */

import { FLAGS } from './support/chromium.mjs';
import { button, excuseRequests, fillSignIn, heading } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { prepared } from './support/installation.mjs';
import { LearningPlatform } from './support/learning-platform.mjs';
import { pauseAfter, playFrom, untilLoaded } from './support/playback.mjs';
import { ADMIN, WIDTHS } from './support/session.mjs';
import { expectFilledWhenTurned } from './support/touch-screen.mjs';

const INSTRUCTOR = { name: 'Ms Rossi', role: 'Instructor', course: 'Biology' };
const LEARNER = { name: 'Ada', role: 'Learner', course: 'Biology' };
const CAPTION = 'The cell divides.';
/** Playwright turns partitioned storage off. People's browsers have it. */
const BLOCKING = ['--test-third-party-cookie-phaseout', FLAGS.at(-1).replace(',ThirdPartyStoragePartitioning', '')];
/** A launch moves the frame between two processes and back. Playwright can get their events in the wrong order, and then loses the frame. */
const ONE_PROCESS = '--disable-site-isolation-trials';

const test = base.extend({
  /** A private video of the administrator, and a platform that is not connected yet. `launch` returns the frame of the tool. */
  campus: async ({ installation, openSession }, use) => {
    const video = await installation.withAccounts(ADMIN).startWithVideo({ title: 'Mitosis', visibility: 'private' });
    const session = await openSession({ as: ADMIN, flags: [...BLOCKING, ONE_PROCESS] });
    const { page } = session;
    await session.send('PUT', `/videos/${video}/captions/en`, `WEBVTT\n\n00:00.000 --> 00:20.000\n${CAPTION}\n`);
    await session.send('PATCH', `/videos/${video}`, { allow_comments: true, owner: ADMIN.name });
    const platform = await LearningPlatform.start(installation.url);

    async function launch(claims) {
      await page.goto(platform.pageOf(claims));
      return page.frames()[1];
    }
    await use({ video, session, page, platform, launch });
    platform.close();
    excuseRequests(session, platform.url);
  },
});

test('a video of an instructor reaches the learners of a course, and nobody else', async ({ campus }) => {
  await test.step('an administrator connects the platform, and accepts its refused deployment', () => connect(campus));
  await test.step('an instructor joins their account', () => joinAccounts(campus));
  const custom = await test.step('the instructor picks the video, in a frame that drops ordinary cookies', () => pickVideo(campus));
  const frame = await test.step('a learner is told that it counts, and has captions and comments', () => watch(campus, custom));
  await test.step('the video fills a turned phone', async () => {
    await expectFilledWhenTurned(campus.session, 'course', frame);
    await campus.page.setViewportSize(WIDTHS.desktop);
  });
  await test.step('the progress is reported, and after a reload the learner continues with the part that has not counted', () =>
    continueWatching(campus, frame));
  await test.step('the back button returns to the earlier launch', () => returnToLaunch(campus));
  await test.step('a learner finds it only after opening a link, and is told if it does not count', () => watchUngraded(campus));
  await test.step('the recorder opens in its own window', () => openRecorder(campus));
  await test.step('a learner of another course gets 404, until its instructor confirms the copy', () => confirmCopy(campus, custom));
  const address = await test.step('a launch works without any cookie', () => launchWithoutCookies(campus));
  await test.step('no other origin can frame the course', () => expectFramingBlocked(campus, address));
});

async function connect({ session, page, platform: { url }, launch }) {
  const fields = {
    Name: 'Campus',
    Issuer: url,
    'Client ID': 'tube',
    'Deployment IDs': '0',
    'Authentication URL': `${url}/auth`,
    'Access token URL': `${url}/token`,
    'Keyset URL of': `${url}/keys`,
  };
  await session.visit('/platforms');
  await button(page, 'Connect by hand').click();
  for (const [label, value] of Object.entries(fields)) await page.getByLabel(new RegExp(`^\\s*${label}`)).fill(value);
  await button(page, 'Connect').click();
  await expect(page.getByRole('region', { name: 'Campus' })).toBeVisible();

  const frame = await launch(INSTRUCTOR);
  await expect(frame.getByText('This part of the platform is not accepted yet')).toBeVisible();
  await session.screenshot('lti-refused');
  await session.visit('/platforms');
  await button(page, 'Create a registration link').click();
  await button(page, 'Accept this deployment').click();
  await expect(page.getByText('0, 1')).toBeVisible();
  await session.picture('lti-platforms');
}

async function joinAccounts({ page, launch }) {
  const frame = await launch(INSTRUCTOR);
  const [popup] = await Promise.all([page.waitForEvent('popup'), frame.getByRole('button', { name: 'Join the two' }).click()]);
  await button(popup, 'Sign in').click();
  await fillSignIn(popup, ADMIN);
  await expect(popup.getByText(`(${ADMIN.name})`)).toBeVisible();
  await expect(popup.getByText(INSTRUCTOR.name)).toBeVisible();
  await button(popup, 'Join accounts').click();
  await expect(frame.getByText('Open it again from your course')).toBeVisible();
  await popup.close();
}

/** Returns the custom values with which the platform launches the video. */
async function pickVideo({ video, session, platform, launch }) {
  const frame = await launch({ ...INSTRUCTOR, picks: true });
  await frame.getByRole('checkbox', { name: 'Mitosis' }).check();
  const cookies = await frame.evaluate(() => {
    document.cookie = 'ordinary=1; SameSite=None; Secure';
    document.cookie = 'partitioned=1; SameSite=None; Secure; Partitioned';
    return document.cookie;
  });
  expect(cookies).toBe('partitioned=1');
  await frame.getByLabel('Count for the gradebook').check();
  await session.picture('lti-picker');
  await button(frame, 'Insert').click();
  await expect(frame.getByText('Inserted')).toBeVisible();
  expect(platform.picked).toMatchObject([{ custom: { video } }]);
  return platform.picked[0].custom;
}

/** Returns the frame, with the video paused. */
async function watch({ session, launch }, custom) {
  const frame = await launch({ ...LEARNER, custom });
  await expect(frame.getByText('Watching this video counts')).toBeVisible();
  await expect(frame.locator('video')).toHaveCount(0);
  await session.picture('lti-counts');
  await button(frame, 'Start watching').click();
  await untilLoaded(frame);
  await pauseAfter(frame, 0.5);

  await frame.locator('media-controller').press('c');
  const shownCues = () => [...window.triton.video.textTracks].map(({ activeCues }) => activeCues?.[0]?.text);
  await expect.poll(() => frame.evaluate(shownCues)).toContain(CAPTION);
  await frame.getByRole('tab', { name: 'Transcript' }).click();
  await expect(frame.getByRole('link', { name: CAPTION })).toBeVisible();
  await frame.getByRole('textbox', { name: 'Ask a question' }).fill('Why two cells?');
  await button(frame, 'Send').click();
  await expect(frame.getByRole('listitem').getByText('Why two cells?')).toBeVisible();
  return frame;
}

async function continueWatching({ session, page }, frame) {
  const accepted = (end) => page.waitForResponse((answer) => new URL(answer.url()).pathname.endsWith(end) && answer.ok());
  await Promise.all([accepted('/grade'), accepted('/position'), pauseAfter(frame, 12), playFrom(frame, 8)]);
  await expect(frame.getByText(/^[1-9]\d % has counted/)).toBeVisible();
  await expect(frame.getByRole('switch')).toHaveCount(0);
  await session.picture('lti-watch');
  expect(frame.url()).toMatch(/\/lti\/c\/[^/]+\/v\/[^/?]+$/);
  await frame.evaluate(() => location.reload());
  await button(frame, 'Start watching').click();
  await untilLoaded(frame);
  await pauseAfter(frame, 0.5);
  expect(await frame.evaluate(() => window.triton.video.played.start(0))).toBeLessThan(8);
}

async function returnToLaunch({ page, launch }) {
  await expect(button(await launch({ ...INSTRUCTOR, locale: 'de_du' }), 'Videos hinzufügen')).toBeVisible();
  await page.goBack();
  await expect(page.frameLocator('iframe').getByText('Watching this video counts')).toBeVisible();
}

async function watchUngraded({ video, session, launch }) {
  const cleo = { ...LEARNER, name: 'Cleo' };
  const before = await launch(cleo);
  await expect(before.getByText('No videos').first()).toBeVisible();
  await expect(button(await launch({ ...cleo, custom: { video } }), 'Watch without a grade')).toBeVisible();
  const frame = await launch(cleo);
  await frame.getByRole('link', { name: 'Mitosis' }).first().click();
  await expect(button(frame, 'Watch without a grade')).toBeVisible();
  await expect(frame.locator('video')).toHaveCount(0);
  await session.picture('lti-does-not-count');
}

async function openRecorder({ page, launch }) {
  const frame = await launch({ ...INSTRUCTOR, picks: true });
  const [popup] = await Promise.all([page.waitForEvent('popup'), frame.getByRole('link', { name: 'Record a video' }).click()]);
  await expect(heading(popup, 'Record a video')).toBeVisible();
  await Promise.all([popup.waitForEvent('close'), button(popup, 'Back to the selection').dispatchEvent('click')]);
  await expect(heading(frame, 'Choose videos')).toBeVisible();
}

async function confirmCopy({ video, session, page, launch }, custom) {
  const copy = { course: 'Biology again', custom };
  // The page of the last learner would still get answers about this video.
  await page.goto('about:blank');
  const answered = page.waitForResponse((answer) => new URL(answer.url()).pathname === `/api/v1/videos/${video}`);
  const refused = await launch({ ...LEARNER, name: 'Ben', ...copy });
  await expect(refused.getByText('Your instructor may still have to confirm it')).toBeVisible();
  expect((await answered).status()).toBe(404);

  const frame = await launch({ ...INSTRUCTOR, ...copy });
  await expect(frame.getByText('1 video waits for your confirmation')).toBeVisible();
  await session.picture('lti-unconfirmed');
  await button(frame, 'Confirm for this course').click();
  await frame.getByRole('link', { name: copy.course }).first().click();
  await expect(button(frame, 'Add')).toBeVisible();
  await expect(heading(frame, 'Mitosis')).toBeVisible();
  await session.picture('lti-course');
  await button(frame, 'Add').click();
  await frame.getByRole('menuitem', { name: 'Upload videos' }).click();
  await frame.getByLabel('Video files').setInputFiles(prepared('short.mp4'));
  await expect(frame.locator('[data-stage=received]')).toBeVisible();
}

/** Returns the address of the course. */
async function launchWithoutCookies({ session, page, platform, launch }) {
  platform.beforeLaunch = () => session.context.clearCookies();
  const confirmed = page.waitForRequest((request) => request.postData()?.includes('browser_secret='));
  const frame = await launch(LEARNER);
  await expect(heading(frame, 'Mitosis')).toBeVisible();
  await confirmed;
  return frame.url();
}

async function expectFramingBlocked({ session, page }, address) {
  const stranger = await LearningPlatform.start(session.base);
  try {
    const blocked = page.waitForEvent('requestfailed', (request) => request.failure().errorText === 'net::ERR_BLOCKED_BY_RESPONSE');
    await page.goto(stranger.frameOf(address));
    expect((await blocked).url()).toBe(address);
  } finally {
    stranger.close();
  }
  excuseRequests(session, stranger.url);
}
