/** Tests the pages for empty lists, errors and unusual titles. */

import { test as base, expect } from './support/fixtures.mjs';

/** Without the list of followed videos, which stays empty. */
const VIDEO_LIST = /\/api\/v1\/videos(\?(?!followed).*)?$/;
const EMPTY_HOME = 'Your videos will appear here';

/** States that a real server passes through too quickly, or that a test cannot wait for. */
const RARE = [
  { id: 'emoji', title: '😀'.repeat(300), state: 'processing', progress: 0.42 },
  { id: 'markup', title: '<script>window.broken=1</script><b>bold</b> & "quotes"', state: 'queued', progress: 0 },
  { id: 'word', title: 'Averylongwordwithoutanyspace'.repeat(12), state: 'failed', progress: 0, reason: 'The file ends in the middle.' },
].map((video) => ({
  description: '',
  playable: false,
  renditions: [],
  captions: [],
  chapters: [],
  playback: null,
  visibility: 'public',
  duration_ms: 3_723_000,
  created_at: new Date().toISOString(),
  original_bytes: 5_000_000,
  ...video,
}));

const test = base.extend({
  /** A browser on a server without videos. */
  session: async ({ installation, openSession }, use) => {
    await installation.startWeb();
    await use(await openSession());
  },
});

test('a search without results, an unknown page and an unknown video each offer a way on', async ({ session }) => {
  const { page } = session;
  await session.visit('/search?q=zzzznothinghasthisnamezzzz');
  await expect(page.getByRole('heading', { name: 'Nothing for “zzzz' })).toBeVisible();
  await session.picture('library-nothing-found');
  await session.visit('/no/such/page');
  await expect(page.getByRole('heading', { name: 'There is no such page' })).toBeVisible();
  await session.picture('unknown-page');
  await session.visit('/v/nosuchvideo');
  await expect(page.getByRole('heading', { name: 'This video is not available' })).toBeVisible();
  await page.getByRole('main').getByRole('link', { name: 'Go to the home page' }).click();
  await expect(page.getByRole('heading', { level: 1, name: 'Home' })).toBeVisible();
});

test('unusual titles are readable', async ({ session }) => {
  const { page } = session;
  const heading = page.getByRole('heading', { level: 1 });

  await test.step('titles of any length and every state fit the page at both widths, and markup stays text', async () => {
    await page.route(VIDEO_LIST, (route) => route.fulfill({ json: { items: RARE, next_cursor: null } }));
    for (const video of RARE) await page.route(`**/api/v1/videos/${video.id}`, (route) => route.fulfill({ json: video }));
    await page.route(/\/events$/, (route) => route.fulfill({ status: 503 }));
    await session.visit('/');
    for (const { id, title } of RARE) await expect(page.locator(`li[data-video=${id}]`)).toContainText(title);
    await session.picture('library-rare-states');
    for (const { id, title } of RARE) {
      await session.visit(`/v/${id}`);
      await expect(heading).toHaveText(title);
      await session.picture(`watch-${id}`);
      expect(await page.evaluate(() => window.broken)).toBeUndefined();
    }
  });

  await test.step('a Hebrew title ends on the left', async () => {
    await visitMadeUp(session, '/v/made-up', { title: 'שלום!' });
    await expect(heading).toHaveText('שלום!');
    expect(await letterLeft_px(heading, 4)).toBeLessThan(await letterLeft_px(heading, 0));
  });
});

