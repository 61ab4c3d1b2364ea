/** Finding a video: the home page, the list of all videos, the search and the history. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Installation } from './support/installation.mjs';
import { Session } from './support/session.mjs';

const WORD = 'quokka';
const TITLE = 'A walk';
const SENTENCE = `Here you can see a ${WORD} and its young.`;
const START_S = 3;
/** A word that is said more often than the results show. */
const OFTEN = 'wombat';
const OTHERS = Array.from({ length: 6 }, (_, i) => `00:${10 + i}.000 --> 00:${10 + i}.900\nThis is ${OFTEN} ${i}.\n`).join('\n');

let installation;
/** @type {Session} */
let session;
let id = '';

before(async () => {
  installation = await Installation.startWithVideo({ title: TITLE });
  [id] = installation.videos;
  session = await Session.open(installation.url);
  // Counts everything that moves without a click or a key.
  await session.context.addInitScript(() => {
    /** @type {any} */ (window).shift = 0;
    new PerformanceObserver((list) => {
      for (const entry of /** @type {any[]} */ (list.getEntries())) /** @type {any} */ (window).shift += entry.value;
    }).observe({ type: 'layout-shift', buffered: true });
  });
});

after(async () => {
  await session?.close();
  await installation?.close();
});

const video = () => session.page.locator(`main li[data-video="${id}"]`);

test('the home page shows the newest video, and nothing moves while it loads', async () => {
  const { page } = session;
  await page.emulateMedia({ reducedMotion: 'no-preference' });
  await session.visit('/');
  await video().first().waitFor();
  await page.waitForLoadState('networkidle');
  const shift = await page.evaluate(() => /** @type {any} */ (window).shift);
  assert.ok(shift < 0.01, `the layout shift is ${shift}`);
  await session.audit('home');
});

test('a sentence is found soon after its captions were added, and a click starts there', { timeout: 120_000 }, async () => {
  const { page } = session;
  await session.send('PUT', `/api/v1/videos/${id}/captions/en`, new Blob([`WEBVTT\n\n00:0${START_S}.000 --> 00:0${START_S + 2}.000\n${SENTENCE}\n\n${OTHERS}`]));
  const end = Date.now() + 20_000;
  while ((await session.send('GET', `/api/v1/search?match=best&q=${WORD}`)).items.length === 0) {
    assert.ok(Date.now() < end, 'the sentence is not found');
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  await session.visit('/');
  await video().first().waitFor();
  await page.keyboard.press('/');
  await page.keyboard.type(WORD.slice(0, -1));
  await page.getByRole('option', { name: SENTENCE }).waitFor();
  await page.keyboard.type(WORD.slice(-1));
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { level: 1, name: `1 video for “${WORD}”` }).waitFor();
  await page.getByText('1 moment matches.').waitFor();
  assert.equal(await video().locator('mark').first().innerText(), WORD);
  await session.picture('search-results');
  await session.audit('search results');
  await page.getByRole('link', { name: SENTENCE }).click();
  // It plays by itself, so the beginning of what was played counts.
  const began = await page.waitForFunction(() => {
    const { played } = /** @type {any} */ (window).triton?.video ?? {};
    return played?.length > 0 && { at_s: played.start(0) };
  });
  const { at_s } = /** @type {{ at_s: number }} */ (await began.jsonValue());
  assert.ok(Math.abs(at_s - START_S) <= 1, `it began at ${at_s} s`);
});

test('a filter is part of the address, and offers a way back when nothing is left', async () => {
  const { page } = session;
  await session.visit(`/search?q=${WORD}`);
  await video().waitFor();
  await page.getByLabel('Length').selectOption('Longer');
  await page.getByRole('heading', { name: 'Nothing for' }).waitFor();
  await page.reload();
  assert.equal(await page.getByLabel('Length').inputValue(), 'long');
  await page.getByRole('link', { name: 'Remove the filters' }).click();
  await video().waitFor();

  await page.getByRole('button', { name: 'Clear the text' }).click();
  assert.equal(await page.getByRole('combobox', { name: 'Search' }).inputValue(), '');
  await page.keyboard.type(OFTEN);
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: /^Show \d+ more$/ }).click();
  await page.getByRole('button', { name: 'Show fewer' }).waitFor();
  await page.goBack();
  await page.getByRole('link', { name: SENTENCE }).waitFor();
  assert.equal(await page.getByText(OFTEN).count(), 0, 'the sentences belong to this search');
});

