/** People watch a course on its page, with a guest link and on another website, and its owner reads the statistics. */

import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { preventAutoplay } from './support/autoplay.mjs';
import { countClicks } from './support/clicks.mjs';
import { button } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { ADA, ADMIN, WIDTHS } from './support/session.mjs';

const TITLE = 'Leaving the building';
const COURSE = 'Fire safety';
const DURATION_S = 20;
const PUPIL = { ...ADA, display_name: 'Ada Lovelace', groups: ['7b'] };
const HOUR_MS = 3_600_000;

const test = base.extend({
  /** A course for everybody with an account. `video` and `course` are ids. */
  school: async ({ installation, openSession }, use) => {
    const description = '0:00 Welcome\n0:05 <b>Exits</b>\n0:15 Questions';
    const video = await installation.withAccounts(ADMIN, PUPIL).startWithVideo({ title: TITLE, description });
    const owner = await openSession({ as: ADMIN });
    await preventAutoplay(owner);
    const { id: course } = await owner.send('POST', '/collections', { title: COURSE, visibility: 'internal' });
    await owner.send('PATCH', `/videos/${video}`, { visibility: 'private', collection: course });

    async function readCommitted(address) {
      await installation.round('commit statistics');
      return owner.send('GET', address);
    }
    const figures = () => readCommitted(`/videos/${video}/statistics`);
    const attendees = async (collection) => (await readCommitted(`/collections/${collection}/attendance`)).items;
    await use({ owner, page: owner.page, video, course, figures, attendees });
  },

  /** Ada of class 7b. */
  pupil: async ({ school: { owner }, openSession }, use) => {
    const pupil = await openSession({ as: PUPIL, origin: owner.base });
    await preventAutoplay(pupil);
    await use(pupil);
  },

  /** The origin of another website, which shows the video in a sandboxed frame. */
  otherSite: async ({ school: { owner, video } }, use) => {
    const frame = `<iframe sandbox="allow-scripts" src="${owner.base}/embed/${video}" width="640" height="360"></iframe>`;
    const site = createServer((_, response) => response.setHeader('content-type', 'text/html').end(frame));
    await once(site.listen(0, '127.0.0.1'), 'listening');
    await use(`http://127.0.0.1:${site.address().port}`);
    site.close().closeAllConnections();
  },
});

test('a guest link and a sandboxed player on another website count, without a cookie', async ({ school, otherSite, openSession }) => {
  const { owner, video, figures } = school;
  const guest = await openSession();
  await preventAutoplay(guest);
  const link = await owner.send('POST', `/videos/${video}/links`, {});
  await guest.visit(new URL(link.url).pathname);
  let played_s = await play(guest.page, 0, 4);
  played_s += await play(guest.page, 14, 16);

  await owner.send('PATCH', `/videos/${video}`, { visibility: 'unlisted' });
  await guest.page.goto(otherSite);
  played_s += await play(guest.page.frameLocator('iframe'), 0, 4);

  await expect(async () => {
    const { views, watched_ms } = await figures();
    expect(views).toBe(2);
    expect(Math.abs(watched_ms / 1000 - played_s), 'the skipped seconds do not count').toBeLessThan(1);
  }).toPass();
  expect(await guest.context.cookies()).toEqual([]);
  guest.foreignRequests = guest.foreignRequests.filter((address) => !address.startsWith(`${otherSite}/`));
});

