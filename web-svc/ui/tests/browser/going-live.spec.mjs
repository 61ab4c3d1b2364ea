/** A teacher goes live for a class, and answers its questions. */

import { countClicks } from './support/clicks.mjs';
import { button, excuseRequests, heading } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { LearningPlatform } from './support/learning-platform.mjs';
import { ALLOW_DEVICES, FAKE_DEVICES, shownId, shrinkDevices } from './support/recording-steps.mjs';
import { ADA, ADMIN, WIDTHS } from './support/session.mjs';

const QUESTION = 'We <b>cannot</b> hear you!';
/** Playwright can lose a frame that moves between two processes. */
const ONE_PROCESS = '--disable-site-isolation-trials';

const goLiveLink = (within) => within.getByRole('main').getByRole('link', { name: 'Go live', exact: true });
const captionsSwitch = (page) => page.getByRole('switch', { name: 'Live captions' });
const questionsOf = (page) => page.getByRole('region', { name: 'Questions' });

test('a teacher is live for a class in 2 clicks, and answers a question beside the preview', async ({ installation, openSession }) => {
  await installation.withAccounts(ADMIN, { ...ADA, groups: ['7b'] }).startWeb();
  const teacher = await openSession({ as: ADMIN, flags: [FAKE_DEVICES, ALLOW_DEVICES] });
  const pupil = await openSession({ as: ADA });
  await shrinkDevices(teacher.page, 10);
  await teacher.send('PATCH', '/site', { default_visibility: 'public' });
  const { id } = await teacher.send('POST', '/collections', { title: 'Biology', shared_with: { users: [], groups: ['7b'] } });

  for (const [device, viewport] of Object.entries(WIDTHS)) {
    await teacher.page.setViewportSize(viewport);
    const video = await test.step(`on a ${device}, the class alone can watch`, () => goLive(teacher, id));
    await test.step(`on a ${device}, a question arrives and gets its answer`, () => answer(teacher, pupil, video));
    if (device === 'phone') await test.step('the home page of the pupil begins with it', () => findAtHome(pupil, video));
    await test.step(`on a ${device}, live captions are switched`, () => switchCaptions(teacher, video, device === 'phone'));
    await teacher.picture('going-live');
    await endLiveVideo(teacher.page);
  }

  await test.step('a stream keeps its live captions, and Go live shows them', async () => {
    const { page } = teacher;
    const stream = await teacher.send('POST', '/streams', { title: 'Hall' });
    await teacher.visit(`/streams/${stream.id}`);
    await captionsSwitch(page).check();
    await page.getByRole('button', { name: /^Save/ }).click();
    await expect(page.getByText('Your changes are saved.')).toBeVisible();
    await teacher.picture('stream-captions');
    await page.getByRole('link', { name: 'Go live in the browser' }).click();
    await expect(heading(page, 'Go live')).toBeVisible();
    await expect(captionsSwitch(page)).toBeChecked();
  });

  await test.step('Streams preselects nobody, and offers the collection', async () => {
    const { page } = teacher;
    await teacher.visit('/streams');
    await page.getByRole('link', { name: 'Go live in the browser' }).click();
    await expect(page.getByRole('group', { name: 'Who can watch' })).toContainText('Only people I choose');
    await teacher.picture('going-live-choice');
    await page.getByLabel('Collection', { exact: true }).selectOption('Biology');
    await expect(page.getByText('Who can watch: You and 7b')).toBeVisible();
  });

  await test.step('a browser that delivers no data is noticed, in a new collection and not in the former class', async () => {
    const { page } = teacher;
    await page.getByLabel('Collection', { exact: true }).selectOption('New collection…');
    await page.getByLabel('Title of the new collection').fill('Choir');
    await button(page, 'Screen').click();
    await expect(button(page, 'Go live')).toBeEnabled();
    await recordNothing(page);
    expect((await teacher.send('GET', `/videos/${await shownId(page)}`)).home.title).toBe('Choir');
  });

  await test.step('a private question stays off a shared screen until the sender opens it', async () => {
    const questions = questionsOf(teacher.page);
    await teacher.send('POST', `/videos/${await shownId(teacher.page)}/comments`, { text: 'I am lost', private: true });
    await expect(button(questions, '1 private question')).toBeVisible();
    await expect(teacher.page.getByText('I am lost')).toHaveCount(0);
    await teacher.picture('going-live-private');
    await button(questions, '1 private question').click();
    await expect(questions.getByText('I am lost')).toBeVisible();
  });
});

