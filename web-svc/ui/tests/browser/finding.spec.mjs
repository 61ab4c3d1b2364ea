/** Finding a video: the home page, the list of all videos, the search and the history. */

import { autoplayStart_s } from './support/autoplay.mjs';
import { test as base, expect } from './support/fixtures.mjs';

const WORD = 'quokka';
const TITLE = 'A walk';
const SENTENCE = `Here you can see a ${WORD} and its young.`;
const START_S = 3;
/** A word that is said more often than the results show. */
const OFTEN = 'wombat';
const OTHERS = Array.from({ length: 6 }, (_, i) => `00:${10 + i}.000 --> 00:${10 + i}.900\nThis is ${OFTEN} ${i}.\n`).join('\n');
const CAPTIONS = `WEBVTT\n\n00:0${START_S}.000 --> 00:0${START_S + 2}.000\n${SENTENCE}\n\n${OTHERS}`;

const test = base.extend({
  /** The only video, and its card in whichever list the page shows. */
  walk: async ({ installation, openSession }, use) => {
    const id = await installation.startWithVideo({ title: TITLE });
    const session = await openSession();
    const { page } = session;
    await use({ session, page, id, card: page.locator(`main li[data-video="${id}"]`) });
  },
});

test('a search leads from the home page to a spoken sentence', async ({ walk: { session, page, id, card } }) => {
  const field = page.getByRole('combobox', { name: 'Search' });

  await test.step('the home page shows the newest video, and nothing moves while it loads', async () => {
    await page.addInitScript(() => {
      window.shift = 0;
      new PerformanceObserver((list) => {
        for (const entry of list.getEntries()) window.shift += entry.value;
      }).observe({ type: 'layout-shift', buffered: true });
    });
    await page.emulateMedia({ reducedMotion: 'no-preference' });
    await session.visit('/');
    await expect(card).toBeVisible();
    await page.waitForLoadState('networkidle');
    expect(await page.evaluate(() => window.shift), 'the layout shift').toBeLessThan(0.01);
    await session.audit('home');
  });

  await test.step('a sentence is found soon after its captions were added, and a click starts there', async () => {
    await session.send('PUT', `/videos/${id}/captions/en`, Buffer.from(CAPTIONS));
    await expect.poll(async () => (await session.send('GET', `/search?match=best&q=${WORD}`)).items).toHaveLength(1);
    await page.keyboard.press('/');
    await page.keyboard.type(WORD.slice(0, -1));
    await expect(page.getByRole('option', { name: SENTENCE })).toBeVisible();
    await page.keyboard.type(WORD.slice(-1));
    await page.keyboard.press('Enter');
    await expect(page.getByRole('heading', { level: 1, name: `1 video for “${WORD}”` })).toBeVisible();
    await expect(page.getByText('1 moment matches.')).toBeVisible();
    await expect(card.locator('mark').first()).toHaveText(WORD);
    await session.picture('search-results');
    await session.audit('search results');
    await page.getByRole('link', { name: SENTENCE }).click();
    expect(Math.abs((await autoplayStart_s(page)) - START_S)).toBeLessThanOrEqual(1);
  });

  await test.step('a filter is part of the address, and offers a way back when nothing is left', async () => {
    await session.visit(`/search?q=${WORD}`);
    await expect(card).toBeVisible();
    await page.getByLabel('Length').selectOption('Longer');
    await expect(page.getByRole('heading', { name: 'Nothing for' })).toBeVisible();
    await page.reload();
    await expect(page.getByLabel('Length')).toHaveValue('long');
    await page.getByRole('link', { name: 'Remove the filters' }).click();
    await expect(card).toBeVisible();
  });

  await test.step('further sentences show on request, and belong to their search', async () => {
    await page.getByRole('button', { name: 'Clear the text' }).click();
    await expect(field).toHaveValue('');
    await page.keyboard.type(OFTEN);
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: /^Show \d+ more$/ }).click();
    await expect(page.getByRole('button', { name: 'Show fewer' })).toBeVisible();
    await page.goBack();
    await expect(page.getByRole('link', { name: SENTENCE })).toBeVisible();
    await expect(page.getByText(OFTEN)).toHaveCount(0);
  });

  await test.step('a long question is refused instead of being cut off', async () => {
    await field.fill(`${WORD} `.repeat(80));
    await page.keyboard.press('Enter');
    await expect(page.getByText('A search can have up to 500 characters.')).toBeVisible();
  });
});

