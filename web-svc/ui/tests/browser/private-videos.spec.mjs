/** Only the chosen people see a private video, and a browser stops showing it when they sign out. */

import { button, fillSignIn, heading, pickFromAccountMenu, returnToTab } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { prepared } from './support/installation.mjs';
import { expectPlayer, playFrom, untilLoaded } from './support/playback.mjs';
import { ADA, ADMIN } from './support/session.mjs';

const test = base.extend({
  /** The administrator, who is signed in and owns a public video. */
  library: async ({ installation, openSession }, use) => {
    const video = await installation
      .withAccounts(ADMIN, { ...ADA, groups: ['Class 7b'] })
      .startWithVideo({ title: 'Mitosis', visibility: 'public' });
    const owner = await openSession({ as: ADMIN });
    await owner.send('PATCH', `/videos/${video}`, { owner: ADMIN.name });
    await use({ video, owner });
  },
});

const endSession = (session) => session.send('DELETE', '/session');
const signInLink = (within) => within.getByRole('link', { name: 'Sign in' });

async function openShareDialog(session, video) {
  await session.visit(`/v/${video}`);
  await button(session.page, 'Share').click();
  return session.page.getByRole('dialog', { name: /^Share/ });
}

/** Keeps the matching requests from the server until the returned function is called. */
async function holdRequests(page, method, pattern) {
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route(pattern, async (route) => {
    if (route.request().method() === method) await released;
    await route.continue();
  });
  return release;
}

async function expectPlayback(page) {
  await untilLoaded(page);
  await playFrom(page, 0);
  await expectPlayer(page, 'playback', (now) => now.time_s > 0.3 && now.framesDecoded > 3);
}

test('a private video plays for its owner, who has to sign in again after the session has ended', async ({ library: { video, owner } }) => {
  const { page } = owner;

  await test.step('the owner makes it private', async () => {
    const dialog = await openShareDialog(owner, video);
    await dialog.getByRole('group', { name: 'Who can watch' }).getByRole('button').click();
    await dialog.getByRole('radio', { name: /^Only people I choose/ }).check();
    await expect(button(dialog, 'Undo')).toBeVisible();
    await expect(dialog.getByText('Nobody else can open the link yet.')).toBeVisible();
    await owner.picture('share-private');
    await page.keyboard.press('Escape');
    await expectPlayback(page);
  });

  await test.step('the page asks her to sign in when a request is refused', async () => {
    // The session ends only now, so that no request in the background notices it before the click.
    const endFirst = (route) => endSession(owner).then(() => route.continue());
    await page.route('**/api/v1/history*', endFirst, { times: 1 });
    const reloaded = page.waitForEvent('load');
    await page.getByRole('navigation').getByRole('link', { name: 'History' }).click();
    await reloaded;
    await expect(heading(page, 'Sign in')).toBeVisible();
    await expect(page).toHaveURL(/next=.*history/);
  });

  await test.step('a visitor does not find the video, and can sign in on its page', async () => {
    await owner.visit('/');
    await expect(signInLink(page.getByRole('main'))).toBeVisible();
    await expect(page.locator('li[data-video]')).toHaveCount(0);
    await owner.visit(`/v/${video}?t=8`);
    await expect(heading(page, 'Sign in to watch this video')).toBeVisible();
    await owner.picture('watch-signed-out');
    await signInLink(page.getByRole('main')).click();
    await fillSignIn(page, ADMIN);
    await expect(page).toHaveURL(`${owner.base}/v/${video}?t=8`);
    await expectPlayback(page);
  });
});

test('a viewer sees a private video after it is shared with the class', async ({ library: { video, owner }, openSession }) => {
  await owner.send('PATCH', `/videos/${video}`, { visibility: 'private' });
  const ada = await openSession({ as: ADA });
  await ada.visit(`/v/${video}`);
  await expect(heading(ada.page, 'This video is not available')).toBeVisible();

  const { keyboard } = owner.page;
  const dialog = await openShareDialog(owner, video);
  const field = dialog.getByRole('combobox', { name: 'Add a person or group' });
  const suggestion = dialog.getByRole('option', { name: /^Class 7b/ });

  await test.step('Enter picks nobody from the list for an earlier text', async () => {
    await field.fill('class');
    await expect(suggestion).toBeVisible();
    const release = await holdRequests(owner.page, 'GET', '**/api/v1/users?*8a*');
    await keyboard.insertText(' 8a');
    await keyboard.press('Enter');
    release();
    await expect(dialog.getByText('Nobody found')).toBeVisible();
    await expect(button(dialog, 'Remove Class 7b')).toHaveCount(0);
  });

  await test.step('the owner picks the class with the keyboard', async () => {
    await field.fill('7b');
    await expect(suggestion).toBeVisible();
    await owner.audit('share-suggestions');
    await keyboard.press('Enter');
    await expect(button(dialog, 'Undo')).toBeVisible();
    await expect(button(dialog, 'Remove Class 7b')).toBeVisible();
    await expect(dialog.getByText('The link works only for Class 7b.')).toBeVisible();
    await owner.picture('share-class');
  });

  await test.step('the viewer can open the video, but not change it', async () => {
    await ada.page.reload();
    await expect(ada.page.getByRole('button', { name: /Download/ })).toBeVisible();
    await button(ada.page, 'More').click();
    await expect(ada.page.getByRole('menuitem', { name: /^Copy link/ })).toBeVisible();
    await expect(ada.page.getByRole('menuitem', { name: 'Delete' })).toHaveCount(0);
  });
});

