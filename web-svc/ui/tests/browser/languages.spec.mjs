/** Languages that load on demand. */

import { expect, test } from './support/fixtures.mjs';

const FRENCH = '**/assets/fr-*.js';

test('French loads only for people who read it, and English stands in if it does not arrive', async ({ admin }) => {
  const { page } = admin;
  const link = (name) => page.getByRole('navigation').getByRole('link', { name, exact: true });
  const catalogues = [];
  page.on('request', (request) => catalogues.push(...(request.url().match(/(?<=\/assets\/)(fr|es)(?=-)/g) ?? [])));
  await page.addInitScript(() => {
    new MutationObserver(() => {
      if (document.querySelector('#app > *')) window.firstLanguage ??= document.documentElement.lang;
    }).observe(document, { childList: true, subtree: true });
  });

  await test.step('the English page and its menu load no catalogue', async () => {
    await admin.visit('/');
    await page.getByRole('button', { name: /mira/ }).click();
    await expect(page.getByRole('menuitemradio', { name: 'Français' })).toContainText('Translated by an AI model');
    expect(catalogues).toEqual([]);
  });

  await test.step('a choice shows without a reload', async () => {
    await page.getByRole('menuitemradio', { name: 'Français' }).click();
    await expect(link('Accueil')).toBeVisible();
    expect(await page.evaluate(() => window.firstLanguage)).toBe('en');
    expect(catalogues).toEqual(['fr']);
  });

  await test.step('the next visit is French from its first paint', async () => {
    await page.reload();
    await expect(link('Accueil')).toBeVisible();
    expect(await page.evaluate(() => window.firstLanguage)).toBe('fr');
  });

  await test.step('without the catalogue, the page is English', async () => {
    await page.route(FRENCH, (route) => route.abort());
    await page.reload();
    await expect(link('Home')).toBeVisible();
    await expect(page.locator('html')).toHaveAttribute('lang', 'en');
  });
});

test.describe('in a Mexican browser', () => {
  test.use({ locale: 'es-MX' });

  test('the page is Spanish without a choice', async ({ admin }) => {
    await admin.visit('/');
    await expect(admin.page.getByRole('heading', { name: 'Tus videos aparecerán aquí' })).toBeVisible();
  });
});
