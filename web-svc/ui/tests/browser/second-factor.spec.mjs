/** People set up a second factor and sign in with it; an administrator demands it and resets it. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { Installation } from './support/installation.mjs';
import { ADMIN, Session } from './support/session.mjs';

const BEN = { name: 'ben', password: ADMIN.password };

let installation;
/** @type {Session} */
let session;
let benId = '';
let passwordLink = '';
let ofAdmin = { secret: '', recoveryCodes: [''] };

before(async () => {
  installation = await Installation.start();
  session = await Session.open(installation.url);
  await post('/api/v1/setup', ADMIN);
  benId = (await post('/api/v1/users', { ...BEN, role: 'creator' })).id;
});

after(async () => {
  await session?.close();
  await installation?.close();
});

/** Sends a request with the cookies of the browser. */
async function post(address, data) {
  const answer = await session.context.request.post(session.base + address, { data });
  assert.ok(answer.ok(), await answer.text());
  return answer.json();
}

/** The code that an app shows so many steps from now. The server accepts the next one, too. */
function codeOf(secret, steps) {
  const time = `@${Math.floor(Date.now() / 1000) + 30 * steps}`;
  return execFileSync('oathtool', ['--totp', '-b', '--now', time, secret], { encoding: 'utf8' }).trim();
}

const button = (name) => session.page.getByRole('button', { name, exact: true });

async function enter(label, text) {
  const field = session.page.getByLabel(label, { exact: true });
  await field.fill(text);
  await field.press('Enter');
}

async function signIn({ name, password }, address) {
  await session.context.clearCookies();
  await session.visit(`/login?next=${address}`);
  await session.page.getByLabel('User name').fill(name);
  await enter('Password', password);
}

/** Goes from the password to the recovery codes, and leaves them open. */
async function setUp(name) {
  const { page } = session;
  await enter('Password', ADMIN.password);
  await page.getByRole('img', { name: 'QR code' }).waitFor();
  const secret = await page.locator('form code').innerText();
  await enter('Code from the app', codeOf(secret, 5));
  await page.getByText('This code is wrong').waitFor();
  await session.picture(`${name}-scan`);
  await enter('Code from the app', codeOf(secret, 0));
  const list = page.getByRole('list', { name: 'Recovery codes' });
  await list.waitFor();
  // People switch to another app to store the codes, and the page then asks who is signed in.
  const refreshed = page.waitForResponse('**/api/v1/session');
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
  await (await refreshed).finished();
  await session.picture(`${name}-recovery`);
  return { secret, recoveryCodes: await list.getByRole('listitem').allInnerTexts() };
}

test('an administrator sets up a second factor, and demands one for creators', async () => {
  const { page } = session;
  await session.visit('/account');
  await button('Set up a second factor').click();
  ofAdmin = await setUp('factor');
  const [download] = await Promise.all([page.waitForEvent('download'), button('Save as a file').click()]);
  const saved = await readFile(await download.path(), 'utf8');
  assert.deepEqual(saved.trim().split('\n').slice(2), ofAdmin.recoveryCodes);
  await session.audit('recovery codes');
  await button('I have saved them').click();
  await page.getByText('10 recovery codes left').waitFor();

  await session.visit('/people');
  await button('Second factor').click();
  await page.getByRole('checkbox', { name: 'Set up: 0 of 1' }).check();
  await session.picture('factor-demand');
  await button('Save').click();
  await page.getByText('The settings are saved').waitFor();
  passwordLink = new URL((await post(`/api/v1/users/${benId}/password-link`, {})).url).pathname;
});

test('a creator has to set one up first, and a password link asks for the code', async () => {
  const { page } = session;
  await signIn(BEN, '/');
  await page.getByRole('heading', { name: 'Set up a second factor' }).waitFor();
  await session.visit('/history');
  await page.getByRole('heading', { name: 'Set up a second factor' }).waitFor();
  await session.picture('factor-demanded');
  const { secret } = await setUp('factor-demanded');
  await button('I have saved them').click();
  await page.waitForURL('**/history');

  await session.context.clearCookies();
  await session.visit(passwordLink);
  await enter('Password', 'another long password');
  await page.getByText('Your password is saved').waitFor();
  await enter('Code from the app', codeOf(secret, 1));
  await page
    .getByRole('banner')
    .getByRole('button', { name: /^Account/ })
    .waitFor();
});

test('the administrator signs in with a recovery code, resets the creator, and turns their own off', async () => {
  const { page } = session;
  await signIn(ADMIN, '/people');
  await enter('Code from the app', codeOf(ofAdmin.secret, -5));
  await page.getByText('This code is wrong').waitFor();
  await session.audit('the code at sign-in');
  await session.picture('factor-sign-in');
  await button('Use a recovery code').click();
  await enter('Recovery code', ofAdmin.recoveryCodes[0]);

  const row = page.locator('[data-person=ben]');
  const mark = row.getByRole('img', { name: 'Has a second factor' });
  await mark.waitFor();
  await session.picture('factor-people');
  await row.getByRole('button', { name: /^More/ }).click();
  await page.getByRole('menuitem', { name: 'Reset second factor' }).click();
  await button('Reset').click();
  await mark.waitFor({ state: 'detached' });
  assert.equal((await post('/api/v1/session', { ...BEN, password: 'another long password' })).needs_second_factor, true);

  await post('/api/v1/session', { ...ADMIN, code: codeOf(ofAdmin.secret, 1) });
  await session.visit('/account');
  await page.getByText('9 recovery codes left').waitFor();
  await button('Turn off').click();
  await page.getByLabel('Password', { exact: true }).fill(ADMIN.password);
  await session.picture('factor-off');
  await button('Use a recovery code').click();
  await enter('Recovery code', ofAdmin.recoveryCodes[1]);
  await button('Set up a second factor').waitFor();
  assert.deepEqual([...session.pageErrors, ...session.foreignRequests], []);
});