test('a begun video is easy to find again', async ({ walk: { session, page, id, card } }) => {
  await session.send('PUT', `/videos/${id}/position`, { position_ms: 10_000 });

  await test.step('the home page offers it first, and the list marks it', async () => {
    await session.visit('/');
    const row = page.locator('section', { has: page.getByRole('heading', { name: 'Continue watching' }) });
    await expect(row.getByRole('listitem').first()).toHaveAttribute('data-video', id);
    await page.getByRole('link', { name: 'Videos', exact: true }).click();
    await expect(page.getByRole('heading', { level: 1, name: 'Videos' })).toBeVisible();
    await expect(card.locator('.watched')).toBeVisible();
  });

  await test.step('it can be removed from the history and put back', async () => {
    await page.getByRole('link', { name: 'History' }).click();
    await expect(page.getByRole('heading', { name: /^(Today|Yesterday)$/ })).toBeVisible();
    await session.picture('history');
    await session.audit('history');
    await card.hover();
    await card.getByRole('button', { name: /^More/ }).click();
    await page.getByRole('menuitem', { name: 'Remove from history' }).click();
    await expect(card).toHaveCount(0);
    await page.getByRole('button', { name: 'Undo' }).click();
    await expect(card).toBeVisible();
    await page.reload();
    await expect(card).toBeVisible();
  });

  await test.step('a search and the history show a new title after the way back from the form', async () => {
    const title = `${TITLE}, edited`;
    await page.getByRole('combobox', { name: 'Search' }).fill('walk');
    await page.keyboard.press('Enter');
    await expect(page.getByRole('heading', { name: 'for “walk”' })).toBeVisible();
    await card.getByRole('button', { name: /^More/ }).click();
    await page.getByRole('menuitem', { name: 'Edit' }).click();
    await page.getByLabel('Title').fill(title);
    await page.getByRole('button', { name: 'Save' }).click();
    await expect(page).toHaveURL(/\/search\?/);
    await expect(card.getByRole('heading', { name: title })).toBeVisible();
    await page.goBack();
    await expect(page.getByRole('heading', { level: 1, name: 'History' })).toBeVisible();
    await expect(card.getByRole('heading', { name: title })).toBeVisible();
  });
});

test('the list of all videos goes on while one scrolls, and the back button returns to the same place', async ({ walk }) => {
  const { session, page, id, card } = walk;
  const video = await session.send('GET', `/videos/${id}`);
  await page.route(/\/api\/v1\/videos\?/, (route) => {
    const query = new URL(route.request().url()).searchParams;
    const first = Number(query.get('cursor') ?? 0);
    const limit = Number(query.get('limit'));
    const items = Array.from({ length: limit }, (_, i) => ({ ...video, id: first + i === 60 ? id : `copy-${first + i}` }));
    return route.fulfill({ json: { items, next_cursor: String(first + limit) } });
  });
  await session.visit('/videos');
  await expect(page.locator('li[data-video="copy-0"]')).toBeVisible();
  await expect(async () => {
    await page.evaluate(() => scrollBy(0, 500));
    expect(await card.count()).toBe(1);
  }).toPass();
  await card.evaluate((element) => element.scrollIntoView({ block: 'center' }));
  const place = await card.boundingBox();
  await card.getByRole('link').click();
  await expect(page.getByRole('heading', { level: 1, name: TITLE })).toBeVisible();
  await page.goBack();
  await expect.poll(() => card.boundingBox()).toEqual(place);

  const reloaded = page.waitForRequest(/\/api\/v1\/videos\?.*limit=24/);
  await page.getByRole('link', { name: 'Videos', exact: true }).click();
  await reloaded;
  await expect.poll(() => page.evaluate(() => scrollY)).toBe(0);
  await expect(page.locator('li[data-video="copy-0"]')).toBeInViewport();
  await session.audit('all videos');
});