test('the pages adapt to tablets, contrast themes and notches', async ({ session }) => {
  const { page } = session;
  await page.setViewportSize({ width: 1024, height: 800 });

  await test.step('on a tablet, the transcript scrolls to a match, also if its address has expired', async () => {
    const lines = Array.from({ length: 40 }, (_, i) => `00:${10 + i}.000 --> 00:${10 + i}.900\nSentence ${i}.\n`);
    const body = `WEBVTT\n\n${lines.join('\n')}\n01:00.000 --> 01:01.000\nGoodbye.\n`;
    await page.route(/\/en\.vtt$/, (route) => route.fulfill({ contentType: 'text/vtt', body }));
    const withCaptions = (url) => ({ captions: [{ language: 'en', kind: 'subtitles', origin: 'uploaded', url }] });
    await visitMadeUp(session, '/v/made-up?q=goodbye', withCaptions('/media/made-up/expired.vtt'), withCaptions('/media/made-up/en.vtt'));
    await expect(page.getByText('1 of 1')).toBeVisible();
    await expect.poll(() => page.getByRole('region', { name: 'Transcript' }).evaluate((list) => list.scrollTop)).toBeGreaterThan(0);
  });

  await test.step('in theatre mode, the panel of a tablet does not cover the description', async () => {
    await page.evaluate(() => localStorage.setItem('theatre', 'on'));
    await visitMadeUp(session, '/v/made-up', { description: 'A long walk.' });
    await expect(page.getByRole('complementary').getByRole('heading').first()).toBeVisible();
    await expect(async () => {
      const text = await page.getByText('A long walk.').boundingBox();
      const panel = await page.getByRole('complementary').boundingBox();
      expect(panel.y).toBeGreaterThanOrEqual(text.y + text.height);
    }).toPass();
  });

  await test.step('contrast themes show which choice is selected', async () => {
    await page.emulateMedia({ forcedColors: 'active' });
    await visitMadeUp(session, '/v/made-up/edit', { can_manage: true });
    const choice = page.getByRole('radio', { name: /^Everyone/ }).first();
    await expect(choice).toBeChecked();
    const selected = await choice.screenshot();
    await choice.evaluate((radio) => void (radio.checked = false));
    await expect.poll(async () => selected.equals(await choice.screenshot())).toBe(false);
    await page.emulateMedia({ forcedColors: null });
  });

  await test.step('the notch of a phone held sideways does not cover the menu', async () => {
    await page.setViewportSize({ width: 844, height: 390 });
    await session.visit('/');
    const entry = page.locator('.nav-item').first();
    await expect(entry).toBeVisible();
    const phone = await session.context.newCDPSession(page);
    await phone.send('Emulation.setSafeAreaInsetsOverride', { insets: { left: 59, right: 59 } });
    await expect.poll(async () => (await entry.boundingBox()).x).toBeGreaterThanOrEqual(59);
  });
});

test('after the way back, the row of begun videos is up to date, and the keyboard removes one after the other', async ({ session }) => {
  const { page } = session;
  const videos = Array.from({ length: 13 }, (_, i) => ({ ...RARE[0], id: `begun-${i}`, title: `Begun ${i}`, state: 'ready' }));
  let begun = videos.slice(1, 3);
  const seen = () => begun.map((video) => ({ video, position_ms: 1_000_000, watched_at: video.created_at }));
  await page.route(/\/api\/v1\/continue\?/, (route) => route.fulfill({ json: { items: seen(), next_cursor: 'more' } }));
  await page.route(VIDEO_LIST, (route) => route.fulfill({ json: { items: videos, next_cursor: null } }));
  const cards = page.locator('section', { has: page.getByRole('heading', { name: 'Continue watching' }) }).locator('li[data-video]');
  const expectCards = (shown) => expect(cards.getByRole('heading')).toHaveText(shown.map(({ title }) => title));
  await session.visit('/');
  await expectCards(begun);
  await page.getByRole('link', { name: 'History' }).click();
  await expect(page.getByRole('heading', { level: 1, name: 'History' })).toBeVisible();
  begun = videos.slice(0, 12);
  await page.goBack();
  await expectCards(begun);
  await expect(page.getByRole('button', { name: 'Scroll on' })).toBeVisible();

  await page.route(/\/position(\?|$)/, (route) => route.fulfill({ status: 204 }));
  await cards.first().getByRole('button').focus();
  for (const removed of [1, 2]) {
    await page.keyboard.press('Enter');
    await page.getByRole('menuitem', { name: 'Remove from history' }).press('Enter');
    await expectCards(begun.slice(removed));
    await expect(cards.first().getByRole('button'), 'the focus is on the next card').toBeFocused();
  }
});

