/** An installation without accounts is protected. People sign in, are added or invited, and manage their own account. */

import { button, expectSignedIn, fillSignIn, heading, holdUndo, passwordField, pickFromAccountMenu } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { ADMIN } from './support/session.mjs';

const FIREFOX = 'Mozilla/5.0 (Windows NT 10.0; Win64; x64; rv:146.0) Gecko/20100101 Firefox/146.0';

const userNameField = (within) => within.getByLabel('User name', { exact: true });

async function signOut(page) {
  await pickFromAccountMenu(page, 'Sign out');
  await expect(page.getByRole('banner').getByRole('link', { name: 'Sign in' })).toBeVisible();
}

test('the first account protects an open installation', async ({ installation, openSession, request }) => {
  const [video] = await installation.startWithShortVideos([{ visibility: 'private' }]);
  const session = await openSession();
  const { page } = session;

  await test.step('the earlier video stays private', async () => {
    await session.visit('/');
    await pickFromAccountMenu(page, 'Protect this site');
    await expect(heading(page, 'Protect this site')).toBeVisible();
    await session.picture('setup');
    await session.audit('setup');
    await expect(page.getByRole('radio', { name: /^Only the person who uploads/ })).toBeChecked();
    await page.getByRole('radio', { name: /^Everyone with an account/ }).check();
    await page.getByLabel('User name').fill(ADMIN.name);
    await passwordField(page).fill(ADMIN.password);
    await button(page, 'Create account').click();
    await expectSignedIn(page, ADMIN.name);
    expect((await request.get(`${session.base}/api/v1/videos/${video}`)).status()).toBe(404);
    await session.send('DELETE', `/videos/${video}?now=true`);
    await button(page, `Account: ${ADMIN.name}`).click();
    await session.picture('account-menu');
    await page.keyboard.press('Escape');
  });

  await test.step('a visitor cannot upload', async () => {
    await signOut(page);
    await expect(page.getByRole('link', { name: 'Upload' })).toHaveCount(0);
    await session.picture('library-signed-out');
    await session.visit('/upload');
    await expect(heading(page, 'Sign in to open this page')).toBeVisible();
    await session.picture('upload-signed-out');
  });

  await test.step('the right password leads back to the upload page', async () => {
    await page.getByRole('main').getByRole('link', { name: 'Sign in' }).click();
    await fillSignIn(page, { ...ADMIN, password: 'wrong password' });
    await expect(page.getByRole('alert')).toContainText('Wrong user name or password');
    await session.picture('login-wrong');
    await session.audit('login');
    await fillSignIn(page, ADMIN);
    await expect(page.getByLabel('Video files')).toBeAttached();
    await expect(page).toHaveURL(`${session.base}/upload`);
  });
});

test('an administrator adds a person, changes their role, and sees who changed what', async ({ admin }) => {
  const { page } = admin;
  const row = page.locator('[data-person=tom]');
  const roleMenu = (role) => button(row, `${role}: role of tom`);

  async function changeRole(from, to) {
    await roleMenu(from).click();
    await page.getByRole('menuitemradio', { name: new RegExp(`^${to}`) }).click();
  }

  const password = await test.step('the first password is shown once', async () => {
    const dialog = page.getByRole('dialog', { name: 'Add a person' });
    await admin.visit('/');
    await page.getByRole('navigation').getByRole('link', { name: 'Administration' }).click();
    await expect(page.locator(`[data-person=${ADMIN.name}]`)).toBeVisible();
    await button(page, 'Add a person').click();
    await dialog.getByRole('radio', { name: /^Create the account yourself/ }).check();
    await userNameField(dialog).fill(ADMIN.name);
    await expect(button(dialog, `Use “${ADMIN.name}2”`)).toBeVisible();
    await userNameField(dialog).fill('tom');
    await dialog.getByRole('combobox', { name: 'Groups' }).fill('Class 7b');
    await page.keyboard.press('Enter');
    await expect(button(dialog, 'Remove Class 7b')).toBeVisible();
    // The group has to survive this.
    await page.keyboard.press('Backspace');
    await admin.picture('people-add');
    await admin.audit('people-add');
    await button(dialog, 'Create account').click();
    const field = dialog.getByRole('textbox', { name: 'First password' });
    await expect(field).toHaveValue(/.{8}/);
    const shown = await field.inputValue();
    await admin.picture('people-added');
    await button(dialog, 'Done').click();
    await expect(row.getByText('Class 7b', { exact: true })).toBeVisible();
    await admin.picture('people');
    await admin.audit('people');
    return shown;
  });

  await test.step('a higher role is saved at once, and can be undone', async () => {
    await changeRole('Viewer', 'Creator');
    const undo = await holdUndo(page);
    await expect(roleMenu('Creator')).toBeVisible();
    await undo.click();
    await expect(roleMenu('Viewer')).toBeVisible();
  });

  await test.step('a lower role ends guest links for good, so the page asks first', async () => {
    const dialog = page.getByRole('dialog', { name: 'Give tom the role “Viewer”?' });
    await changeRole('Viewer', 'Creator');
    await changeRole('Creator', 'Viewer');
    await expect(dialog.getByText('This permanently ends the guest links that tom created.')).toBeVisible();
    await page.keyboard.press('Escape');
    await expect(roleMenu('Creator')).toBeFocused();
    await changeRole('Creator', 'Viewer');
    await button(dialog, 'Change role').click();
    // This is the whole message, so it has no button "Undo".
    await expect(page.locator('.toast')).toHaveText('tom: Viewer');
    await expect(roleMenu('Viewer')).toBeVisible();
  });

  await test.step('the activity can be limited to one person', async () => {
    const everybody = page.getByRole('link', { name: 'Show everybody' });
    const related = page.getByText('mira changed a role').first();
    const unrelated = page.getByText('mira created an API token');
    await admin.send('POST', '/tokens', { name: 'Backup', scopes: ['read'] });
    await page.getByRole('navigation').getByRole('link', { name: 'Activity' }).click();
    await expect(related).toBeVisible();
    await expect(unrelated).toBeVisible();
    await admin.picture('activity');
    await admin.audit('activity');
    await page.getByRole('main').getByRole('link', { name: 'tom' }).first().click();
    await expect(everybody).toBeVisible();
    await expect(unrelated).toHaveCount(0);
    await expect(related).toBeVisible();
    await everybody.click();
    await expect(unrelated).toBeVisible();
    await expect(everybody).toHaveCount(0);
  });

  await test.step('the viewer signs in with the first password, and cannot upload', async () => {
    await signOut(page);
    await page.getByRole('banner').getByRole('link', { name: 'Sign in' }).click();
    await fillSignIn(page, { name: 'tom', password });
    await expectSignedIn(page, 'tom');
    await expect(page.getByRole('link', { name: 'Upload' })).toHaveCount(0);
  });
});

