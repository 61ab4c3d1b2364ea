/** The first day of a family, on a phone. */

import { preventAutoplay } from './support/autoplay.mjs';
import { button, heading, passwordField } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { activate, press, tabTo } from './support/keyboard-steps.mjs';
import { ADMIN } from './support/session.mjs';

const PHONE = { width: 390, height: 780 };
const GRANDMA = { name: 'grandma', password: 'apples and pears', display_name: 'Maximiliane Oberhuber-Lindenthal', role: 'creator' };
/** The order of the uploads differs from that of the recordings. */
const CLIPS = [
  { title: 'Birthday cake', recorded_at: '2019-08-20T12:00:00Z' },
  { title: 'First steps', recorded_at: '2017-02-03T12:00:00Z' },
  { title: 'Beach thermodynamics', recorded_at: '2025-03-01T12:00:00Z' },
  { title: 'At the beach', recorded_at: '2019-07-12T12:00:00Z' },
  // In Berlin, the new year has begun.
  { title: 'Fireworks', recorded_at: '2019-12-31T23:30:00Z' },
];

test.use({ viewport: PHONE, hasTouch: true, isMobile: true, timezoneId: 'Europe/Berlin' });

const link = (within, name) => within.getByRole('link', { name });
const stepsOf = (page) => page.getByRole('region', { name: 'Next steps' });
const upNext = (page) => page.locator('.video-line .title');

test('a family protects its site, and finds the summer of 2019', async ({ installation, openSession, request }) => {
  const ids = await installation.startWithShortVideos(CLIPS);
  const parent = await openSession();
  await preventAutoplay(parent);

  await test.step('the setup proposes a closed audience, and repeats a request that has failed', () => setUp(parent));
  await test.step('the next steps have their states and guides', () => followSteps(parent));
  await test.step('Videos has years and a dense grid', () => browseYears(parent));
  await test.step('Up next follows that list, also after a reload', () => watchInOrder(parent));
  await test.step('the search knows seasons', () => search(parent));
  await test.step('words and icons stay whole', () => readCards(parent, ids[2]));
  await test.step('the upload of a script is closed to visitors', async () => {
    const id = await parent.upload({ visibility: null });
    expect((await request.get(`${parent.base}/api/v1/videos/${id}`)).status()).toBe(404);
  });
});

test('Home stays at its top when the begun videos arrive late', async ({ installation, openSession }) => {
  const [id] = await installation.startWithShortVideos(CLIPS);
  const session = await openSession();
  const { page } = session;
  const video = await session.send('GET', `/videos/${id}`);
  await page.route('**/api/v1/videos?*live=true*', (route) => route.fulfill({ json: { items: [{ ...video, live: {} }] } }));
  await page.route('**/api/v1/continue?*', async (route) => {
    await expect(heading(page, 'Fireworks')).toBeVisible();
    await route.fulfill({ json: { items: [{ video, position_ms: 500 }] } });
  });
  await session.visit('/');
  await expect(heading(page, 'Continue watching')).toBeVisible();
  expect(await page.evaluate(() => scrollY)).toBe(0);
  await expect(heading(page, 'Live now')).toBeInViewport();
});

async function look(session, name, { audits = false } = {}) {
  await session.picture(`family-${name}`);
  if (audits) await session.audit(name);
  await session.page.setViewportSize(PHONE);
}

async function setUp(parent) {
  const { page } = parent;
  const closed = page.getByRole('radio', { name: 'Only the person who uploads' });
  await parent.visit('/setup');
  await expect(closed).toBeChecked();
  await page.getByLabel('User name').fill(ADMIN.name);
  await passwordField(page).fill(ADMIN.password);
  await tabTo(closed);
  await look(parent, 'setup');
  await press(page, 'ArrowUp');
  await page.route('**/api/v1/site', (route) => route.fulfill({ status: 500 }), { times: 1 });
  await button(page, 'Create account').tap();
  await expect(page.getByText('is not saved yet')).toBeVisible();
  await button(page, 'Try again').tap();
  await expect(stepsOf(page)).toBeVisible();
  expect(await parent.send('GET', '/site')).toMatchObject({ default_visibility: 'internal' });
}