test('an instructor goes live from a learning platform, in a window', async ({ installation, openSession }) => {
  await installation.withAccounts(ADMIN).startWeb();
  const session = await openSession({ as: ADMIN, flags: [FAKE_DEVICES, ALLOW_DEVICES, ONE_PROCESS] });
  const { page } = session;
  const platform = await LearningPlatform.start(installation.url);
  const { url } = platform;
  try {
    await shrinkDevices(session.context, 10);
    const addresses = { issuer: url, auth_url: `${url}/auth`, token_url: `${url}/token`, jwks_url: `${url}/keys` };
    await session.send('POST', '/lti/platforms', { name: 'Campus', client_id: 'tube', deployment_ids: ['1'], ...addresses });
    await session.context.clearCookies();
    await page.goto(platform.pageOf({ name: 'Ms Rossi', role: 'Instructor', course: 'Biology' }));
    const [popup] = await Promise.all([page.waitForEvent('popup'), goLiveLink(page.frames()[1]).click()]);
    await expect(popup.getByText(/Who can watch: .*learners/)).toBeVisible();
    await button(popup, 'Go live').click();
    await expect(questionsOf(popup).getByText('Questions of your viewers appear here')).toBeVisible();
    await expect(popup.getByText('0 viewers')).toBeVisible();
  } finally {
    platform.close();
  }
  excuseRequests(session, url);
});

/** Returns the id of the video. */
async function goLive(teacher, collection) {
  const { page } = teacher;
  await teacher.visit(`/c/${collection}`);
  const clicks = await countClicks(page);
  await goLiveLink(page).click();
  await expect(page.getByText('Who can watch: You and 7b')).toBeInViewport();
  await expect(page.getByRole('switch', { name: 'Let viewers ask questions' })).toBeChecked();
  await expect(button(page, 'Go live')).toBeInViewport();
  await button(page, 'Go live').click();
  const id = await shownId(page);
  expect(await clicks()).toBe(2);
  await expect(questionsOf(page).getByText('Questions of your viewers appear here')).toBeVisible();
  const audience = { visibility: 'private', own: [{ kind: 'you' }], home: [{ name: '7b' }] };
  await expect.poll(() => teacher.send('GET', `/videos/${id}`)).toMatchObject({ playable: true, allow_comments: true, audience });
  return id;
}

async function answer({ page }, pupil, video) {
  const questions = questionsOf(page);
  await pupil.send('POST', `/videos/${video}/comments`, { text: QUESTION });
  await expect(page.locator('.told', { hasText: `ada writes: ${QUESTION}` })).toBeAttached();
  await expect(questions.getByText(QUESTION)).toBeVisible();
  const [preview, panel] = await Promise.all([page.locator('.preview').boundingBox(), questions.boundingBox()]);
  expect(panel.x > preview.x + preview.width, 'the questions are beside the preview').toBe(page.viewportSize().width > WIDTHS.phone.width);
  await button(questions, 'Reply').click();
  await questions.getByLabel('Your reply to ada').fill('Better now?');
  await button(questions, 'Reply').click();
  await expect(questions.getByText('Answered')).toBeVisible();
  expect((await pupil.send('GET', `/videos/${video}/comments`)).items).toMatchObject([{ replies: [{ text: 'Better now?' }] }]);
  await expect(button(page, 'End live video')).toBeVisible();
}

/** The first live video turns them on. The device remembers that, so the second one begins with them. */
async function switchCaptions(teacher, video, areOn) {
  const { page } = teacher;
  const status = () => teacher.send('GET', `/videos/${video}/live`);
  expect(await status()).toMatchObject({ live_captions: !areOn });
  await expect(captionsSwitch(page)).toBeChecked({ checked: !areOn });
  await captionsSwitch(page).click();
  await expect.poll(status).toMatchObject({ live_captions: areOn });
  // The tests run without speech recognition.
  await expect(page.getByRole('alert').getByText('Viewers get no live captions')).toBeVisible({ visible: areOn });
}

async function findAtHome(pupil, video) {
  const { page } = pupil;
  const card = page.locator(`[data-video="${video}"]`);
  await page.setViewportSize(WIDTHS.phone);
  const [poster] = await Promise.all([page.waitForResponse(/poster\.jpg/), pupil.visit('/')]);
  expect(poster.status()).toBe(200);
  await expect(page.getByRole('heading', { level: 2 }).first()).toHaveText('Live now');
  await expect(card).toBeInViewport({ ratio: 1 });
  await expect(card.getByText('Restricted')).toBeAttached();
  await pupil.picture('home-live');
}

async function endLiveVideo(page) {
  await button(page, 'End live video').click();
  await button(page.getByRole('dialog'), 'End live video').click();
  await expect(page).toHaveURL(/\/v\//);
}

async function recordNothing(page) {
  await page.evaluate(() => void (MediaRecorder.prototype.start = () => undefined));
  await button(page, 'Go live').click();
  await expect(heading(page, 'Questions')).toBeVisible();
  await page.evaluate(() => {
    const now = performance.now.bind(performance);
    performance.now = () => now() + 7_000;
  });
  await expect(page.getByRole('alert').getByText('Your browser is recording nothing')).toBeVisible();
}