test('an invitation creates one account', async ({ admin, openSession }) => {
  const { page } = admin;
  const guest = await openSession();
  await admin.context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await admin.send('POST', '/users', { name: 'tom', groups: ['Class 7b'] });

  const link = await test.step('the administrator creates the link', async () => {
    const dialog = page.getByRole('dialog', { name: 'Add a person' });
    await admin.visit('/people');
    await button(page, 'Add a person').click();
    await dialog.getByRole('combobox', { name: 'Groups' }).click();
    await dialog.getByRole('option', { name: /^Class 7b/ }).click();
    await expect(button(dialog, 'Remove Class 7b')).toBeVisible();
    await button(dialog, 'Create and copy link').click();
    await expect(dialog.getByText('The invitation link is copied.')).toBeVisible();
    const shown = await dialog.getByRole('textbox', { name: 'Invitation' }).inputValue();
    await admin.picture('people-invite');
    await button(dialog, 'Done').click();
    await expect(page.getByRole('row', { name: /^Invitation/ }).getByText('Class 7b', { exact: true })).toBeVisible();
    await admin.picture('people-invitations');
    return shown;
  });

  await test.step('the guest chooses a free name', async () => {
    await guest.page.goto(link);
    await expect(guest.page.getByRole('heading', { name: 'You are invited' })).toBeVisible();
    await guest.page.getByLabel('Your name').fill('Nora');
    await expect(userNameField(guest.page)).toHaveValue('nora');
    await userNameField(guest.page).fill(ADMIN.name);
    await expect(button(guest.page, `Use “${ADMIN.name}2”`)).toBeVisible();
    await guest.picture('invite');
    await guest.audit('invite');
    await userNameField(guest.page).fill('nora');
    await passwordField(guest.page).fill('a long password');
    await guest.page.getByRole('button', { name: 'Join' }).click();
    await expectSignedIn(guest.page, 'Nora');
  });

  await test.step('the list shows the person without a reload, and the link has ended', async () => {
    await page.evaluate(() => dispatchEvent(new Event('focus')));
    await expect(page.locator('[data-person=nora]')).toBeVisible();
    await guest.page.goto(link);
    await expect(heading(guest.page, 'This invitation has ended')).toBeVisible();
  });
});

test('a person manages their own account on one page', async ({ admin, request }) => {
  const { page } = admin;
  const address = `${admin.base}/api/v1/session`;
  const userOfFirefox = async () => (await (await request.get(address)).json()).user;
  await request.post(address, { data: ADMIN, headers: { 'user-agent': FIREFOX } });
  expect(await userOfFirefox()).toMatchObject({ name: ADMIN.name });
  await admin.visit('/');
  await pickFromAccountMenu(page, 'Your account');

  await test.step('they sign out another browser', async () => {
    await expect(page.getByText('This browser')).toBeVisible();
    await button(page, 'Sign out Firefox on Windows').click();
    await admin.picture('account-sign-out');
    await button(page.getByRole('dialog'), 'Sign out').click();
    await expect(page.getByText('Firefox on Windows', { exact: true })).toHaveCount(0);
    await expect.poll(userOfFirefox).toBeNull();
  });

  await test.step('they create a token', async () => {
    await expect(heading(page, 'API tokens')).toBeVisible();
    await admin.picture('account');
    await admin.audit('account');
    await button(page, 'Create a token').click();
    const dialog = page.getByRole('dialog', { name: 'Create a token' });
    await dialog.getByLabel('Name').fill('Backup');
    await button(dialog, 'Create a token').click();
    await expect(dialog.getByRole('textbox', { name: 'Token' })).toHaveValue(/^tt_/);
  });

  await test.step('people with single sign-on have no password to change', async () => {
    await expect(heading(page, 'Change password')).toBeVisible();
    await page.route(address, async (route) => {
      const state = await (await route.fetch()).json();
      await route.fulfill({ json: { ...state, user: { ...state.user, has_password: false } } });
    });
    await page.reload();
    await expect(heading(page, 'API tokens')).toBeVisible();
    await expect(heading(page, 'Change password')).toHaveCount(0);
  });
});
