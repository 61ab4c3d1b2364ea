/** An installation without accounts is protected; people sign in, are added, and see only what they may. */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, describe, test } from 'node:test';
import { Installation, prepared } from './support/installation.mjs';
import { until, untilLoaded } from './support/playback.mjs';
import { ADMIN, Session } from './support/session.mjs';

const TRANSCODE_MS = 300_000;
const PASSWORD = ADMIN.password;

describe('accounts', () => {
  let installation;
  /** @type {Session} */
  let session;
  let id = '';
  let firstPassword = '';

  before(async () => {
    installation = await Installation.start();
    session = await Session.open(installation.url);
  });

  after(async () => {
    await session?.close();
    await installation?.close();
  });

  /** @param {string} item */
  async function pickFromMenu(item) {
    const { page } = session;
    await page.getByRole('banner').getByRole('button', { name: /^(Account|Settings)/ }).click();
    await page.getByRole('menuitem', { name: item }).click();
  }

  function signInLink() {
    return session.page.getByRole('banner').getByRole('link', { name: 'Sign in' });
  }

  async function signOut() {
    await pickFromMenu('Sign out');
    await signInLink().waitFor();
  }

  /** @param {string} name @param {string} password */
  async function fillSignIn(name, password) {
    const { page } = session;
    await page.getByLabel('User name').fill(name);
    await page.getByLabel('Password', { exact: true }).fill(password);
    await page.getByRole('button', { name: 'Sign in' }).click();
  }

  /** @param {string} name */
  async function untilSignedIn(name) {
    await session.page.getByRole('button', { name: `Account: ${name}` }).waitFor();
  }

  test('an open installation is protected by its first account', async () => {
    const { page } = session;
    const { request } = session.context;
    const file = { name: 'old.mp4', mimeType: 'video/mp4', buffer: await readFile(prepared('short.mp4')) };
    const uploaded = await request.post(`${session.base}/api/v1/videos`, { multipart: { file } });
    const earlier = `${session.base}/api/v1/videos/${(await uploaded.json()).id}`;
    await session.visit('/');
    await pickFromMenu('Protect this site');
    await page.getByText('Visitors can watch 1 video without signing in.').waitFor();
    await page.getByRole('heading', { name: 'Protect this site' }).waitFor();
    await session.picture('setup');
    await session.audit('setup');
    await page.getByLabel('User name').fill('mira');
    await page.getByLabel('Password', { exact: true }).fill(PASSWORD);
    await page.getByRole('button', { name: 'Create account' }).click();
    await untilSignedIn('mira');
    assert.equal((await fetch(earlier)).status, 404);
    assert.ok((await request.delete(`${earlier}?now=true`)).ok());
    await page.getByRole('button', { name: 'Account: mira' }).click();
    await session.picture('account-menu');
    await page.keyboard.press('Escape');
  });

  test('a signed-out visitor cannot upload, and comes back to the upload page after signing in', async () => {
    const { page } = session;
    await signOut();
    assert.equal(await page.getByRole('link', { name: 'Upload' }).count(), 0);
    await session.picture('library-signed-out');
    await session.visit('/upload');
    await page.getByRole('heading', { name: 'Sign in to open this page' }).waitFor();
    await session.picture('upload-signed-out');
    await page.getByRole('main').getByRole('link', { name: 'Sign in' }).click();
    await fillSignIn('mira', 'wrong password');
    await page.getByRole('alert').getByText('Wrong user name or password').waitFor();
    await session.picture('login-wrong');
    await session.audit('login');
    await fillSignIn('mira', PASSWORD);
    await page.getByLabel('Video files').waitFor({ state: 'attached' });
    assert.equal(new URL(page.url()).pathname, '/upload');
  });

  test('an administrator adds a person, whose first password is shown once', async () => {
    const { page } = session;
    await page.getByRole('navigation').getByRole('link', { name: 'People' }).click();
    await page.locator(`[data-person=${ADMIN.name}]`).waitFor();
    await page.getByRole('button', { name: 'Add a person' }).click();
    const dialog = page.getByRole('dialog', { name: 'Add a person' });
    await dialog.getByRole('radio', { name: /^Create the account yourself/ }).check();
    await dialog.getByLabel('User name', { exact: true }).fill(ADMIN.name);
    await dialog.getByRole('button', { name: `Use “${ADMIN.name}2”` }).waitFor();
    await dialog.getByLabel('User name', { exact: true }).fill('tom');
    await dialog.getByRole('combobox', { name: 'Groups' }).fill('Class 7b');
    await page.keyboard.press('Enter');
    await dialog.getByRole('button', { name: 'Remove Class 7b' }).waitFor();
    // The group has to survive this.
    await page.keyboard.press('Backspace');
    await session.picture('people-add');
    await session.audit('people-add');
    await dialog.getByRole('button', { name: 'Create account' }).click();
    firstPassword = await dialog.getByRole('textbox', { name: 'First password' }).inputValue();
    assert.ok(firstPassword.length >= 8);
    await session.picture('people-added');
    await dialog.getByRole('button', { name: 'Done' }).click();
    await page.locator('[data-person=tom]').getByText('Class 7b', { exact: true }).waitFor();
    await session.picture('people');
    await session.audit('people');
  });

  test('a new role is saved at once, and can be undone', async () => {
    const { page } = session;
    const tom = page.locator('[data-person=tom]');
    await tom.getByRole('button', { name: 'Viewer: role of tom' }).click();
    await page.getByRole('menuitemradio', { name: /^Creator/ }).click();
    await tom.getByRole('button', { name: 'Creator: role of tom' }).waitFor();
    await page.getByRole('button', { name: 'Undo' }).click();
    await tom.getByRole('button', { name: 'Viewer: role of tom' }).waitFor();
  });

  test('a lower role ends guest links for good, so the page asks first', async () => {
    const { page } = session;
    const tom = page.locator('[data-person=tom]');
    await tom.getByRole('button', { name: 'Viewer: role of tom' }).click();
    await page.getByRole('menuitemradio', { name: /^Creator/ }).click();
    await tom.getByRole('button', { name: 'Creator: role of tom' }).click();
    await page.getByRole('menuitemradio', { name: /^Viewer/ }).click();
    const dialog = page.getByRole('dialog', { name: 'Give tom the role “Viewer”?' });
    await dialog.getByText('This permanently ends the guest links that tom created.').waitFor();
    await page.keyboard.press('Escape');
    const role = tom.getByRole('button', { name: 'Creator: role of tom' });
    assert.ok(await role.evaluate((button) => button === document.activeElement), 'the focus returns to the menu');
    await role.click();
    await page.getByRole('menuitemradio', { name: /^Viewer/ }).click();
    await dialog.getByRole('button', { name: 'Change role' }).click();
    await tom.getByRole('button', { name: 'Viewer: role of tom' }).waitFor();
    assert.equal(await page.getByRole('button', { name: 'Undo' }).count(), 0);
  });

  test('a person signs out another browser', async () => {
    const { page } = session;
    const agent = 'Mozilla/5.0 (Windows NT 10.0; Win64; x64; rv:146.0) Gecko/20100101 Firefox/146.0';
    const headers = { 'content-type': 'application/json', 'user-agent': agent };
    const answer = await fetch(`${session.base}/api/v1/session`, { method: 'POST', headers, body: JSON.stringify(ADMIN) });
    const cookie = answer.headers.get('set-cookie')?.split(';')[0] ?? '';
    const user = async () => (await (await fetch(`${session.base}/api/v1/session`, { headers: { cookie } })).json()).user;
    assert.equal((await user()).name, ADMIN.name);

    await pickFromMenu('Your account');
    await page.getByText('This browser').waitFor();
    await page.getByRole('button', { name: 'Sign out Firefox on Windows' }).click();
    await session.picture('account-sign-out');
    await page.getByRole('dialog').getByRole('button', { name: 'Sign out' }).click();
    await page.getByText('Firefox on Windows', { exact: true }).waitFor({ state: 'detached' });
    assert.equal(await user(), null);
  });

  test('a person finds everything about the own account on one page', async () => {
    const { page } = session;
    await pickFromMenu('Your account');
    await page.getByRole('heading', { name: 'API tokens' }).waitFor();
    await session.picture('account');
    await session.audit('account');
    await page.getByRole('button', { name: 'Create a token' }).click();
    const dialog = page.getByRole('dialog', { name: 'Create a token' });
    await dialog.getByLabel('Name').fill('Backup');
    await dialog.getByRole('button', { name: 'Create a token' }).click();
    assert.match(await dialog.getByRole('textbox', { name: 'Token' }).inputValue(), /^tt_/);

    const passwordForm = page.getByRole('heading', { name: 'Change password' });
    assert.equal(await passwordForm.count(), 1);
    await page.route(/\/api\/v1\/session$/, async (route) => {
      const state = await (await route.fetch()).json();
      await route.fulfill({ json: { ...state, user: { ...state.user, has_password: false } } });
    });
    await page.reload();
    await page.getByRole('heading', { name: 'API tokens' }).waitFor();
    assert.equal(await passwordForm.count(), 0, 'people with single sign-on have no password here');
    await page.unrouteAll();
  });

  test('an administrator sees who changed what, and can look at one person', async () => {
    const { page } = session;
    const all = page.getByRole('link', { name: 'Show everybody' });
    const unrelated = page.getByText('mira created an API token');
    await session.visit('/');
    await page.getByRole('navigation').getByRole('link', { name: 'Activity' }).click();
    await page.getByText('mira changed a role').first().waitFor();
    await unrelated.waitFor();
    await session.picture('activity');
    await session.audit('activity');
    await page.getByRole('main').getByRole('link', { name: 'tom' }).first().click();
    await unrelated.waitFor({ state: 'detached' });
    await page.getByText('mira changed a role').first().waitFor();
    await all.click();
    await unrelated.waitFor();
    await all.waitFor({ state: 'detached' });
  });

  test('a private video plays for its owner', { timeout: TRANSCODE_MS }, async () => {
    const { page } = session;
    await session.visit('/upload');
    const { request } = session.context;
    const { user } = await (await request.get(`${session.base}/api/v1/session`)).json();
    const limitTo = (/** @type {number | null} */ quota_bytes) => request.patch(`${session.base}/api/v1/users/${user.id}`, { data: { quota_bytes } });
    await limitTo(1);
    await page.getByLabel('Video files').setInputFiles(prepared('long.mp4'));
    await page.getByText('This video does not fit into your space').waitFor();
    await limitTo(null);
    await page.getByRole('button', { name: 'Try again' }).click();
    const row = page.locator('li[data-stage=received]');
    await row.waitFor({ timeout: 60_000 });
    id = (await row.getAttribute('data-video')) ?? '';
    const dialog = await openShareDialog();
    await dialog.getByRole('radio', { name: /^Only people I choose/ }).check();
    await dialog.getByText('Nobody else can open the link yet.').waitFor();
    await dialog.getByRole('button', { name: 'Undo' }).waitFor();
    await session.picture('share-private');
    await dialog.getByRole('button', { name: 'Close' }).click();
    await untilPlaying();
  });

  async function openShareDialog() {
    const { page } = session;
    await session.visit(`/v/${id}`);
    await page.getByRole('button', { name: 'Share', exact: true }).click();
    return page.getByRole('dialog', { name: /^Share/ });
  }

  async function untilPlaying() {
    const { page } = session;
    await page.waitForFunction(() => Boolean(/** @type {any} */ (window).triton), null, { timeout: TRANSCODE_MS });
    await untilLoaded(page);
    await page.evaluate(() => {
      const { video } = /** @type {any} */ (window).triton;
      video.muted = true;
      return video.play();
    });
    await until(page, 'playback', (now) => now.time_s > 0.3 && now.framesDecoded > 3);
  }

  test('a signed-out visitor does not find it, and can sign in right there', { timeout: TRANSCODE_MS }, async () => {
    const { page } = session;
    // The page reloads when it notices that nobody is signed in any more.
    const reloaded = page.waitForEvent('load');
    await session.context.request.delete(`${session.base}/api/v1/session`);
    await page.getByRole('navigation').getByRole('link', { name: 'History' }).click();
    await reloaded;
    await page.getByRole('heading', { name: 'Sign in to open this page' }).waitFor();
    await session.visit('/');
    await page.waitForFunction(() => document.querySelector('main h2') !== null);
    assert.equal(await page.locator(`li[data-video="${id}"]`).count(), 0);
    await session.visit(`/v/${id}?t=8`);
    await page.getByRole('heading', { name: 'Sign in to watch this video' }).waitFor();
    await session.picture('watch-signed-out');
    await page.getByRole('main').getByRole('link', { name: 'Sign in' }).click();
    await fillSignIn('mira', PASSWORD);
    await page.waitForURL(`${session.base}/v/${id}?t=8`);
    await untilPlaying();
  });

  /** Tells a page that somebody returns to its tab. @param {import('@playwright/test').Page} page */
  async function returnTo(page) {
    await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
  }

  test('after signing out, neither the back button nor another tab shows a private video', async () => {
    // With this flag, browsers load a page anew for the back button.
    const shared = await Session.open(installation.url, ['--disable-back-forward-cache']);
    const { context, page } = shared;
    const endSession = () => context.request.delete(`${shared.base}/api/v1/session`);
    async function goBack() {
      await page.goBack({ waitUntil: 'commit' });
      await page.waitForFunction(() => sessionStorage.getItem('kept') === 'true');
    }
    const ways = [
      async () => {
        await page.getByRole('button', { name: `Account: ${ADMIN.name}` }).click();
        await page.getByRole('menuitem', { name: 'Sign out' }).click();
        await page.getByRole('banner').getByRole('link', { name: 'Sign in' }).waitFor();
        await goBack();
      },
      async () => {
        await shared.visit('/');
        await endSession();
        await goBack();
      },
      async () => {
        await endSession();
        await returnTo(page);
      },
    ];
    try {
      for (const signOutElsewhere of ways) {
        await context.request.post(`${shared.base}/api/v1/session`, { data: ADMIN });
        await shared.visit(`/v/${id}`);
        await page.getByRole('link', { name: /Download/ }).waitFor();
        await page.evaluate(() => {
          sessionStorage.clear();
          addEventListener('pageshow', ({ persisted }) => sessionStorage.setItem('kept', String(persisted)));
        });
        await signOutElsewhere();
        await page.getByRole('heading', { name: 'Sign in to watch this video' }).waitFor();
      }
    } finally {
      await shared.close();
    }
  });

  test('an upload stays in its tab while its person signs out in another one, and signs in again', async () => {
    const { context, page } = session;
    const network = await context.newCDPSession(page);
    await network.send('Network.emulateNetworkConditions', { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput: 10_000 });
    await session.visit('/upload');
    await page.getByLabel('Video files').setInputFiles(prepared('long.mp4'));
    await page.locator('li[data-stage=sending][data-video]').waitFor();
    await page.getByRole('link', { name: 'Home', exact: true }).first().click();
    await context.request.delete(`${session.base}/api/v1/session`);
    await returnTo(page);
    await page.getByRole('heading', { name: 'Sign in to open this page' }).waitFor();
    await page.getByRole('main').getByRole('link', { name: 'Sign in' }).click();
    await fillSignIn('mira', PASSWORD);
    const upload = page.locator('li[data-stage]');
    await upload.waitFor();
    assert.notEqual(await upload.getAttribute('data-stage'), 'interrupted', 'the file does not have to be chosen again');
    await page.getByRole('button', { name: /^Cancel the upload/ }).click();
    await network.detach();
  });

  test('a viewer signs in with the first password, and sees the video after it is shared with the class', async () => {
    const { page } = session;
    await signOut();
    await signInLink().click();
    await fillSignIn('tom', firstPassword);
    await untilSignedIn('tom');
    assert.equal(await page.getByRole('link', { name: 'Upload' }).count(), 0);
    await session.visit(`/v/${id}`);
    await page.getByRole('heading', { name: 'This video is not available' }).waitFor();

    await signOut();
    await signInLink().click();
    await fillSignIn('mira', PASSWORD);
    await untilSignedIn('mira');
    const dialog = await openShareDialog();
    const field = dialog.getByRole('combobox', { name: 'Add a person or group' });
    await field.pressSequentially('class');
    await dialog.getByRole('option', { name: /^Class 7b/ }).waitFor();
    // Enter has to come before the list for the new text.
    await Promise.all([page.keyboard.insertText(' 8a'), page.keyboard.press('Enter')]);
    await dialog.getByText('Nobody found').waitFor();
    assert.equal(await dialog.getByRole('button', { name: 'Remove Class 7b' }).count(), 0, 'Enter picks nobody from an earlier list');
    await field.clear();
    await field.pressSequentially('7b');
    await dialog.getByRole('option', { name: /^Class 7b/ }).waitFor();
    await session.audit('share-suggestions');
    await page.keyboard.press('Enter');
    await dialog.getByRole('button', { name: 'Remove Class 7b' }).waitFor();
    await dialog.getByText('The link works only for Class 7b.').waitFor();
    await dialog.getByRole('button', { name: 'Undo' }).waitFor();
    await session.picture('share-class');
    await dialog.getByRole('button', { name: 'Close' }).click();

    await signOut();
    await signInLink().click();
    await fillSignIn('tom', firstPassword);
    await untilSignedIn('tom');
    await session.visit(`/v/${id}`);
    await page.getByRole('link', { name: /Download/ }).waitFor();
    await page.getByRole('button', { name: 'More', exact: true }).click();
    await page.getByRole('menuitem', { name: /^Copy link/ }).waitFor();
    assert.equal(await page.getByRole('menuitem', { name: 'Delete' }).count(), 0, 'only its owner may change it');
  });

  test('no page asked another host for anything, and none failed', () => {
    assert.deepEqual(session.foreignRequests, []);
    assert.deepEqual(session.pageErrors, []);
  });
});
