/** Tests the pages for empty lists, errors and unusual titles. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Installation } from './support/installation.mjs';
import { Session, WIDTHS } from './support/session.mjs';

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

test('a search without results, an unknown page and an unknown video each offer a way on', async () => {
  const { page } = session;
  await session.visit('/search?q=zzzznothinghasthisnamezzzz');
  await page.getByRole('heading', { name: 'Nothing for “zzzz' }).waitFor();
  await session.picture('library-nothing-found');
  await session.visit('/no/such/page');
  await page.getByRole('heading', { name: 'There is no such page' }).waitFor();
  await session.picture('unknown-page');
  await session.visit('/v/nosuchvideo');
  await page.getByRole('heading', { name: 'This video is not available' }).waitFor();
  await page.getByRole('main').getByRole('link', { name: 'Go to the home page' }).click();
  await page.getByRole('heading', { level: 1, name: 'Home' }).waitFor();
});

/** States that a real server passes through too quickly, or that a test cannot wait for. */
const RARE = [
  { id: 'emoji', title: '😀'.repeat(300), state: 'processing', progress: 0.42 },
  { id: 'markup', title: '<script>window.broken=1</script><b>bold</b> & "quotes"', state: 'queued', progress: 0 },
  { id: 'word', title: 'Averylongwordwithoutanyspace'.repeat(12), state: 'failed', progress: 0, reason: 'The file ends in the middle.' },
].map((video) => ({
  description: '', playable: false, renditions: [], captions: [], chapters: [], playback: null, visibility: 'public', duration_ms: 3_723_000,
  created_at: new Date().toISOString(), original_bytes: 5_000_000, ...video,
}));

test('titles of any length and every state fit the page at both widths', async () => {
  const { page } = session;
  await page.route(/\/api\/v1\/videos(\?.*)?$/, (route) => route.fulfill({ json: { items: RARE, next_cursor: null } }));
  await page.route(/\/api\/v1\/videos\/\w+$/, (route) =>
    route.fulfill({ json: RARE.find((video) => route.request().url().endsWith(video.id)) }));
  await page.route(/\/events$/, (route) => route.fulfill({ status: 503 }));
  await session.visit('/');
  await page.locator('li[data-video=emoji]').waitFor();
  await session.picture('library-rare-states');
  for (const { id } of RARE) {
    await session.visit(`/v/${id}`);
    await page.getByRole('heading', { level: 1 }).waitFor();
    await session.picture(`watch-${id}`);
  }
  assert.equal(await page.evaluate(() => /** @type {any} */ (window).broken), undefined);
  await page.unrouteAll();
});

/**
 * Opens a page of a video that the server does not have. Requests for it get one answer after the other.
 * @param {string} address @param {object[]} answers
 */
async function visitMadeUp(address, ...answers) {
  await session.page.route(/\/api\/v1\/videos\/made-up$/, (route) => {
    const details = answers.length > 1 ? answers.shift() : answers[0];
    return route.fulfill({ json: { ...RARE[2], id: 'made-up', ...details } });
  });
  await session.visit(address);
}

test('on a tablet, the transcript scrolls to a match, also if its address has expired', async () => {
  const { page } = session;
  const lines = Array.from({ length: 40 }, (_, i) => `00:${10 + i}.000 --> 00:${10 + i}.900\nSentence ${i}.\n`);
  const body = `WEBVTT\n\n${lines.join('\n')}\n01:00.000 --> 01:01.000\nGoodbye.\n`;
  await page.route(/\/en\.vtt$/, (route) => route.fulfill({ contentType: 'text/vtt', body }));
  await page.setViewportSize({ width: 1024, height: 800 });
  const [old, renewed] = ['expired', 'en'].map((name) => {
    return { captions: [{ language: 'en', kind: 'subtitles', origin: 'uploaded', url: `/media/made-up/${name}.vtt` }] };
  });
  await visitMadeUp('/v/made-up?q=goodbye', old, renewed);
  await page.getByText('1 of 1').waitFor();
  assert.ok(await page.getByRole('region', { name: 'Transcript' }).evaluate((list) => list.scrollTop > 0));
  await page.unrouteAll();
  await page.setViewportSize(WIDTHS.desktop);
});

