/** The settings of the site. */

import { button } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { prepared } from './support/installation.mjs';
import { WIDTHS } from './support/session.mjs';

const NAME = 'Riverside <b>School</b> & "Friends"';
const IMPRINT = 'https://example.org/imprint';
const ACCENT = '#ffee00';
const WIDE = { width: 200, height: 100 };

/** Returns the bytes of a PNG file. */
async function drawLogo(page, size) {
  const address = await page.evaluate((size) => {
    const canvas = Object.assign(document.createElement('canvas'), size);
    const context = canvas.getContext('2d');
    context.fillStyle = '#e8590c';
    context.ellipse(100, 50, 98, 48, 0, 0, 2 * Math.PI);
    context.fill();
    return canvas.toDataURL();
  }, size);
  return Buffer.from(address.split(',')[1], 'base64');
}

test('the settings have a preview, and reach every page after saving', async ({ installation, openSession }) => {
  await installation.startWeb();
  const session = await openSession();
  const { page } = session;
  const unlisted = page.getByRole('radio', { name: 'Anyone with the link' });

  await test.step('the preview follows the form', async () => {
    const preview = page.getByRole('region', { name: 'Preview' });
    const file = page.locator('[type=file]');
    await session.visit('/');
    await page.getByRole('link', { name: 'Administration' }).click();
    await page.getByLabel('Name').fill(NAME);
    await file.setInputFiles({ name: 'logo.svg', mimeType: 'image/svg+xml', buffer: Buffer.from('<svg/>') });
    await expect(page.getByText('SVG pictures can contain scripts')).toBeVisible();
    await file.setInputFiles({ name: 'logo.png', mimeType: 'image/png', buffer: await drawLogo(page, WIDE) });
    await expect(preview.locator('img[src^="blob:"]').first()).toBeVisible();
    await page.getByLabel('Accent colour').fill(ACCENT.slice(1));
    await expect(preview.getByRole('img', { name: 'Dark' })).toHaveCSS('--accent', ACCENT);
    await expect(preview.getByText(NAME).first()).toBeVisible();
    await expect(page).toHaveTitle('Site settings – TritonTube');
  });

  await test.step('a mistake is explained, and saving changes the frame', async () => {
    await page.getByLabel('Link to your imprint').fill('javascript:alert(1)');
    await button(page, 'Save').click();
    await expect(page.getByText('Enter an address that begins with https://')).toBeVisible();
    await page.getByLabel('Link to your imprint').fill(IMPRINT);
    await unlisted.check();
    await button(page, 'Save').click();
    await expect(page.getByText('The settings are saved')).toBeVisible();
    await expect(page).toHaveTitle(`Site settings – ${NAME}`);
    await expect(page.locator('header .brand img').first()).toHaveJSProperty('naturalWidth', WIDE.width);
    await expect(page.locator('link[rel=icon]')).toHaveAttribute('href', /^\/api\/v1\/site\/logo\?v=/);
    await session.audit('settings with a light accent');
    await session.picture('site-settings');
  });

  await test.step('pages have the settings without a request, and link to the imprint', async () => {
    await page.route('**/api/v1/site', (route) => route.fulfill({ status: 404 }));
    await page.emulateMedia({ colorScheme: 'dark' });
    for (const address of ['/setup', `/s/${'0'.repeat(32)}`, '/']) {
      await session.visit(address);
      await expect(page.getByRole('link', { name: `${NAME}, home page` }), address).toBeVisible();
      await expect(page.locator('html'), address).toHaveCSS('--accent', ACCENT);
      await expect(page.getByRole('link', { name: 'Imprint and privacy' }), address).toHaveAttribute('href', IMPRINT);
    }
    await page.setViewportSize(WIDTHS.phone);
    await page.getByRole('button', { name: 'Settings' }).click();
    await expect(page.getByRole('menuitem', { name: 'Imprint and privacy' })).toHaveAttribute('href', IMPRINT);
    await page.setViewportSize(WIDTHS.desktop);
    await page.unrouteAll();
  });

  await test.step('the logo can stand alone', async () => {
    await session.visit('/settings');
    await page.getByRole('switch', { name: 'Show only the logo' }).check();
    await button(page, 'Save').click();
    await expect(page.getByRole('link', { name: `${NAME}, home page` })).toHaveText('');
  });

  await test.step('the upload page starts with the audience of the site', async () => {
    await session.visit('/upload');
    const created = page.waitForResponse((answer) => answer.url().endsWith('/api/v1/uploads') && answer.status() === 201);
    await page.locator('main [type=file]').first().setInputFiles(prepared('short.mp4'));
    const id = (await created).headers().location.split('/').at(-1);
    expect((await session.send('GET', `/videos/${id}`)).visibility).toBe('unlisted');
    await expect(unlisted).toBeChecked();
  });
});

test('Chromium can install the page with a wide logo, a tiny one and none', async ({ installation, openSession }) => {
  await installation.startWeb();
  // Only the whole browser checks this, and a flag chooses it.
  const session = await openSession({ flags: ['--no-default-browser-check'] });
  const { page } = session;
  const devTools = await session.context.newCDPSession(page);

  async function installableManifest() {
    await session.visit('/videos');
    expect(await devTools.send('Page.getInstallabilityErrors')).toEqual({ installabilityErrors: [] });
    const { errors, data } = await devTools.send('Page.getAppManifest');
    expect(errors).toEqual([]);
    return JSON.parse(data);
  }

  await session.send('PATCH', '/site', { name: NAME, accent: ACCENT });
  await session.send('PUT', '/site/logo', await drawLogo(page, WIDE));
  const wide = await installableManifest();
  expect(wide).toMatchObject({ name: NAME, theme_color: ACCENT });

  await session.send('PUT', '/site/logo', await drawLogo(page, { width: 32, height: 32 }));
  expect((await installableManifest()).icons[0].src).not.toBe(wide.icons[0].src);

  await session.send('DELETE', '/site/logo');
  expect((await installableManifest()).icons[0].type).toBe('image/png');
  expect(await page.evaluate(() => navigator.serviceWorker.getRegistrations())).toEqual([]);
});