async function followSteps(parent) {
  const { page } = parent;
  const states = stepsOf(page).locator('.badge');
  await expect(states).toHaveText(Array(5).fill('To do'));
  await activate(link(page, 'Let other devices in'));
  await expect(heading(page, 'Other devices')).toBeInViewport();
  await parent.send('POST', '/users', GRANDMA);
  await page.goBack();
  await expect(states).toHaveText(['To do', 'To do', 'Done', 'To do', 'To do']);
  await look(parent, 'steps', { audits: true });
  await activate(button(page, 'Hide'));
  await parent.visit('/settings');
  await stepsOf(page).scrollIntoViewIfNeeded();
  await look(parent, 'settings');
  await link(page.locator('.tabbar'), 'Home').tap();
  await expect(heading(page, 'Fireworks')).toBeVisible();
  await expect(stepsOf(page)).toHaveCount(0);
}

async function browseYears(parent) {
  const { page } = parent;
  const headings = page.getByRole('main').getByRole('heading');
  const width_px = async () => (await page.locator('.card').first().boundingBox()).width;
  await page.getByRole('link', { name: 'Videos', exact: true }).tap();
  await expect(page.getByRole('group', { name: 'Years' }).getByRole('button')).toHaveText(['All years', '2025', '2020', '2019', '2017']);
  await activate(button(page, '2019'));
  await expect(headings).toHaveText(['Videos', 'July 2019', 'At the beach', 'August 2019', 'Birthday cake']);
  expect(await width_px()).toBeLessThan(PHONE.width / 3);
  await button(page, 'All years').tap();
  await expect(heading(page, '2017')).toBeVisible();
  await look(parent, 'years', { audits: true });
  await activate(button(page, 'Small pictures'));
  expect(await width_px()).toBeGreaterThan(PHONE.width / 3);
}

async function watchInOrder({ page }) {
  await link(page, 'First steps').tap();
  await expect(upNext(page)).toHaveText(['At the beach', 'Birthday cake', 'Fireworks', 'Beach thermodynamics']);
  await link(page, 'Birthday cake').tap();
  await expect(heading(page, 'Birthday cake')).toBeVisible();
  await page.reload();
  await expect(upNext(page)).toHaveText(['Fireworks', 'Beach thermodynamics']);
}

async function search(parent) {
  const { page } = parent;
  await parent.visit('/search?q=1999');
  await expect(heading(page, 'Nothing for “1999”')).toBeVisible();
  await expect(button(page, 'Everywhere')).toBeVisible();
  await look(parent, 'nothing');
  await parent.visit('/search?q=summer+2019');
  await expect(page.locator('.result h2')).toHaveText(['At the beach', 'Birthday cake']);
  await link(page, 'At the beach').tap();
  await expect(upNext(page)).toHaveText(['Birthday cake']);
  await look(parent, 'up-next');
  await parent.visit('/search?q=beach+summer+2019');
  await expect(page.locator('.result h2, .partial')).toHaveText(['At the beach', /only a part/, 'Beach thermodynamics']);
  await look(parent, 'search');
}

async function readCards(parent, id) {
  const { page } = parent;
  expect(await page.locator('.result h2').evaluateAll(brokenWords)).toEqual([]);
  await parent.send('PATCH', `/videos/${id}`, { owner: GRANDMA.name, visibility: 'unlisted' });
  await parent.visit('/videos');
  const mark = page.locator(`[data-video="${id}"] .audience`);
  expect((await mark.boundingBox()).width).toBeGreaterThanOrEqual((await mark.locator('.icon').boundingBox()).width);
  expect(await page.locator('.card-title').evaluateAll(brokenWords)).toEqual([]);
  await look(parent, 'cards');
  await page.setViewportSize({ width: 800, height: 780 });
  await expect(link(page, 'Admin')).toBeVisible();
  expect(await page.locator('.nav-item .label').evaluateAll(brokenWords)).toEqual([]);
}

/** Runs in the page. Returns the words that take two lines, or are cut off. */
function brokenWords(elements) {
  return elements.flatMap((element) => {
    const broken = element.scrollWidth > element.clientWidth ? [element.textContent] : [];
    const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      for (const { 0: word, index } of texts.currentNode.data.matchAll(/\S+/g)) {
        const range = new Range();
        range.setStart(texts.currentNode, index);
        range.setEnd(texts.currentNode, index + word.length);
        if (range.getClientRects().length > 1) broken.push(word);
      }
    }
    return broken;
  });
}
