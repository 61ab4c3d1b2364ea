/** Controls and steps that many tasks share: signing in, undoing, and visiting another website. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect } from '@playwright/test';

export const button = (within, name) => within.getByRole('button', { name, exact: true });
export const heading = (within, name) => within.getByRole('heading', { name, exact: true });
export const passwordField = (within) => within.getByLabel('Password', { exact: true });

export async function fillSignIn(page, { name, password }) {
  await page.getByLabel('User name').fill(name);
  await passwordField(page).fill(password);
  await button(page, 'Sign in').click();
}

export async function expectSignedIn(page, name) {
  await expect(page.getByRole('button', { name: `Account: ${name}` })).toBeVisible();
}

export async function pickFromAccountMenu(page, name) {
  const menu = page.getByRole('banner').getByRole('button', { name: /^(Account|Settings)/ });
  await menu.click();
  await page.getByRole('menuitem', { name }).click();
}

/** Tells a page that somebody returns to its tab. It then asks who is signed in. */
export async function returnToTab(page) {
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
}

/** Returns the button "Undo", and gives it the focus. Without the focus, the offer ends after a few seconds. */
export async function holdUndo(within) {
  const undo = button(within, 'Undo');
  // Unlike the focus, the pointer waits until no dialog covers the button.
  await undo.hover();
  await undo.focus();
  return undo;
}

export function readClipboard(page) {
  return page.evaluate(() => navigator.clipboard.readText());
}

/** Opens a page with this content at `localhost`. For browsers, that is another site than our 127.0.0.1. */
export async function visitOtherWebsite(session, html) {
  const website = createServer((_, answer) =>
    answer.setHeader('content-type', 'text/html').end(`<!doctype html><title>Blog</title>${html}`),
  );
  await once(website.listen(0, '127.0.0.1'), 'listening');
  const origin = `http://localhost:${website.address().port}`;
  try {
    await session.page.goto(origin);
  } finally {
    website.close().closeAllConnections();
  }
  excuseRequests(session, origin);
}

/** Forgets the requests that a session has made to this origin so far, because the test has caused them. */
export function excuseRequests(session, origin) {
  session.foreignRequests = session.foreignRequests.filter((address) => !address.startsWith(`${origin}/`));
}