test('in theatre mode, the panel of a tablet does not cover the description', async () => {
  const { page } = session;
  await page.setViewportSize({ width: 1024, height: 800 });
  await page.evaluate(() => localStorage.setItem('theatre', 'on'));
  await visitMadeUp('/v/made-up', { description: 'A long walk.' });
  const text = (await page.getByText('A long walk.').boundingBox()) ?? assert.fail('no description');
  const panel = (await page.getByRole('complementary').boundingBox()) ?? assert.fail('no panel');
  assert.ok(panel.y >= text.y + text.height);
  await page.evaluate(() => localStorage.removeItem('theatre'));
  await page.unrouteAll();
  await page.setViewportSize(WIDTHS.desktop);
});

test('a Hebrew title ends on the left', async () => {
  const { page } = session;
  await visitMadeUp('/v/made-up', { title: 'שלום!' });
  const isReadable = await page.getByRole('heading', { level: 1 }).evaluate((heading) => {
    const left_px = (/** @type {number} */ at) => {
      const letter = document.createRange();
      letter.setStart(heading.firstChild ?? heading, at);
      letter.setEnd(heading.firstChild ?? heading, at + 1);
      return letter.getBoundingClientRect().left;
    };
    return left_px(4) < left_px(0);
  });
  assert.ok(isReadable, 'the exclamation mark comes last');
  await page.unrouteAll();
});

test('contrast themes show which choice is selected', async () => {
  const { page } = session;
  await visitMadeUp('/v/made-up/edit', { can_manage: true });
  const choice = page.getByRole('radio', { name: /^Everyone/ }).first();
  assert.ok(await choice.isChecked());
  await page.emulateMedia({ forcedColors: 'active' });
  const selected = await choice.screenshot();
  await choice.evaluate((radio) => void (/** @type {HTMLInputElement} */ (radio).checked = false));
  assert.ok(!selected.equals(await choice.screenshot()));
  await page.emulateMedia({ forcedColors: null });
  await page.unrouteAll();
});

test('after the way back, the row of begun videos is up to date, and the keyboard removes one after the other', async () => {
  const { page } = session;
  const videos = Array.from({ length: 13 }, (_, i) => ({ ...RARE[0], id: `begun-${i}`, title: `Begun ${i}`, state: 'ready' }));
  let begun = videos.slice(1, 3);
  const seen = () => begun.map((video) => ({ video, position_ms: 1_000_000, watched_at: video.created_at }));
  await page.route(/\/api\/v1\/continue\?/, (route) => route.fulfill({ json: { items: seen(), next_cursor: 'more' } }));
  await page.route(/\/api\/v1\/videos\?/, (route) => route.fulfill({ json: { items: videos, next_cursor: null } }));
  await session.visit('/');
  const cards = page.locator('section', { has: page.getByRole('heading', { name: 'Continue watching' }) }).locator('li[data-video]');
  await cards.first().waitFor();
  await page.getByRole('link', { name: 'History' }).click();
  await page.getByRole('heading', { level: 1, name: 'History' }).waitFor();
  begun = videos.slice(0, 12);
  await page.goBack();
  await page.locator('section li[data-video=begun-0]').nth(1).waitFor();
  assert.deepEqual(await cards.evaluateAll((all) => all.map((card) => card.dataset.video)), begun.map(({ id }) => id));
  await page.getByRole('button', { name: 'Scroll on' }).waitFor();

  await page.route(/\/position$/, (route) => route.fulfill({ status: 204 }));
  await cards.first().getByRole('button').focus();
  for (const { id } of begun.slice(0, 2)) {
    await page.keyboard.press('Enter');
    await page.getByRole('menuitem', { name: 'Remove from history' }).focus();
    await page.keyboard.press('Enter');
    await page.locator(`.row li[data-video=${id}]`).waitFor({ state: 'detached' });
  }
  assert.ok(await cards.first().evaluate((card) => card.contains(document.activeElement)), 'the focus is on the next card');
  await page.unrouteAll();
});

