/** A collection is created, ordered and shared, and its videos play in a row for a class, a guest and another website. */

import { button, heading, passwordField, readClipboard, visitOtherWebsite } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { ADA, ADMIN, WIDTHS } from './support/session.mjs';

const CLIPS = [
  { title: 'Clip 1', recorded_at: '2025-07-10T11:00:00Z', tags: ['Beach'] },
  { title: 'Clip 2', recorded_at: '2025-07-11T11:00:00Z' },
  { title: 'Clip 3', recorded_at: '2025-08-15T11:00:00Z', tags: ['Beach'] },
  { title: 'Clip 4', recorded_at: '2025-08-16T11:00:00Z' },
];
const TITLES = CLIPS.map(({ title }) => title);

const test = base.extend({
  /** The administrator, and the ids of her private clips. */
  library: async ({ installation, openSession }, use) => {
    const clips = await installation.withAccounts(ADMIN, { ...ADA, groups: ['Biology 101'] }).startWithShortVideos(CLIPS);
    const owner = await openSession({ as: ADMIN });
    await owner.send('PATCH', '/videos', { ids: clips, set: { owner: ADMIN.name, visibility: 'private' } });
    await use({ owner, clips });
  },
  /** The library, with all clips in one private collection. */
  summer: async ({ library: { owner, clips } }, use) => {
    const { id } = await owner.send('POST', '/collections', { title: 'Last summer' });
    await moveInto(owner, id, clips);
    await use({ owner, clips, id });
  },
});

const entriesOf = async (owner, id) => (await owner.send('GET', `/collections/${id}/videos`)).items;
const stopAutoplay = (page) => page.addInitScript(() => localStorage.setItem('collection-autoplay', 'off'));

async function moveInto(owner, collection, videos) {
  for (const video of videos) await owner.send('PATCH', `/videos/${video}`, { collection });
}

async function pick(page, menu, entry) {
  await button(page, menu).click();
  await page.getByRole('menuitem', { name: entry, exact: true }).click();
}

async function openShareDialog({ owner, id }, tab) {
  await owner.visit(`/c/${id}?share`);
  const dialog = owner.page.getByRole('dialog');
  await dialog.getByRole('tab', { name: tab }).click();
  return dialog;
}

/** Waits until an element stands still, and returns its centre. */
async function centreOf(locator) {
  await locator.hover({ trial: true });
  const { x, y, width, height } = await locator.boundingBox();
  return { x: x + width / 2, y: y + height / 2 };
}

test('a new collection gets videos, whose order changes with the keyboard, a mouse and a finger', async ({ library: { owner, clips } }) => {
  const { page } = owner;
  const handle = (number) => button(page, `Move Clip ${number}`);

  const id = await test.step('the owner creates the collection', async () => {
    await owner.visit('/collections');
    await button(page, 'New collection').click();
    await page.getByLabel('Title').fill('Last summer');
    await button(page, 'Create').click();
    await expect(heading(page, 'There are no videos here yet')).toBeVisible();
    return new URL(page.url()).pathname.split('/').pop();
  });

  async function expectOrder(...numbers) {
    const titles = numbers.map((number) => `Clip ${number}`);
    await expect.poll(async () => (await entriesOf(owner, id)).map(({ title }) => title)).toEqual(titles);
  }

  await test.step('a public video that moves in becomes private', async () => {
    await moveInto(owner, id, clips.slice(0, 3));
    await owner.send('PATCH', `/videos/${clips[3]}`, { visibility: 'public' });
    await owner.visit('/videos');
    await pick(page, 'More: Clip 4', 'Add to a collection');
    await page.getByLabel('Collection', { exact: true }).selectOption({ label: 'Last summer' });
    await expect(page.getByText('1 video stays visible to more people than the collection')).toBeVisible();
    await owner.picture('collection-move');
    await button(page, 'Move it here').click();
    await expect(page.getByText('“Clip 4” is in “Last summer” now.')).toBeVisible();
    await expectOrder(1, 2, 3, 4);
    expect((await entriesOf(owner, id))[3].visibility).toBe('private');
  });

  await test.step('the keyboard', async () => {
    await owner.visit(`/c/${id}`);
    await button(page, 'Change the order').click();
    await handle(1).focus();
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('ArrowDown');
    await expectOrder(2, 3, 1, 4);
  });

  await test.step('a mouse', async () => {
    const to = await centreOf(handle(3));
    await handle(1).hover();
    await page.mouse.down();
    await page.mouse.move(to.x, to.y, { steps: 3 });
    await page.mouse.up();
    await expectOrder(2, 1, 3, 4);
    await owner.picture('collection-order');
  });

  await test.step('a finger', async () => {
    await page.setViewportSize(WIDTHS.phone);
    await handle(1).evaluate((element) => element.scrollIntoView({ block: 'center' }));
    const from = await centreOf(handle(1));
    const to = await centreOf(handle(2));
    const touch = await owner.context.newCDPSession(page);
    await touch.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [from] });
    await touch.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: [to] });
    await touch.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await expectOrder(1, 2, 3, 4);
  });
});

