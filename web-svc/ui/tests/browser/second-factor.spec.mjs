/** People set up a second factor and sign in with it. An administrator demands it and resets it. */

import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { button, expectSignedIn, fillSignIn, heading, passwordField, returnToTab } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { ADMIN } from './support/session.mjs';

const BEN = { name: 'ben', password: 'a long password of ben' };

/** The code that an app shows so many steps from now. The server accepts the next one, too. */
function codeOf(secret, steps) {
  const time = `@${Math.floor(Date.now() / 1000) + 30 * steps}`;
  return execFileSync('oathtool', ['--totp', '-b', '--now', time, secret], { encoding: 'utf8' }).trim();
}

async function enter(page, label, text) {
  const field = page.getByLabel(label, { exact: true });
  await field.fill(text);
  await field.press('Enter');
}

/** Goes from the password to the recovery codes, and leaves them open. `name` begins the names of the pictures. */
async function setUpFactor(session, password, name) {
  const { page } = session;
  await enter(page, 'Password', password);
  await expect(page.getByRole('img', { name: 'QR code' })).toBeVisible();
  const secret = await page.locator('form code').innerText();
  await enter(page, 'Code from the app', codeOf(secret, 5));
  await expect(page.getByText('This code is wrong')).toBeVisible();
  await session.picture(`${name}-scan`);
  await enter(page, 'Code from the app', codeOf(secret, 0));
  const codes = page.getByRole('list', { name: 'Recovery codes' }).getByRole('listitem');
  await expect(codes).toHaveCount(10);
  // People switch to another app to store the codes, which must stay on the page.
  const refreshed = page.waitForResponse('**/api/v1/session');
  await returnToTab(page);
  await (await refreshed).finished();
  await session.picture(`${name}-recovery`);
  await expect(codes).toHaveCount(10);
  return { secret, recoveryCodes: await codes.allInnerTexts() };
}

test('a person sets up a second factor, signs in with a recovery code, and turns the factor off', async ({ admin }) => {
  const { page } = admin;

  const { secret, recoveryCodes } = await test.step('the set-up ends with recovery codes', async () => {
    await admin.visit('/account');
    await button(page, 'Set up a second factor').click();
    const factor = await setUpFactor(admin, ADMIN.password, 'factor');
    const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Save as a file').click()]);
    const saved = await readFile(await download.path(), 'utf8');
    expect(saved.trim().split('\n').slice(2)).toEqual(factor.recoveryCodes);
    await admin.audit('recovery codes');
    await button(page, 'I have saved them').click();
    await expect(page.getByText('10 recovery codes left')).toBeVisible();
    return factor;
  });

  await test.step('signing in refuses an old code, and uses up a recovery code', async () => {
    await page.goto('about:blank');
    await admin.context.clearCookies();
    await admin.visit('/login?next=/account');
    await fillSignIn(page, ADMIN);
    await enter(page, 'Code from the app', codeOf(secret, -5));
    await expect(page.getByText('This code is wrong')).toBeVisible();
    await admin.audit('the code at sign-in');
    await admin.picture('factor-sign-in');
    await button(page, 'Use a recovery code').click();
    await enter(page, 'Recovery code', recoveryCodes[0]);
    await expect(page.getByText('9 recovery codes left')).toBeVisible();
  });

  await test.step('the password and a code turn it off', async () => {
    await button(page, 'Turn off').click();
    await passwordField(page).fill(ADMIN.password);
    await admin.picture('factor-off');
    await button(page, 'Use a recovery code').click();
    await enter(page, 'Recovery code', recoveryCodes[1]);
    await expect(button(page, 'Set up a second factor')).toBeVisible();
  });
});

test('an administrator demands a second factor from creators, and resets a lost one', async ({ admin, openSession }) => {
  const { id } = await admin.send('POST', '/users', { ...BEN, role: 'creator' });
  const passwordLink = await admin.send('POST', `/users/${id}/password-link`, {});
  const ada = await admin.send('POST', '/users', { name: 'ada', role: 'viewer' });
  await admin.send('POST', `/users/${ada.id}/password-link`, {});
  const newPassword = 'another long password';
  const ben = await openSession();

  await test.step('the administrator demands it', async () => {
    await admin.visit('/people');
    await button(admin.page, 'Second factor').click();
    await expect(admin.page.getByRole('checkbox', { name: 'Viewer Set up: 0 of 1' }), 'Ada has no password yet').toBeVisible();
    await admin.page.getByRole('checkbox', { name: 'Creator Set up: 0 of 1' }).check();
    await admin.picture('factor-demand');
    await button(admin.page, 'Save').click();
    await expect(admin.page.getByText('The settings are saved')).toBeVisible();
  });

  const { secret } = await test.step('the creator has to set it up before any other page opens', async () => {
    await ben.visit('/login');
    await fillSignIn(ben.page, BEN);
    await expect(heading(ben.page, 'Set up a second factor')).toBeVisible();
    await ben.visit('/history');
    await expect(heading(ben.page, 'Set up a second factor')).toBeVisible();
    await ben.picture('factor-demanded');
    const factor = await setUpFactor(ben, BEN.password, 'factor-demanded');
    await button(ben.page, 'I have saved them').click();
    await expect(ben.page).toHaveURL(`${ben.base}/history`);
    return factor;
  });

  await test.step('a password link asks for the code, too', async () => {
    await ben.page.goto('about:blank');
    await ben.context.clearCookies();
    await ben.page.goto(passwordLink.url);
    await enter(ben.page, 'Password', newPassword);
    await expect(ben.page.getByText('Your password is saved')).toBeVisible();
    await enter(ben.page, 'Code from the app', codeOf(secret, 1));
    await expectSignedIn(ben.page, BEN.name);
  });

  await test.step('after a reset, the creator has to set it up again', async () => {
    const row = admin.page.locator('[data-person=ben]');
    const mark = row.getByRole('img', { name: 'Has a second factor' });
    await admin.page.reload();
    await expect(mark).toBeVisible();
    await admin.picture('factor-people');
    await row.getByRole('button', { name: /^More/ }).click();
    await admin.page.getByRole('menuitem', { name: 'Reset second factor' }).click();
    await button(admin.page, 'Reset').click();
    await expect(mark).toHaveCount(0);
    expect(await ben.signIn({ ...BEN, password: newPassword })).toMatchObject({ needs_second_factor: true });
  });
});
