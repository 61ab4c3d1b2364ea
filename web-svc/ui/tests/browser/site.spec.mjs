/** Tests the settings of the site. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Installation, prepared } from './support/installation.mjs';
import { Session, WIDTHS } from './support/session.mjs';

const NAME = 'Riverside <b>School</b> & "Friends"';
const IMPRINT = 'https://example.org/imprint';

let installation;
/** @type {Session} */
let session;

before(async () => {
  installation = await Installation.start();
  session = await Session.open(installation.url);
});

after(async () => {
  await session?.close();
  await installation?.close();
});

const accentOf = (locator) => locator.evaluate((element) => getComputedStyle(element).getPropertyValue('--accent'));

async function drawLogo(size = { width: 200, height: 100 }) {
  const address = await session.page.evaluate((size) => {
    const canvas = Object.assign(document.createElement('canvas'), size);
    const context = canvas.getContext('2d');
    context.fillStyle = '#e8590c';
    context.ellipse(100, 50, 98, 48, 0, 0, 2 * Math.PI);
    context.fill();
    return canvas.toDataURL();
  }, size);
  return { name: 'logo.png', mimeType: 'image/png', buffer: Buffer.from(address.split(',')[1], 'base64') };
}

test('the preview follows the form, mistakes are explained, and saving changes the frame', async () => {
  const { page } = session;
  await session.visit('/');
  await page.getByRole('link', { name: 'Settings' }).click();
  const [preview, save, file] = [
    page.getByRole('region', { name: 'Preview' }),
    page.getByRole('button', { name: 'Save' }),
    page.locator('[type=file]'),
  ];
  await page.getByLabel('Name').fill(NAME);
  await file.setInputFiles({ name: 'logo.svg', mimeType: 'image/svg+xml', buffer: Buffer.from('<svg/>') });
  await page.getByText('SVG pictures can contain scripts').waitFor();
  await file.setInputFiles(await drawLogo());
  await preview.locator('img[src^="blob:"]').first().waitFor();
  await page.getByLabel('Accent colour').fill('ffee00');
  assert.equal(await accentOf(preview.getByRole('img', { name: 'Dark' })), '#ffee00');
  await preview.getByText(NAME).first().waitFor();
  assert.equal(await page.title(), 'Site settings – TritonTube');

  await page.getByLabel('Link to your imprint').fill('javascript:alert(1)');
  await save.click();
  await page.getByText('Enter an address that begins with https://').waitFor();
  await page.getByLabel('Link to your imprint').fill(IMPRINT);
  await page.getByRole('radio', { name: 'Anyone with the link' }).check();
  await save.click();
  await page.getByText('The settings are saved').waitFor();
  assert.equal(await page.title(), `Site settings – ${NAME}`);
  await page.waitForFunction(() => document.querySelector('header .brand img').naturalWidth === 200);
  assert.match(await page.locator('link[rel=icon]').getAttribute('href'), /^\/api\/v1\/site\/logo\?v=/);
  await session.audit('settings with a light accent');
  await session.picture('site-settings');
});

test('pages have the settings without a request, and link to the imprint', async () => {
  const { page } = session;
  await page.route('**/api/v1/site', (route) => route.fulfill({ status: 404 }));
  await page.emulateMedia({ colorScheme: 'dark' });
  for (const address of ['/setup', `/s/${'0'.repeat(32)}`, '/']) {
    await session.visit(address);
    await page.getByRole('link', { name: `${NAME}, home page` }).waitFor();
    assert.equal(await accentOf(page.locator('html')), '#ffee00', address);
    assert.equal(await page.getByRole('link', { name: 'Imprint and privacy' }).getAttribute('href'), IMPRINT, address);
  }
  await page.setViewportSize(WIDTHS.phone);
  await page.getByRole('button', { name: 'Settings' }).click();
  assert.equal(await page.getByRole('menuitem', { name: 'Imprint and privacy' }).getAttribute('href'), IMPRINT);
  await page.setViewportSize(WIDTHS.desktop);
  await page.unrouteAll();
});

test('the upload page starts with the audience of the site', async () => {
  const { page } = session;
  await session.visit('/upload');
  const created = page.waitForResponse((response) => response.url().endsWith('/api/v1/uploads') && response.status() === 201);
  await page.locator('main [type=file]').first().setInputFiles(prepared('short.mp4'));
  const uploadId = (await created).headers().location.split('/').at(-1);
  assert.equal((await session.send('GET', `/api/v1/videos/${uploadId}`)).visibility, 'unlisted');
  assert.ok(await page.getByRole('radio', { name: 'Anyone with the link' }).isChecked());
  assert.deepEqual([...session.pageErrors, ...session.foreignRequests], []);
});

test('Chromium can install the page with a wide logo, a tiny one and none', async (t) => {
  // Only the whole browser checks this, and a flag chooses it.
  const whole = await Session.open(installation.url, [], ['--no-default-browser-check']);
  t.after(() => whole.close());
  const devTools = await whole.context.newCDPSession(whole.page);
  async function installableManifest() {
    await whole.visit('/videos');
    assert.deepEqual(await devTools.send('Page.getInstallabilityErrors'), { installabilityErrors: [] });
    const { errors, data } = await devTools.send('Page.getAppManifest');
    assert.deepEqual(errors, []);
    return JSON.parse(data);
  }

  const wide = await installableManifest();
  assert.deepEqual([wide.name, wide.theme_color], [NAME, '#ffee00']);
  await session.send('PUT', '/api/v1/site/logo', (await drawLogo({ width: 32, height: 32 })).buffer);
  assert.notEqual((await installableManifest()).icons[0].src, wide.icons[0].src);
  await session.send('DELETE', '/api/v1/site/logo');
  assert.equal((await installableManifest()).icons[0].type, 'image/png');
  assert.deepEqual(await whole.page.evaluate(() => navigator.serviceWorker.getRegistrations()), []);
  assert.deepEqual([...whole.pageErrors, ...whole.foreignRequests], []);
});