test('a long question is refused instead of being cut off', async () => {
  const { page } = session;
  await page.getByRole('combobox', { name: 'Search' }).fill(`${WORD} `.repeat(80));
  await page.keyboard.press('Enter');
  await page.getByText('A search can have up to 500 characters.').waitFor();
});

test('a begun video is offered first, and can be removed from the history and put back', async () => {
  const { page } = session;
  const { duration_ms } = await session.send('GET', `/api/v1/videos/${id}`);
  await session.send('PUT', `/api/v1/videos/${id}/position`, JSON.stringify({ position_ms: Math.round(duration_ms / 2) }));
  await session.visit('/');
  const section = page.locator('section', { has: page.getByRole('heading', { name: 'Continue watching' }) });
  await section.waitFor();
  assert.equal(await section.getByRole('listitem').first().getAttribute('data-video'), id);

  await page.getByRole('link', { name: 'Videos', exact: true }).click();
  await video().locator('.watched').waitFor();
  await page.getByRole('link', { name: 'History' }).click();
  await page.getByRole('heading', { name: /^(Today|Yesterday)$/ }).waitFor();
  await session.picture('history');
  await session.audit('history');
  await video().hover();
  await video().getByRole('button', { name: /^More/ }).click();
  await page.getByRole('menuitem', { name: 'Remove from history' }).click();
  await video().waitFor({ state: 'detached' });
  await page.getByRole('button', { name: 'Undo' }).click();
  await video().waitFor();
  await page.reload();
  await video().waitFor();
});

test('the list of all videos goes on while one scrolls, and the back button returns to the same place', async () => {
  const { page } = session;
  const one = await session.send('GET', `/api/v1/videos/${id}`);
  await page.route(/\/api\/v1\/videos\?/, (route) => {
    const query = new URL(route.request().url()).searchParams;
    const first = Number(query.get('cursor') ?? 0);
    const limit = Number(query.get('limit'));
    const items = Array.from({ length: limit }, (_, i) => ({ ...one, id: first + i === 60 ? id : `copy-${first + i}` }));
    return route.fulfill({ json: { items, next_cursor: String(first + limit) } });
  });
  await session.visit('/videos');
  await page.locator('li[data-video="copy-0"]').waitFor();
  while ((await video().count()) === 0) await page.mouse.wheel(0, 500);
  await video().scrollIntoViewIfNeeded();
  const before = await video().boundingBox();
  await video().getByRole('link').click();
  await page.getByRole('heading', { level: 1, name: TITLE }).waitFor();
  await page.goBack();
  await page.waitForFunction(() => scrollY > 500);
  assert.deepEqual(await video().boundingBox(), before);

  const reloaded = page.waitForRequest(/\/api\/v1\/videos\?.*limit=24/);
  await page.getByRole('link', { name: 'Videos', exact: true }).click();
  await reloaded;
  await page.waitForFunction(() => scrollY === 0);
  await page.unrouteAll();
  await session.audit('all videos');
});

test('a search and the history show a new title after the way back from the form', async () => {
  const { page } = session;
  const title = `${TITLE}, edited`;
  await session.visit('/history');
  await video().waitFor();
  await page.getByRole('combobox', { name: 'Search' }).fill(WORD);
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: `for “${WORD}”` }).waitFor();
  await video().getByRole('button', { name: /^More/ }).click();
  await page.getByRole('menuitem', { name: 'Edit' }).click();
  await page.getByLabel('Title').fill(title);
  await page.getByRole('button', { name: 'Save' }).click();
  await page.waitForURL(/\/search\?/);
  await video().getByRole('heading', { name: title }).waitFor();
  await page.goBack();
  await page.getByRole('heading', { level: 1, name: 'History' }).waitFor();
  await video().getByRole('heading', { name: title }).waitFor();
});

test('none of these pages failed, or asked another host for anything', () => {
  assert.deepEqual(session.pageErrors, []);
  assert.deepEqual(session.foreignRequests, []);
});
