/** People watch a course on its page, with a guest link and on another website, and its owner reads the statistics. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import path from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Installation } from './support/installation.mjs';
import { ADMIN, Session, WIDTHS } from './support/session.mjs';

const PUPIL = { name: 'ada', password: 'a long password of ada' };
const DEADLINE_MS = 120_000;

/** Repeats `read` until its result passes `check`, and returns it. */
async function until(read, check) {
  const end = Date.now() + DEADLINE_MS;
  for (;;) {
    const result = await read();
    if (check(result)) return result;
    assert.ok(Date.now() < end, JSON.stringify(result));
    await sleep(100);
  }
}

/** Plays from one time until another, and pauses. `frame` is the page or the frame with the player. */
async function play(frame, from_s, to_s) {
  const media = frame.locator('video');
  await until(
    () => media.evaluate((video) => video.readyState),
    (state) => state > 0,
  );
  await media.evaluate(
    async (video, [from, to]) => {
      Object.assign(video, { muted: true, playbackRate: 2, currentTime: from });
      await video.play();
      while (video.currentTime < to && !video.ended) await new Promise((resolve) => setTimeout(resolve, 20));
      video.pause();
    },
    [from_s, to_s],
  );
}

describe('statistics', () => {
  let installation, owner, visitor, video, course;

  before(async () => {
    installation = await Installation.start();
    [owner, visitor] = await Promise.all([Session.open(installation.url), Session.open(installation.url)]);
    await send('POST', '/setup', ADMIN);
    await send('POST', '/users', { ...PUPIL, display_name: 'Ada Lovelace', role: 'viewer' });
    course = await send('POST', '/collections', { title: 'Fire safety', visibility: 'internal' });
    const clip = path.join(installation.dir, 'long.mp4');
    execFileSync('ffmpeg', ['-v', 'error', '-f', 'lavfi', '-i', 'testsrc2=size=160x90:rate=5:duration=30', clip]);
    const file = { name: 'clip.mp4', mimeType: 'video/mp4', buffer: await readFile(clip) };
    const description = '0:00 Welcome\n0:10 <b>Exits</b>\n0:20 Questions';
    const details = { title: 'Leaving the building', description, visibility: 'private', collection: course.id };
    const { id } = await send('POST', '/videos', undefined, { ...details, file });
    video = await until(
      () => send('GET', `/videos/${id}`),
      ({ state }) => state === 'ready',
    );
  });

  after(async () => {
    await Promise.all([owner?.close(), visitor?.close()]);
    await installation.close();
  });

  async function send(method, address, data, multipart) {
    const answer = await owner.context.request.fetch(`${owner.base}/api/v1${address}`, { method, data, multipart });
    assert.ok(answer.ok(), `${method} ${address}: ${await answer.text()}`);
    return answer.json();
  }

  const figures = (check) => until(() => send('GET', `/videos/${video.id}/statistics`), check);

  async function openStatistics(address) {
    await owner.visit(address);
    await owner.page.getByRole('main').getByRole('button', { name: 'More', exact: true }).first().click();
    await owner.page.getByRole('menuitem', { name: 'Statistics' }).click();
    await owner.page.getByRole('heading', { name: 'Statistics', exact: true }).waitFor();
  }

  test('a guest link and a sandboxed player on another website count, without a cookie', async (t) => {
    const link = new URL((await send('POST', `/videos/${video.id}/links`, {})).url).pathname;
    await visitor.visit(link);
    await play(visitor.page, 0, 4);
    await play(visitor.page, 22, 24);

    await send('PATCH', `/videos/${video.id}`, { visibility: 'unlisted' });
    const frame = `<iframe sandbox="allow-scripts" src="${visitor.base}/embed/${video.id}" width="640" height="360"></iframe>`;
    const site = createServer((_, response) => response.setHeader('content-type', 'text/html').end(frame));
    await once(site.listen(0, '127.0.0.1'), 'listening');
    t.after(() => site.close().closeAllConnections());
    await visitor.page.goto(`http://127.0.0.1:${site.address().port}/`);
    await play(visitor.page.frameLocator('iframe'), 0, 4);

    const { views, watched_ms } = await figures((found) => found.views >= 2 && found.watched_ms > 9_000);
    assert.equal(views, 2);
    assert.ok(watched_ms < 20_000, `${watched_ms} ms: the 18 skipped seconds must not count`);
    assert.deepEqual(await visitor.context.cookies(), []);
  });

  test('the curve appears with the fifth viewer, with its chapters, and works by keyboard', async () => {
    const { page } = owner;
    await openStatistics(`/v/${video.id}`);
    await page.getByText('The curve appears after five viewers').waitFor();
    for (const end_ms of [14_000, 18_000, 30_000]) {
      const played = [
        { start_ms: 0, end_ms },
        { start_ms: 11_000, end_ms: 13_000 },
      ];
      const data = { begins_view: true, played };
      assert.ok((await visitor.context.request.post(visitor.base + video.playback.played, { data })).ok());
    }
    await figures(({ views }) => views === 5);
    await page.reload();
    const curve = page.getByRole('slider', { name: 'What people watch' });
    await curve.focus();
    for (let presses = 0; presses < 8; presses += 1) await page.keyboard.press('PageUp');
    assert.equal(await curve.getAttribute('aria-valuetext'), '0:12 · 120% · <b>Exits</b>');
    assert.equal(await page.getByRole('main').getByRole('link', { name: 'Questions' }).getAttribute('href'), `/v/${video.id}?t=20`);

    const download = page.waitForEvent('download');
    await page.getByRole('link', { name: 'Download “What people watch” as CSV' }).click();
    assert.equal((await download).suggestedFilename(), 'Leaving the building - retention.csv');
    assert.match(await readFile(await (await download).path(), 'utf8'), /\r\n12075,<b>Exits<\/b>,6,120\r\n/);
    await owner.picture('statistics');
  });

  test('a due course is on the home page, and its list names who has not begun', async () => {
    const path = `/collections/${course.id}`;
    await send('PATCH', path, { takes_attendance: true, shared_with: { users: [PUPIL.name] } });
    await owner.visit(`/c/${course.id}`);
    await owner.page.getByRole('main').getByRole('button', { name: 'More', exact: true }).click();
    await owner.page.getByRole('menuitem', { name: /^Edit/ }).click();
    await owner.page.getByLabel('Due date').fill('2199-01-15T12:00');
    await owner.page.getByRole('button', { name: 'Save', exact: true }).click();
    await owner.page.getByText(/Due .*2199/).waitFor();
    await owner.visit('/');
    await owner.page.getByRole('heading', { name: 'Due dates' }).waitFor();
    await owner.picture('due-home');
    await openStatistics(`/c/${course.id}`);
    await owner.page
      .getByRole('list', { name: /^Not begun/ })
      .getByText('Ada Lovelace')
      .scrollIntoViewIfNeeded();
    await owner.picture('not-begun');
    await send('PATCH', path, { takes_attendance: false, due_at: null, shared_with: { users: [] } });
  });

  test('a person is recorded only while a note beside the video says so', async () => {
    const note = visitor.page.getByRole('note').filter({ hasText: 'see your name' });
    const record = owner.page.getByRole('switch', { name: 'Record who has watched' });
    const people = async () => (await send('GET', `/collections/${course.id}/attendance`)).items;
    await visitor.context.request.post(`${visitor.base}/api/v1/session`, { data: PUPIL });
    await visitor.visit(`/v/${video.id}`);
    await visitor.page.getByRole('heading', { name: video.title }).waitFor();

    await openStatistics(`/c/${course.id}`);
    await record.click();
    await owner.page.getByText('Nobody has watched since you turned it on.').waitFor();
    await play(visitor.page, 20, 24);
    await figures(({ views }) => views === 6);
    assert.deepEqual([await note.count(), await people()], [0, []], 'this page is older than the switch');

    for (const address of [`/embed/${video.id}`, `/v/${video.id}`]) {
      await visitor.visit(address);
      await note.waitFor();
      await visitor.picture(`attendance-note${address.startsWith('/embed') ? '-embed' : ''}`);
    }
    await visitor.page.evaluate(() => document.documentElement.requestFullscreen());
    const isOnTop = (element) => {
      const { x, y } = element.getBoundingClientRect();
      element.style.pointerEvents = 'auto';
      return element.contains(document.elementFromPoint(x + 20, y + 10));
    };
    assert.ok(await note.evaluate(isOnTop), 'full screen does not cover the note');
    await visitor.screenshot('attendance-note-full-screen');
    await play(visitor.page, 0, 4);
    const [{ videos }] = await until(people, (found) => found.length > 0);
    assert.ok(videos[0].percent >= 8 && videos[0].percent < 50, `${videos[0].percent} %`);
    await owner.page.reload();
    await owner.page.getByText('Ada Lovelace').click();
    await owner.page
      .getByRole('row')
      .filter({ hasText: /Ada Lovelace.*Leaving the building.*0 of 1/s })
      .waitFor();
    await owner.picture('attendance');
    await owner.audit('the statistics of a collection');

    await record.click();
    await owner.page.getByRole('button', { name: 'Stop and delete' }).click();
    await owner.page.getByText('Ada Lovelace').waitFor({ state: 'detached' });
    assert.deepEqual([await record.isChecked(), await people()], [false, []]);
    assert.deepEqual([owner.pageErrors, visitor.pageErrors, owner.foreignRequests], [[], [], []]);
  });

  const button = (name) => owner.page.getByRole('button', { name, exact: true });
  const entry = (name) => owner.page.getByRole('menuitem', { name });

  /** Clicks each element in turn, and returns the number of clicks that the page has received. */
  async function countClicks(...steps) {
    await owner.page.evaluate(() => addEventListener('pointerdown', () => (window.clicks = (window.clicks ?? 0) + 1), true));
    for (const step of steps) await (step.click?.() ?? step());
    return owner.page.evaluate(() => window.clicks);
  }

  for (const [width, group] of Object.entries({ phone: '7b', desktop: '7c' })) {
    test(`${width}: a course reaches a second class in 6 clicks, and 3 show who has not watched`, async () => {
      const { page } = owner;
      const title = `Safety ${group}`;
      const pupil = { name: `ben${group}`, password: PUPIL.password };
      await send('POST', '/users', { ...pupil, display_name: `Ben ${group}`, role: 'viewer', groups: [group] });
      await send('PATCH', `/videos/${video.id}`, { visibility: 'private' });
      await send('PATCH', `/collections/${course.id}`, { visibility: 'private', takes_attendance: true });
      await page.setViewportSize(WIDTHS[width]);
      await owner.visit(`/c/${course.id}`);
      const toShare = await countClicks(
        button('More'),
        entry('Use again'),
        () => page.getByLabel('Title of the new collection').and(page.locator(':focus')).waitFor(),
        () => page.keyboard.type(title),
        () => owner.screenshot(`use-again-${width}`),
        button('Create and share'),
        page.getByLabel('Add a person or group'),
        page.getByRole('option', { name: new RegExp(`^${group}`) }),
        button('Done'),
      );
      await page.getByText(`Who can watch: You and ${group}`).waitFor();
      assert.equal(toShare, 6);
      const copy = new URL(page.url()).pathname.split('/').pop();

      await owner.visit('/');
      const link = (name) => page.getByRole('main').getByRole('link', { name });
      assert.equal(await countClicks(link(title), link('Who has watched')), 2);
      const missing = page.getByRole('list', { name: 'Not begun: 1' }).getByText(`Ben ${group}`);
      assert.ok((await missing.boundingBox()).y < WIDTHS[width].height - 100, 'the name needs no scrolling');

      await visitor.context.request.post(`${visitor.base}/api/v1/session`, { data: pupil });
      await visitor.visit(`/c/${copy}`);
      await visitor.page.getByRole('link', { name: video.title }).click();
      await visitor.page.getByText(`The people who manage “${title}” see your name`).waitFor();
      await play(visitor.page, 0, 4);
      assert.equal(await visitor.page.getByText(course.title).count(), 0, 'no class learns of another one');
      await until(
        () => send('GET', `/collections/${copy}/attendance`),
        ({ items }) => items.length > 0,
      );
      await page.reload();
      await page
        .getByRole('row')
        .filter({ hasText: new RegExp(`Ben ${group}.*0 of 1`, 's') })
        .waitFor();
      assert.deepEqual((await send('GET', `/collections/${course.id}/attendance`)).items, []);
    });
  }

  test('a shortcut that the audience cannot see says so, and becomes a loan that its lender can end', async () => {
    const { page } = owner;
    const other = await send('POST', '/collections', { title: 'Drills' });
    await send('PATCH', `/collections/${other.id}`, { shared_with: { users: [PUPIL.name] } });
    await owner.visit(`/c/${course.id}`);
    await button(`More: ${video.title}`).click();
    await entry('Add to a collection').click();
    await page.getByLabel('Collection', { exact: true }).selectOption({ label: 'Drills' });
    await page.getByText('Who can watch through the loan: You and ada').waitFor();
    await page.getByRole('radio', { name: /^Shortcut/ }).check();
    await page.getByText('A shortcut gives the audience of “Drills” no access').waitFor();
    await owner.picture('loan-dialog');
    await button('Add a shortcut').click();
    await button('Open').click();
    await page.getByText('Not everybody here can watch it').waitFor();
    await owner.picture('loan-hidden');
    await button('Lend 1 video').click();
    await page.getByText('Lent', { exact: true }).waitFor();

    await button(`More: ${video.title}`).click();
    await entry('Set a later start').click();
    await page.getByLabel('Available from').fill('2199-01-15T12:00');
    await button('Save').click();
    await page.getByText('Lent, starts on 15 January 2199').waitFor();
    await button(`More: ${video.title}`).click();
    await entry('Share').click();
    await button('End the loan to Drills').waitFor();
    await owner.picture('loan-list');
    await button('End the loan to Drills').click();
    await button('Done').click();
    await page.getByText('Lent, starts').waitFor({ state: 'detached' });
  });

  test('an archived course warns of its deletion, and a video stops at its end', async () => {
    const { page } = owner;
    await owner.visit(`/c/${course.id}`);
    await button('More').click();
    await entry(/^Archive/).click();
    await page.getByText('Nothing is deleted, and everybody who could watch still can.').waitFor();
    await button('More').click();
    await entry('Delete the videos on a day').click();
    await page.getByLabel('Day of the deletion').fill(new Date(Date.now() + 10 * 86_400_000).toISOString().slice(0, 10));
    await owner.picture('deletion');
    await button('Save').click();
    await page.getByText('Videos will be deleted on').waitFor();
    await owner.picture('archived');
    await owner.visit('/');
    await page.getByText('The videos of 1 collection are about to be deleted').waitFor();
    await owner.picture('deletion-home');
    await owner.visit('/collections');
    await page.getByRole('heading', { name: 'Drills' }).waitFor();
    assert.equal(await page.getByRole('heading', { name: course.title }).count(), 0);
    await button('Archived').click();
    await page.getByRole('heading', { name: course.title }).click();
    await button('Bring back').click();
    await button('Change').click();
    await button('Do not delete').click();
    await page.locator('main .notice').first().waitFor({ state: 'detached' });

    // The visitor is still a pupil of 7c.
    await visitor.visit('/');
    await send('PATCH', `/videos/${video.id}`, { available_until: new Date(Date.now() + 4_000).toISOString() });
    await visitor.visit(`/v/${video.id}`);
    await visitor.page.getByText('Available until').waitFor();
    await visitor.page.getByRole('heading', { name: 'You cannot watch this video any more' }).waitFor();
    await page.reload();
    await page.locator('.card').getByText('Ended').waitFor();
    assert.deepEqual([owner.pageErrors, visitor.pageErrors], [[], []]);
  });
});
