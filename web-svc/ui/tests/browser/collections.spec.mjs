/** A collection is created, ordered and shared, and its videos play in a row for a class, a guest and another website. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import path from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Installation, prepared } from './support/installation.mjs';
import { ADMIN, Session, WIDTHS } from './support/session.mjs';

const TITLES = Array.from({ length: 10 }, (_, i) => `Clip ${i + 1}`);
const PUPIL = { name: 'ada', password: 'a long password of ada' };
const DEADLINE_MS = 60_000;

/** Repeats `read` until it returns `expected`. */
async function untilEqual(read, expected) {
  const end = Date.now() + DEADLINE_MS;
  let value = await read();
  while (JSON.stringify(value) !== JSON.stringify(expected) && Date.now() < end) value = await sleep(100).then(read);
  assert.deepEqual(value, expected);
}

describe('collections', () => {
  let installation, owner, visitor, clip;
  let id = '';
  const videos = {};

  before(async () => {
    installation = await Installation.start();
    [owner, visitor] = await Promise.all([Session.open(installation.url), Session.open(installation.url)]);
    await owner.context.grantPermissions(['clipboard-read', 'clipboard-write']);
    await send('POST', '/setup', ADMIN);
    await send('POST', '/users', { ...PUPIL, role: 'viewer', groups: ['Biology 101'] });
    const file = path.join(installation.dir, 'short.mp4');
    execFileSync('ffmpeg', ['-v', 'error', '-i', prepared('short.mp4'), '-t', '0.6', file]);
    clip = { name: 'clip.mp4', mimeType: 'video/mp4', buffer: await readFile(file) };
  });

  after(async () => {
    await Promise.all([owner?.close(), visitor?.close()]);
    await installation.close();
  });

  async function send(method, address, data, multipart) {
    const answer = await owner.context.request.fetch(`${owner.base}/api/v1${address}`, { method, data, multipart });
    assert.ok(answer.ok(), `${method} ${address}: ${await answer.text()}`);
    return answer.status() === 204 ? null : answer.json();
  }

  const upload = (fields) => send('POST', '/videos', undefined, { ...fields, file: clip });
  const entries = async () => (await send('GET', `/collections/${id}/videos`)).items;
  const stored = async () => (await entries()).map(({ title }) => title);
  const button = (name, within = owner.page) => within.getByRole('button', { name, exact: true });
  const heading = (name, within = owner.page) => within.getByRole('heading', { name, exact: true });
  const clipboard = () => owner.page.evaluate(() => navigator.clipboard.readText());

  async function pick(menu, entry) {
    await button(menu).click();
    await owner.page.getByRole('menuitem', { name: entry, exact: true }).click();
  }

  async function share(tab) {
    await owner.visit(`/c/${id}?share`);
    const dialog = owner.page.getByRole('dialog');
    await dialog.getByRole('tab', { name: tab }).click();
    return dialog;
  }

  test('a new collection gets videos, and a public one that moves in becomes private', async () => {
    const { page } = owner;
    await owner.visit('/collections');
    await button('New collection').click();
    await page.getByLabel('Title').fill('Last summer');
    await button('Create').click();
    await heading('There are no videos here yet').waitFor();
    id = new URL(page.url()).pathname.split('/').pop();

    for (const [i, title] of TITLES.entries()) {
      const fields = { title, recorded_at: `2025-0${i < 5 ? 7 : 8}-1${i}T11:00:00Z`, tags: i % 5 === 0 ? 'Beach' : '' };
      const home = i < 9 ? { collection: id } : { visibility: 'public' };
      videos[title] = (await upload({ ...fields, ...home })).id;
    }
    await owner.visit('/videos');
    await pick('More: Clip 10', 'Add to a collection');
    await page.getByLabel('Collection', { exact: true }).selectOption({ label: 'Last summer' });
    await page.getByText('1 video stays visible to more people than the collection').waitFor();
    await owner.picture('collection-move');
    await button('Move').click();
    await page.getByText('“Clip 10” is in “Last summer” now.').waitFor();
    assert.deepEqual(await stored(), TITLES);
    assert.equal((await entries())[9].visibility, 'private');
    await untilEqual(async () => (await entries()).every(({ state }) => state === 'ready'), true);
  });

  test('the order changes with the keyboard, a mouse and a finger', async () => {
    const { page } = owner;
    const handle = (number) => button(`Move Clip ${number}`);
    const centre = async (number) => {
      const { x, y, width, height } = await handle(number).boundingBox();
      return { x: x + width / 2, y: y + height / 2 };
    };
    const firstThree = async () => (await stored()).slice(0, 3).map((title) => Number(title.slice(5)));
    await owner.visit(`/c/${id}`);
    await button('Change the order').click();
    await handle(1).focus();
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('ArrowDown');
    await untilEqual(firstThree, [2, 3, 1]);

    const [from, to] = [await centre(1), await centre(2)];
    await page.mouse.move(from.x, from.y);
    await page.mouse.down();
    await page.mouse.move(to.x, to.y + 60, { steps: 3 });
    await page.mouse.up();
    await untilEqual(firstThree, [2, 1, 3]);
    await owner.picture('collection-order');

    await page.setViewportSize(WIDTHS.phone);
    await handle(1).evaluate((element) => element.scrollIntoView({ block: 'center' }));
    const touch = await owner.context.newCDPSession(page);
    await touch.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [await centre(1)] });
    await touch.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: [await centre(2)] });
    await touch.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await untilEqual(stored, TITLES);
    await page.setViewportSize(WIDTHS.desktop);
  });

  test('three clicks share it with a class, and its videos say why people can watch', async () => {
    const { page } = owner;
    await owner.visit(`/c/${id}`);
    await button('Share').click();
    await page.getByLabel('Add a person or group').click();
    await page.getByRole('option', { name: /Biology 101/ }).click();
    await page.getByText('Who can watch: You and Biology 101').waitFor();
    await owner.picture('collection-share');
    await button('Done').click();
    await pick('More', 'Pin');
    await page.getByRole('navigation').getByRole('link', { name: 'Last summer' }).waitFor();
    await owner.picture('collection');
    await owner.audit('a collection');

    await page.getByLabel('Search in this collection').fill('beach');
    await untilEqual(async () => (await page.locator('.result h2').allInnerTexts()).sort(), ['Clip 1', 'Clip 6']);
    await page.addInitScript(() => localStorage.setItem('collection-autoplay', 'off'));
    await owner.visit(`/v/${videos['Clip 6']}`);
    await page.getByText('You, and Biology 101 through the collection').waitFor();
    await page.getByText('Recorded on 15 August 2025').waitFor();
    await button('Save').click();
    await button('Saved').waitFor();
    await owner.picture('collection-watch');

    await page.getByRole('link', { name: 'Beach' }).click();
    await page.getByLabel('Order').selectOption('recorded');
    const headings = () => page.locator('main :is(h2, h3)').allInnerTexts();
    await untilEqual(headings, ['August 2025', 'Clip 6', 'July 2025', 'Clip 1']);
    await owner.picture('videos-by-month');
    await page.getByRole('link', { name: 'Saved' }).click();
    await untilEqual(headings, ['Clip 6']);
  });

  test('ten clips reach a guest on a phone through one link, and play in a row', async () => {
    const dialog = await share('Guest links');
    await dialog.getByLabel('Password').fill('summer 2025');
    await button('Create and copy').click();
    await dialog.getByText('The new link is copied.').waitFor();
    await button('Done').click();
    await owner.page.getByText('You and Biology 101, and guests with a link').waitFor();

    const { page } = visitor;
    await page.setViewportSize(WIDTHS.phone);
    await page.goto(await clipboard());
    await page.getByLabel('Password', { exact: true }).fill('summer 2025');
    await button('Watch', page).click();
    await heading('Clip 1', page).waitFor();
    await page.evaluate(() => {
      window.played = new Set();
      addEventListener('playing', () => window.played.add(document.querySelector('.about h2').textContent), true);
    });
    await page.locator('.big-play').click();
    await untilEqual(() => page.evaluate(() => [...window.played]), TITLES);
    await visitor.picture('collection-guest');
    await visitor.audit('a guest link of a collection');
  });

  test('another website plays the collection in a row', async (t) => {
    const dialog = await share('Website');
    await button('Create the code').click();
    const code = await dialog.getByLabel('HTML code').inputValue();
    const website = createServer((_, response) => response.setHeader('content-type', 'text/html').end(code));
    await once(website.listen(0, '127.0.0.1'), 'listening');
    t.after(() => website.close().closeAllConnections());
    await visitor.page.goto(`http://127.0.0.1:${website.address().port}/`);
    const frame = visitor.page.frameLocator('iframe');
    await frame.getByLabel('Videos', { exact: true }).selectOption({ label: '9. Clip 9' });
    await untilEqual(() => frame.getByLabel('Videos', { exact: true }).inputValue(), videos['Clip 10']);
    await visitor.screenshot('collection-embed');

    await visitor.visit(`/embed/c/${id}`);
    await visitor.page.getByText('These videos are not available.').waitFor();
  });

  test('for a pupil, clip 7 is followed by 8, 9 and 10, and the collection continues where they stopped', async () => {
    const { page } = visitor;
    await visitor.context.request.post(`${visitor.base}/api/v1/session`, { data: PUPIL });
    await visitor.visit('/');
    await page.evaluate(() => localStorage.setItem('collection-autoplay', 'off'));
    await page.getByRole('link', { name: 'Clip 7' }).click();
    await untilEqual(() => page.locator('aside .title').allInnerTexts(), TITLES.slice(7));
    await page.waitForFunction(() => window.triton?.video.ended);
    await page.getByRole('link', { name: 'From Last summer' }).click();
    await page.getByRole('link', { name: 'Continue: Clip 8' }).waitFor();
    assert.equal(await button('Change the order', page).count(), 0);

    await page.getByRole('link', { name: 'Continue: Clip 8' }).click();
    await page.getByRole('switch', { name: 'Autoplay' }).click();
    await heading('Clip 10', page.locator('article')).waitFor();
    await page.getByText('This is the last video.').waitFor();
  });

  test('a handed-in video waits for its release', async () => {
    const { page } = owner;
    await owner.visit(`/c/${id}`);
    await pick('More', 'Collect videos');
    await page.getByLabel('Show in the collection').check();
    await button('Create the link').click();
    await page.getByRole('img', { name: /QR code/ }).waitFor();
    await owner.picture('collection-hand-in');
    const token = (await page.getByLabel('Hand-in link', { exact: true }).inputValue()).split('/').pop();
    const headers = { 'tus-resumable': '1.0.0', 'hand-in-token': token };
    const metadata = `filename ${btoa('Homework.mp4')},from ${btoa('Ben')}`;
    const created = await fetch(`${owner.base}/api/v1/uploads`, {
      method: 'POST',
      headers: { ...headers, 'upload-length': String(clip.buffer.length), 'upload-metadata': metadata },
    });
    await fetch(new URL(created.headers.get('location'), owner.base), {
      method: 'PATCH',
      headers: { ...headers, 'upload-offset': '0', 'content-type': 'application/offset+octet-stream' },
      body: clip.buffer,
    });

    await button('Who is missing').click();
    await page.getByText('so not counted: Ben').waitFor();
    await owner.picture('collection-missing');
    await page.reload();
    await page.getByText('Not released').waitFor();
    await page.getByText('“Ben” (not signed in)').waitFor();
    assert.equal(await page.getByRole('link', { name: 'Hand in', exact: true }).getAttribute('href'), `/hand-in/${token}`);
    await owner.picture('collection-release');
    await button('Release all').click();
    await page.getByText('1 video is released.').waitFor();
    assert.deepEqual((await entries()).at(-1).hand_in, { from: 'Ben', was_signed_in: false, released: true });
    assert.equal((await entries()).at(-1).allow_download, false);
  });

  test('a video that reaches further than its collection is marked, and can be made private', async () => {
    await send('PATCH', `/videos/${videos['Clip 1']}`, { visibility: 'public' });
    await share('People');
    const mark = owner.page.locator('.card .audience', { hasText: 'Everyone' });
    await mark.waitFor({ state: 'attached' });
    await button('Make it private, so that the collection decides').click();
    await mark.waitFor({ state: 'detached' });
    await owner.page.locator('.notice', { hasText: '1 video is private now.' }).getByRole('button', { name: 'Undo' }).click();
    await mark.waitFor({ state: 'attached' });
    await button('Make it private, so that the collection decides').click();
    await mark.waitFor({ state: 'detached' });
    assert.equal((await entries())[0].visibility, 'private');
  });

  test('a public collection has no locks, and deleting it keeps its videos', async () => {
    const { page } = owner;
    await send('PATCH', `/collections/${id}`, { visibility: 'public' });
    await owner.visit('/videos');
    await heading('Clip 1').waitFor();
    assert.equal(await page.locator('.card .audience').count(), 0);
    await visitor.context.clearCookies();
    await visitor.visit(`/embed/c/${id}`);
    await visitor.page.locator('.big-play').waitFor();
    await owner.visit('/collections');
    await heading('Last summer').waitFor();
    await owner.picture('collections');

    await heading('Last summer').click();
    await button('More').click();
    const downloading = page.waitForEvent('download');
    await page.getByRole('menuitem', { name: 'Download as ZIP' }).click();
    assert.match((await downloading).suggestedFilename(), /^Last.summer\.zip$/);
    await pick('More', 'Delete the collection');
    await button('Delete the collection').click();
    await heading('There are no collections yet').waitFor();
    assert.equal((await send('GET', `/videos/${videos['Clip 1']}`)).collection, null);
    assert.deepEqual([...owner.pageErrors, ...visitor.pageErrors, ...owner.foreignRequests], []);
  });
});