test('a video that was left before it arrived is not followed', async ({ session }) => {
  const { page } = session;
  const followed = [];
  let answer;
  const answered = new Promise((resolve) => (answer = resolve));
  await page.route(VIDEO_LIST, (route) => route.fulfill({ json: { items: RARE.slice(0, 1), next_cursor: null } }));
  await page.route(/\/api\/v1\/videos\/emoji$/, (route) => answered.then(() => route.fulfill({ json: RARE[0] })));
  await page.route(/\/events$/, (route) => {
    followed.push(route.request().url());
    return route.abort();
  });
  await session.visit('/videos');
  await page.locator('li[data-video=emoji] a').click();
  await expect(page.getByRole('status', { name: 'Loading' })).toBeVisible();
  const arrived = page.waitForResponse(/\/videos\/emoji$/);
  await page.goBack();
  await expect(page.locator('li[data-video=emoji]')).toBeVisible();
  answer();
  await (await arrived).finished();
  // The browser would send the page's request for the events before these.
  for (let count = 0; count < 3; count++) await page.evaluate(() => fetch('/healthz').then((found) => found.text()));
  expect(followed).toEqual([]);
});

test('a server that is out of reach is named as the cause', async ({ session }) => {
  const { page } = session;
  const history = page.getByRole('heading', { level: 1, name: 'History' });

  await test.step('a page that waits for the session continues by itself', async () => {
    await page.route(/\/api\/v1\/session$/, (route) => route.abort());
    await session.visit('/history');
    await expect(page.getByRole('heading', { name: 'The server did not answer' })).toBeVisible();
    await session.picture('no-session');
    await page.unrouteAll();
    await expect(history).toBeVisible();
  });

  await test.step('a list loads by itself', async () => {
    await page.route(VIDEO_LIST, (route) => route.abort());
    await session.visit('/');
    await expect(page.getByRole('alert')).toContainText('The server did not answer');
    await session.picture('library-no-answer');
    await page.unrouteAll();
    await expect(page.getByText(EMPTY_HOME)).toBeVisible();
    await expect(page.getByRole('alert')).toHaveCount(0);
  });

  await test.step('the code of a page loads by itself', async () => {
    await page.route(/\/assets\/|\/healthz$/, (route) => route.abort());
    const link = page.getByRole('link', { name: 'History' });
    await link.click();
    await expect(page.getByText('The server is out of reach')).toBeVisible();
    await page.unrouteAll();
    await expect(history).toBeVisible();
  });
});

test('a session notices a request to another site, although the security policy stops it', async ({ session }) => {
  await session.visit('/');
  await expect(session.page.getByText(EMPTY_HOME)).toBeVisible();
  // For a browser, the same server under another name is another site.
  const foreign = `${session.base.replace('127.0.0.1', 'localhost')}/font.woff2`;
  await session.page.evaluate(async (address) => {
    const stopped = new Promise((resolve) => addEventListener('securitypolicyviolation', resolve, { once: true }));
    await fetch(address).catch(() => null);
    await stopped;
  }, foreign);
  await expect.poll(() => [...new Set(session.foreignRequests)]).toEqual([foreign]);
  session.foreignRequests.length = 0;
});

/** Opens a page of a video that the server does not have. Requests for it get one answer after the other. */
async function visitMadeUp(session, address, ...answers) {
  await session.page.route(/\/api\/v1\/videos\/made-up$/, (route) => {
    const details = answers.length > 1 ? answers.shift() : answers[0];
    return route.fulfill({ json: { ...RARE[2], id: 'made-up', ...details } });
  });
  await session.visit(address);
}

function letterLeft_px(locator, index) {
  return locator.evaluate((element, at) => {
    const letter = document.createRange();
    letter.setStart(element.firstChild, at);
    letter.setEnd(element.firstChild, at + 1);
    return letter.getBoundingClientRect().left;
  }, index);
}