test('three clicks share a collection with a class, whose pupils watch it in a row', async ({
  summer: { owner, clips, id },
  openSession,
}) => {
  const { page } = owner;

  await test.step('the owner shares and pins it', async () => {
    await owner.visit(`/c/${id}`);
    await button(page, 'Share').click();
    await page.getByLabel('Add a person or group').click();
    await page.getByRole('option', { name: /Biology 101/ }).click();
    await expect(page.getByText('Who can watch: You and Biology 101')).toBeVisible();
    await owner.picture('collection-share');
    await button(page, 'Done').click();
    await pick(page, 'More', 'Follow');
    await expect(page.getByRole('navigation').getByRole('link', { name: 'Last summer' })).toBeVisible();
    await owner.picture('collection');
    await owner.audit('a collection');
  });

  await test.step('the search finds a tag, and a video says why people can watch it', async () => {
    await page.getByLabel('Search in this collection').fill('beach');
    await expect.poll(async () => (await page.locator('.result h2').allInnerTexts()).sort()).toEqual(['Clip 1', 'Clip 3']);
    await stopAutoplay(page);
    await owner.visit(`/v/${clips[2]}`);
    await expect(page.getByText('You and Biology 101')).toBeVisible();
    await expect(page.getByText('Recorded on 15 August 2025')).toBeVisible();
    await button(page, 'Save').click();
    await expect(button(page, 'Saved')).toBeVisible();
    await owner.picture('collection-watch');
  });

  await test.step('the lists of a tag and of the saved videos have it', async () => {
    const headings = page.locator('main :is(h2, h3)');
    await page.getByRole('link', { name: 'Beach' }).click();
    await page.getByLabel('Order').selectOption('recorded');
    await expect(headings).toHaveText(['2025', 'Clip 3', 'Clip 1']);
    await page.getByRole('button', { name: 'Small pictures' }).click();
    await expect(headings).toHaveText(['August 2025', 'Clip 3', 'July 2025', 'Clip 1']);
    await owner.picture('videos-by-month');
    await page.getByRole('link', { name: 'Collections' }).click();
    await page.getByRole('link', { name: 'Saved' }).click();
    await expect(headings).toHaveText(['Clip 3']);
  });

  const pupil = await openSession({ as: ADA });
  const resume = pupil.page.getByRole('link', { name: 'Continue: Clip 3' });

  await test.step('the collection continues after the video that a pupil has finished', async () => {
    await stopAutoplay(pupil.page);
    await pupil.visit('/');
    await pupil.page.getByRole('link', { name: 'Clip 2' }).click();
    await expect(pupil.page.locator('aside .title')).toHaveText(['Clip 3', 'Clip 4']);
    await expect(pupil.page.locator('video')).toHaveJSProperty('ended', true);
    // The next page waits only a moment for the server to store the position.
    await expect.poll(async () => (await pupil.send('GET', `/collections/${id}`)).last_watched).toBe(clips[1]);
    await pupil.page.getByRole('link', { name: 'From Last summer' }).click();
    await expect(resume).toBeVisible();
    await expect(button(pupil.page, 'Change the order')).toHaveCount(0);
  });

  await test.step('autoplay goes on to the last video', async () => {
    await resume.click();
    await pupil.page.getByRole('switch', { name: 'Autoplay' }).click();
    await expect(heading(pupil.page.locator('article'), 'Clip 4')).toBeVisible();
    await expect(pupil.page.getByText('This is the last video.')).toBeVisible();
  });
});