test('a video that was left before it arrived is not followed', async () => {
  const { page } = session;
  /** @type {string[]} */
  const followed = [];
  let answer = () => {};
  const asked = new Promise((resolve) => (answer = () => resolve(null)));
  await page.route(/\/api\/v1\/videos(\?.*)?$/, (route) => route.fulfill({ json: { items: RARE.slice(0, 1), next_cursor: null } }));
  await page.route(/\/api\/v1\/videos\/emoji$/, async (route) => {
    await asked;
    await route.fulfill({ json: RARE[0] });
  });
  await page.route(/\/events$/, (route) => {
    followed.push(route.request().url());
    return route.abort();
  });
  await session.visit('/videos');
  await page.locator('li[data-video=emoji] a').click();
  await page.getByRole('status', { name: 'Loading' }).waitFor();
  const arrived = page.waitForResponse(/\/videos\/emoji$/);
  await page.goBack();
  await page.locator('li[data-video=emoji]').waitFor();
  answer();
  await (await arrived).finished();
  // The browser sends a request of the page for the video before these.
  for (let i = 0; i < 3; i += 1) await page.evaluate(() => fetch('/healthz').then((found) => found.text()));
  assert.deepEqual(followed, []);
  await page.unrouteAll();
});

test('the notch of a phone held sideways does not cover the menu', async () => {
  const { page } = session;
  await page.setViewportSize({ width: 844, height: 390 });
  await session.visit('/');
  await page.locator('.nav-item').first().waitFor();
  const phone = await session.context.newCDPSession(page);
  await phone.send('Emulation.setSafeAreaInsetsOverride', { insets: { left: 59, right: 59 } });
  await page.waitForFunction(() => (document.querySelector('.nav-item')?.getBoundingClientRect().left ?? 0) >= 59);
  await phone.detach();
  await page.setViewportSize(WIDTHS.desktop);
});

test('a page that waits for the session says so, and continues by itself', async () => {
  const { page } = session;
  await page.route(/\/api\/v1\/session$/, (route) => route.abort());
  await session.visit('/history');
  await page.getByRole('heading', { name: 'The server did not answer' }).waitFor();
  await session.picture('no-session');
  await page.unrouteAll();
  await page.getByRole('heading', { level: 1, name: 'History' }).waitFor();
});

test('a server that is out of reach is named as the cause, and trying again helps', async () => {
  const { page } = session;
  await page.route(/\/api\/v1\/videos(\?.*)?$/, (route) => route.abort());
  await session.visit('/');
  await page.getByRole('alert').getByText('The server did not answer').waitFor();
  await session.picture('library-no-answer');
  await page.unrouteAll();
  await page.getByRole('button', { name: 'Try again' }).click();
  await page.getByRole('alert').waitFor({ state: 'detached' });

  await page.route(/\/assets\/|\/healthz$/, (route) => route.abort());
  const link = page.getByRole('link', { name: 'History' });
  await link.click();
  await page.getByText('The server did not answer').waitFor();
  await page.unrouteAll();
  await link.click();
  await page.getByRole('heading', { level: 1, name: 'History' }).waitFor();
});

test('no page asked another host for anything, and none failed', async () => {
  assert.deepEqual(session.foreignRequests, []);
  assert.deepEqual(session.pageErrors, []);

  // The guard itself is shown to work: a request to another host is seen although the security policy stops it.
  const foreign = `${session.base.replace('127.0.0.1', 'localhost')}/font.woff2`;
  await session.page.evaluate(async (address) => {
    const stopped = new Promise((resolve) => addEventListener('securitypolicyviolation', resolve, { once: true }));
    await fetch(address).catch(() => null);
    await stopped;
  }, foreign);
  assert.deepEqual([...new Set(session.foreignRequests)], [foreign]);
});