test('the curve appears with the fifth viewer, with its chapters, and works by keyboard', async ({ school }) => {
  const { owner, page, video, figures } = school;
  await owner.send('PATCH', `/videos/${video}`, { visibility: 'unlisted' });
  const { playback } = await (await fetch(`${owner.base}/api/v1/videos/${video}`)).json();
  async function reportView(...played) {
    const body = JSON.stringify({ begins_view: true, played });
    const answer = await fetch(owner.base + playback.played, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
    expect(answer.status).toBe(204);
  }
  for (const end_ms of [10_000, 12_000, 14_000, 20_000]) await reportView({ start_ms: 0, end_ms });
  expect(await figures()).toMatchObject({ views: 4 });
  await openStatistics(owner, `/v/${video}`);
  await expect(page.getByText('The curve appears after five viewers')).toBeVisible();

  await reportView({ start_ms: 0, end_ms: 10_000 }, { start_ms: 7_000, end_ms: 9_000 });
  expect(await figures()).toMatchObject({ views: 5 });
  await page.reload();
  const curve = page.getByRole('slider', { name: 'What people watch' });
  for (let count = 0; count < 8; count++) await curve.press('PageUp');
  await expect(curve).toHaveAttribute('aria-valuetext', '0:08 · 120% · <b>Exits</b>');
  await expect(page.getByRole('main').getByRole('link', { name: 'Questions' })).toHaveAttribute('href', `/v/${video}?t=15`);

  const downloading = page.waitForEvent('download');
  await page.getByRole('link', { name: 'Download “What people watch” as CSV' }).click();
  const download = await downloading;
  expect(download.suggestedFilename()).toBe(`${TITLE} - retention.csv`);
  expect(await readFile(await download.path(), 'utf8')).toMatch(/\r\n80\d\d,<b>Exits<\/b>,6,120\r\n/);
  await owner.picture('statistics');
});

test('a course records who has watched', async ({ school: { owner, page, video, course, figures, attendees }, pupil }) => {
  const note = pupil.page.getByRole('note').filter({ hasText: 'see your name' });
  const record = page.getByRole('switch', { name: 'Record who has watched' });
  await owner.send('PATCH', `/collections/${course}`, { shared_with: { users: [PUPIL.name] } });

  await test.step('a page that is older than the switch has no note, and records nobody', async () => {
    await pupil.visit(`/v/${video}`);
    await expect(pupil.page.getByRole('heading', { name: TITLE })).toBeVisible();
    await openStatistics(owner, `/c/${course}`);
    await record.click();
    await expect(page.getByText('Nobody has watched since you turned it on.')).toBeVisible();
    // Playing after a pause asks for the video again, and the answer would bring the note.
    await pupil.page.route(`**/api/v1/videos/${video}`, () => undefined);
    await play(pupil.page, 10, 14);
    await expect.poll(figures).toMatchObject({ views: 1 });
    await expect(note).toHaveCount(0);
    expect(await attendees(course)).toEqual([]);
    await pupil.page.unrouteAll({ behavior: 'ignoreErrors' });
  });

  await test.step('a due course is on the home page, and its list names who has not begun', async () => {
    await owner.visit(`/c/${course}`);
    await pickFromMenu(page, 'More', /^Edit/);
    await page.getByLabel('Watch by').fill('2199-01-15T12:00');
    await button(page, 'Save').click();
    await expect(page.getByText(/Watch by .*2199/)).toBeVisible();
    await owner.visit('/');
    await expect(page.getByRole('heading', { name: 'Due dates' })).toBeVisible();
    await owner.picture('due-home');
    await openStatistics(owner, `/c/${course}`);
    const missing = page.getByRole('list', { name: /^Not begun/ });
    await expect(missing).toContainText('Ada Lovelace');
    await missing.scrollIntoViewIfNeeded();
    await owner.picture('not-begun');
  });

  await test.step('a note beside the video says so, also in an embedded player and in full screen', async () => {
    await pupil.visit(`/embed/${video}`);
    await expect(note).toBeVisible();
    await pupil.picture('attendance-note-embed');
    await pupil.visit(`/v/${video}`);
    await expect(note).toBeVisible();
    await pupil.picture('attendance-note');
    await pupil.page.evaluate(() => document.documentElement.requestFullscreen());
    await expect(pupil.page.locator(':fullscreen')).toBeAttached();
    await expect.poll(() => note.evaluate(isOnTop), 'full screen does not cover the note').toBe(true);
    await pupil.screenshot('attendance-note-full-screen');
  });

  await test.step('the owner sees the share that the person has played', async () => {
    const percent = ((await play(pupil.page, 0, 4)) / DURATION_S) * 100;
    await expect(async () => {
      const [{ videos }] = await attendees(course);
      expect(Math.abs(videos[0].percent - percent)).toBeLessThanOrEqual(5);
    }).toPass();
    await page.reload();
    await page.getByText('Ada Lovelace').click();
    await expect(page.getByRole('row').filter({ hasText: 'Ada Lovelace' })).toContainText(/Leaving the building.*0 of 1/s);
    await owner.picture('attendance');
    await owner.audit('the statistics of a collection');
  });

  await test.step('the switch deletes the records', async () => {
    await record.click();
    await button(page, 'Stop and delete').click();
    await expect(record).not.toBeChecked();
    await expect(page.getByText('Ada Lovelace')).toHaveCount(0);
    expect(await attendees(course)).toEqual([]);
  });
});

for (const [device, viewport] of Object.entries(WIDTHS)) {
  test(`on a ${device}, a course reaches a second class in 6 clicks, and 3 show who has not watched`, async ({ school, pupil }) => {
    const { owner, page, course, attendees } = school;
    const title = 'Safety 7b';
    await owner.send('PATCH', `/collections/${course}`, { visibility: 'private', takes_attendance: true });
    await page.setViewportSize(viewport);
    await owner.visit(`/c/${course}`);
    const clicksToShare = await countClicks(page);
    await pickFromMenu(page, 'More', 'Use again');
    await expect(page.getByLabel('Title of the new collection')).toBeFocused();
    await page.keyboard.type(title);
    await owner.screenshot(`use-again-${device}`);
    await button(page, 'Create and share').click();
    await page.getByLabel('Add a person or group').click();
    await page.getByRole('option', { name: /^7b/ }).click();
    await button(page, 'Done').click();
    await expect(page.getByText('Who can watch: You and 7b')).toBeVisible();
    expect(await clicksToShare()).toBe(6);
    const copy = new URL(page.url()).pathname.split('/').pop();

    // The first of the three clicks leads to the home page.
    await owner.visit('/');
    const clicksToList = await countClicks(page);
    await page.getByRole('main').getByRole('link', { name: title }).click();
    await page.getByRole('main').getByRole('link', { name: 'People' }).click();
    expect(await clicksToList()).toBe(2);
    const missing = page.getByRole('list', { name: 'Not begun: 1' }).getByText('Ada Lovelace');
    await expect.poll(async () => (await missing.boundingBox()).y, 'the name needs no scrolling').toBeLessThan(viewport.height - 100);

    await pupil.visit(`/c/${copy}`);
    await pupil.page.getByRole('link', { name: TITLE }).click();
    await expect(pupil.page.getByText(`The people who manage “${title}” see your name`)).toBeVisible();
    await play(pupil.page, 0, 4);
    await expect(pupil.page.getByText(COURSE), 'no class learns of another one').toHaveCount(0);
    await expect.poll(() => attendees(copy)).toHaveLength(1);
    await page.reload();
    await expect(page.getByRole('row').filter({ hasText: 'Ada Lovelace' })).toContainText('0 of 1');
    expect(await attendees(course)).toEqual([]);
  });
}

test('a loan, a course and a video each come to an end', async ({ installation, school: { owner, page, video, course }, pupil }) => {
  await owner.send('POST', '/collections', { title: 'Drills', shared_with: { users: [PUPIL.name] } });
  await owner.send('PATCH', `/collections/${course}`, { visibility: 'private' });
  const videoMenu = `More: ${TITLE}`;

  await test.step('a shortcut that the audience cannot see says so, and becomes a loan', async () => {
    await owner.visit(`/c/${course}`);
    await pickFromMenu(page, videoMenu, 'Add to a collection');
    await page.getByLabel('Collection', { exact: true }).selectOption({ label: 'Drills' });
    await expect(page.getByText('Who can then watch it, too: You and ada')).toBeVisible();
    await page.getByRole('radio', { name: /^Only list it here/ }).check();
    await expect(page.getByText('Nobody in “Drills” gains access this way')).toBeVisible();
    await owner.picture('loan-dialog');
    await button(page, 'Only list it here').click();
    await button(page, 'Open').click();
    await expect(page.getByText('Not everybody here can watch it')).toBeVisible();
    await owner.picture('loan-hidden');
    await button(page, 'Show 1 video to everybody here').click();
    await expect(page.getByText('Also shown here', { exact: true })).toBeVisible();
  });

  await test.step('a loan gets a later start, and its lender ends it', async () => {
    await pickFromMenu(page, videoMenu, 'Set a later start');
    await page.getByLabel('Available from').fill('2199-01-15T12:00');
    await button(page, 'Save').click();
    await expect(page.getByText('Shown here from 15 January 2199')).toBeVisible();
    await pickFromMenu(page, videoMenu, 'Share');
    await expect(button(page, 'Stop showing it in Drills')).toBeVisible();
    await owner.picture('loan-list');
    await button(page, 'Stop showing it in Drills').click();
    await button(page, 'Done').click();
    await expect(page.getByText('Shown here from')).toHaveCount(0);
  });

  await test.step('an archived course warns of its deletion', async () => {
    await owner.visit(`/c/${course}`);
    await pickFromMenu(page, 'More', /^Archive/);
    await expect(page.getByText('Nothing is deleted, and everybody who could watch still can.')).toBeVisible();
    await pickFromMenu(page, 'More', 'Delete the videos on a day');
    await page.getByLabel('Day of the deletion').fill(new Date(Date.now() + 10 * 24 * HOUR_MS).toISOString().slice(0, 10));
    await owner.picture('deletion');
    await button(page, 'Save').click();
    await expect(page.getByText('Videos will be deleted on')).toBeVisible();
    await owner.picture('archived');
    await owner.visit('/');
    await expect(page.getByText('The videos of 1 collection are about to be deleted')).toBeVisible();
    await owner.picture('deletion-home');
  });

  await test.step('the course comes back from the archive, and keeps its videos', async () => {
    await owner.visit('/collections');
    await expect(page.getByRole('heading', { name: 'Drills' })).toBeVisible();
    await expect(page.getByRole('heading', { name: COURSE })).toHaveCount(0);
    await button(page, 'Archived').click();
    await page.getByRole('heading', { name: COURSE }).click();
    await button(page, 'Bring back').click();
    await button(page, 'Change').click();
    await button(page, 'Do not delete').click();
    await expect(page.locator('main .notice')).toHaveCount(0);
  });

  await test.step('a borrowed video stops at its end, while its page is open', async () => {
    const borrower = await owner.send('POST', '/collections', { title: 'Safety 7b', shared_with: { groups: ['7b'] } });
    await owner.send('POST', `/collections/${borrower.id}/videos`, { ids: [video], lend: true });
    await owner.send('PATCH', `/videos/${video}`, { available_until: new Date(Date.now() + HOUR_MS).toISOString() });
    await pupil.page.clock.install();
    await pupil.visit(`/v/${video}`);
    await expect(pupil.page.getByText('Available until')).toBeVisible();
    const skipped_ms = HOUR_MS + 5_000;
    await installation.pass(skipped_ms / 1000);
    await pupil.page.clock.fastForward(skipped_ms);
    await expect(pupil.page.getByRole('heading', { name: 'You cannot watch this video any more' })).toBeVisible();
    await page.clock.setSystemTime(Date.now() + skipped_ms);
    await page.reload();
    await expect(page.locator('.card').getByText('Ended')).toBeVisible();
  });
});

/** Plays from one time past another, and returns the played seconds. They are more on a busy machine, which pauses late. */
async function play(frame, from_s, to_s) {
  const media = frame.locator('video');
  await expect.poll(() => media.evaluate((video) => video.readyState)).toBeGreaterThan(0);
  const end_s = await media.evaluate(
    async (video, [from, to]) => {
      Object.assign(video, { muted: true, playbackRate: 2, currentTime: from });
      const pauseAtEnd = () => video.currentTime >= to && video.pause();
      const paused = new Promise((resolve) => video.addEventListener('pause', resolve, { once: true }));
      await video.play();
      video.addEventListener('timeupdate', pauseAtEnd);
      await paused;
      video.removeEventListener('timeupdate', pauseAtEnd);
      return video.currentTime;
    },
    [from_s, to_s],
  );
  return end_s - from_s;
}

async function pickFromMenu(page, menu, entry) {
  await page.getByRole('main').getByRole('button', { name: menu, exact: true }).first().click();
  await page.getByRole('menuitem', { name: entry }).click();
}

async function openStatistics(owner, address) {
  await owner.visit(address);
  await pickFromMenu(owner.page, 'More', 'Statistics');
  await expect(owner.page.getByRole('heading', { name: 'Statistics', exact: true })).toBeVisible();
}

/** Runs in the page. Returns true if nothing covers the element. */
function isOnTop(element) {
  const { x, y } = element.getBoundingClientRect();
  element.style.pointerEvents = 'auto';
  return element.contains(document.elementFromPoint(x + 20, y + 10));
}