test('after signing out, neither the back button nor another tab shows a private video', async ({ installation, openSession }) => {
  const [video] = await installation.withAccounts(ADMIN).startWithShortVideos([{ visibility: 'private' }]);
  // With this flag, browsers load a page anew for the back button.
  const session = await openSession({ as: ADMIN, ignoredFlags: ['--disable-back-forward-cache'] });
  const { page } = session;
  const expectLocked = () => expect(heading(page, 'Sign in to watch this video')).toBeVisible();

  async function openVideo() {
    // The page asks for the health some seconds after it has loaded. Chromium does not keep a page that is reading an answer.
    const health = page.waitForResponse('**/api/v1/admin/health');
    await session.visit(`/v/${video}`);
    await expect(page.getByRole('button', { name: /Download/ })).toBeVisible();
    await (await health).finished();
    await page.evaluate(() => {
      sessionStorage.clear();
      addEventListener('pageshow', ({ persisted }) => sessionStorage.setItem('kept', String(persisted)));
    });
  }

  async function goBackToKeptPage() {
    await page.goBack({ waitUntil: 'commit' });
    await page.waitForFunction(() => sessionStorage.getItem('kept') === 'true');
  }

  await test.step('the back button, after signing out on the page', async () => {
    await openVideo();
    await pickFromAccountMenu(page, 'Sign out');
    await expect(signInLink(page.getByRole('banner'))).toBeVisible();
    await goBackToKeptPage();
    await expectLocked();
  });

  await test.step('the back button, after signing out elsewhere', async () => {
    await session.signIn(ADMIN);
    await openVideo();
    await session.visit('/');
    await endSession(session);
    await goBackToKeptPage();
    await expectLocked();
  });

  await test.step('another tab', async () => {
    await session.signIn(ADMIN);
    await openVideo();
    await endSession(session);
    await returnToTab(page);
    await expectLocked();
  });
});

test('an upload waits for space, and stays in its tab while its person signs out and in', async ({ installation, openSession }) => {
  await installation.withAccounts(ADMIN).startWeb();
  const session = await openSession({ as: ADMIN });
  const { page } = session;
  const { user } = await session.send('GET', '/session');
  const upload = page.locator('li[data-stage]');
  const release = await holdRequests(page, 'PATCH', '**/api/v1/uploads/*');

  await test.step('the upload starts when there is space', async () => {
    await session.send('PATCH', `/users/${user.id}`, { quota_bytes: 1 });
    await session.visit('/upload');
    await page.getByLabel('Video files').setInputFiles(prepared('short.mp4'));
    await expect(page.getByText('This video does not fit into your space')).toBeVisible();
    await session.send('PATCH', `/users/${user.id}`, { quota_bytes: null });
    await page.getByRole('button', { name: 'Try again' }).click();
    await expect(page.locator('li[data-stage=sending][data-video]')).toBeVisible();
  });

  await test.step('the file does not have to be chosen again after signing in', async () => {
    await page.getByRole('link', { name: 'Home', exact: true }).first().click();
    await expect(upload).toHaveCount(0);
    await endSession(session);
    await returnToTab(page);
    await expect(heading(page, 'Sign in to open this page')).toBeVisible();
    await signInLink(page.getByRole('main')).click();
    await fillSignIn(page, ADMIN);
    await expect(upload).toBeVisible();
    release();
    await expect(upload).toHaveAttribute('data-stage', 'received');
  });
});

test('the old address of a restricted video leads to it after signing in', async ({ library: { video, owner } }) => {
  const { page } = owner;
  await owner.send('PATCH', `/videos/${video}`, { visibility: 'private' });
  await owner.send('POST', '/imported-videos', { rows: [{ old_id: '1041', video_id: video }] });
  await endSession(owner);

  await owner.visit('/old/1041?t=1');
  const signIn = signInLink(page.getByRole('main'));
  await expect(signIn).toBeVisible();
  await owner.picture('old-address');
  await signIn.click();
  await fillSignIn(page, ADMIN);
  await expect(heading(page, 'Mitosis')).toBeVisible();
  expect(page.url()).toContain(`/v/${video}?t=1`);
});