test('the clips play in a row for a guest on a phone, and on another website', async ({ summer, openSession }) => {
  const { owner, clips, id } = summer;
  const guest = await openSession();
  const { page } = guest;
  await owner.context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await owner.send('PATCH', `/collections/${id}`, { shared_with: { groups: ['Biology 101'] } });

  await test.step('the owner creates one link', async () => {
    const dialog = await openShareDialog(summer, 'Guest links');
    await dialog.getByLabel('Password').fill('summer 2025');
    await button(dialog, 'Create and copy').click();
    await expect(dialog.getByText('The new link is copied.')).toBeVisible();
    await button(dialog, 'Done').click();
    await expect(owner.page.getByText('You, Biology 101 and guests with a link')).toBeVisible();
  });

  await test.step('one tap plays all clips', async () => {
    await page.setViewportSize(WIDTHS.phone);
    await page.goto(await readClipboard(owner.page));
    await passwordField(page).fill('summer 2025');
    await button(page, 'Watch').click();
    await expect(heading(page, 'Clip 1')).toBeVisible();
    await page.evaluate(() => {
      window.played = new Set();
      addEventListener('playing', () => window.played.add(document.querySelector('.about h2').textContent), true);
    });
    await page.locator('.big-play').click();
    await expect.poll(() => page.evaluate(() => [...window.played])).toEqual(TITLES);
    await guest.picture('collection-guest');
    await guest.audit('a guest link of a collection');
  });

  await test.step('another website goes on to the next clip', async () => {
    const dialog = await openShareDialog(summer, 'Website');
    await button(dialog, 'Create the code').click();
    await visitOtherWebsite(guest, await dialog.getByLabel('HTML code').inputValue());
    const choice = page.frameLocator('iframe').getByLabel('Videos', { exact: true });
    await choice.selectOption({ label: '3. Clip 3' });
    await expect(choice).toHaveValue(clips[3]);
    await guest.screenshot('collection-embed');
  });

  await test.step('the player shows nothing without the link', async () => {
    await guest.visit(`/embed/c/${id}`);
    await expect(page.getByText('These videos are not available.')).toBeVisible();
  });
});

test('a collection marks videos that reach further, and deleting it keeps them', async ({ summer, openSession }) => {
  const { owner, clips, id } = summer;
  const { page } = owner;
  const marks = page.locator('.card .audience');

  await test.step('a public video in a private collection can be made private, with undo', async () => {
    const publicMarks = marks.filter({ hasText: 'Everyone' });
    const makePrivate = button(page, 'Make it private, so that the collection decides');
    await owner.send('PATCH', `/videos/${clips[0]}`, { visibility: 'public' });
    await openShareDialog(summer, 'People');
    await expect(publicMarks).toHaveCount(1);
    await makePrivate.click();
    await expect(publicMarks).toHaveCount(0);
    await button(page.locator('.notice', { hasText: '1 video is private now.' }), 'Undo').click();
    await expect(publicMarks).toHaveCount(1);
    await makePrivate.click();
    await expect(publicMarks).toHaveCount(0);
    await expect.poll(async () => (await entriesOf(owner, id))[0].visibility).toBe('private');
  });

  await test.step('a public collection has no locks', async () => {
    await owner.send('PATCH', `/collections/${id}`, { visibility: 'public' });
    await owner.visit('/videos');
    await expect(heading(page, 'Clip 1')).toBeVisible();
    await expect(marks).toHaveCount(0);
    const visitor = await openSession();
    await visitor.visit(`/embed/c/${id}`);
    await expect(visitor.page.locator('.big-play')).toBeVisible();
  });

  await test.step('the owner downloads and deletes the collection', async () => {
    await owner.visit('/collections');
    await expect(heading(page, 'Last summer')).toBeVisible();
    await owner.picture('collections');
    await heading(page, 'Last summer').click();
    await pick(page, 'More', 'Download as ZIP');
    await owner.picture('download-zip');
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: /^Best quality/ }).click()]);
    expect(download.suggestedFilename()).toMatch(/^Last.summer\.zip$/);
    await pick(page, 'More', 'Delete the collection');
    await button(page, 'Delete the collection').click();
    await expect(heading(page, 'There are no collections yet')).toBeVisible();
    expect((await owner.send('GET', `/videos/${clips[0]}`)).collection).toBeNull();
  });
});
