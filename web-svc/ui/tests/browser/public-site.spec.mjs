/** A club publishes under a channel, and a stranger finds it and follows it. */

import { button, fillSignIn, heading } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { ENCODING_MS, prepared } from './support/installation.mjs';
import { ADA, ADMIN, WIDTHS } from './support/session.mjs';

const NAME = 'Mira <b>Builds</b>';
const CLIPS = [
  { title: 'Sharpening chisels', tags: ['Wood'] },
  { title: 'A dovetail joint', tags: ['Wood'] },
  { title: 'Mending a toaster', tags: ['Repair'] },
];

const test = base.extend({
  /** The administrator, and the ids of her public clips. */
  library: async ({ installation, openSession }, use) => {
    const clips = await installation.withAccounts(ADMIN, ADA).startWithShortVideos(CLIPS);
    const owner = await openSession({ as: ADMIN });
    await owner.send('PATCH', '/videos', { ids: clips, set: { owner: ADMIN.name, visibility: 'public' } });
    await use({ owner, clips });
  },
  /** The library in a channel, with a collection of the first two clips. */
  club: async ({ library: { owner, clips } }, use) => {
    const { user } = await owner.send('GET', '/session');
    await owner.send('PUT', `/users/${user.id}/channel`, { handle: 'mira', name: NAME, about: 'We repair things, and show how.' });
    await owner.send('PATCH', '/videos', { ids: clips, set: { in_channel: true } });
    const { id } = await owner.send('POST', '/collections', { title: 'Woodworking', visibility: 'public' });
    await owner.send('PATCH', '/videos', { ids: clips.slice(0, 2), set: { collection: id } });
    await use({ owner, clips, series: id });
  },
});

const link = (within, name) => within.getByRole('link', { name, exact: true });
const stopAutoplay = (page) => page.addInitScript(() => localStorage.setItem('collection-autoplay', 'off'));

test('a creator makes a channel, and fills it with earlier videos', async ({ library: { owner } }) => {
  const { page } = owner;
  await owner.visit('/account');
  await button(page, 'Create a channel').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Public name').fill('Mira Müller');
  await expect(dialog.getByLabel('Handle')).toHaveValue('mira-muller');
  await owner.picture('channel-form');
  await owner.audit('the form of a channel');
  await button(dialog, 'Create a channel').click();
  await expect(page).toHaveURL(/\/@mira-muller$/);
  await expect(heading(page, 'No videos yet')).toBeVisible();

  await owner.visit('/studio');
  await page.getByRole('checkbox', { name: /Select all/ }).check();
  await button(page, 'Add to my channel').click();
  await expect(page.getByText('3 videos are in your channel.')).toBeVisible();
  await owner.visit('/@mira-muller');
  await expect(page.locator('main li[data-video]')).toHaveCount(3);
});

for (const [device, viewport] of Object.entries(WIDTHS)) {
  test(`from one video, a visitor on a ${device} reaches its author, another video and a feed`, async ({
    club: { clips },
    openSession,
  }) => {
    const visitor = await openSession();
    const { page } = visitor;
    await page.setViewportSize(viewport);
    await stopAutoplay(page);
    const open = () => visitor.visit(`/v/${clips[2]}`);

    await open();
    const feed = await page.request.get(new URL(await link(page, 'RSS').getAttribute('href'), page.url()).href);
    expect(await feed.text()).toContain('<title>Mending a toaster</title>');
    await page.getByRole('link', { name: /A dovetail joint/ }).click();
    await expect(heading(page, 'A dovetail joint')).toBeVisible();
    await open();
    await page.locator('main a[href="/@mira"]').first().click();
    await expect(heading(page, NAME)).toBeVisible();
  });
}

test('a visitor finds a channel, follows it, and sees its videos first', async ({ club: { clips }, openSession }) => {
  const visitor = await openSession();
  const { page } = visitor;
  await stopAutoplay(page);
  await visitor.visit(`/v/${clips[1]}`);
  await expect(link(page, 'Follow')).toBeVisible();
  await expect(page.locator('aside').getByRole('link', { name: /Mending a toaster/ })).toBeVisible();
  await visitor.picture('channel-video');
  await visitor.audit('a video of a channel');

  await visitor.visit('/');
  await page.getByRole('combobox', { name: 'Search' }).fill('woodw');
  await expect(page.getByRole('option', { name: /Woodworking/ })).toBeVisible();
  await visitor.visit('/search?q=mira');
  await page.locator('main a[href="/@mira"]').first().waitFor();
  await visitor.picture('channel-found');
  await visitor.audit('a channel in the search');
  await page.locator('main a[href="/@mira"]').first().click();
  await expect(heading(page, 'Woodworking')).toBeVisible();
  await visitor.picture('channel');
  await visitor.audit('a channel');

  await link(page, 'Follow').click();
  await fillSignIn(page, ADA);
  await expect(button(page, 'Following')).toBeVisible();
  await visitor.visit('/');
  await expect(page.locator('main h2').first()).toHaveText('New from those you follow');
});

test('the front door shows what the administrator has chosen', async ({ club: { owner, clips, series }, openSession }) => {
  await owner.visit('/settings');
  await owner.page.getByLabel('Introduction').fill('A repair café in the old fire station.');
  await owner.page.getByLabel('About page').fill('We meet on Saturdays.');
  await owner.page.getByRole('switch', { name: 'Show view counts' }).check();
  await button(owner.page, 'Save').click();
  await expect(button(owner.page, 'Save')).toBeDisabled();
  await owner.picture('public-settings');
  for (const address of [`/v/${clips[2]}`, `/c/${series}`]) {
    await owner.visit(address);
    await button(owner.page.getByRole('main'), 'More').first().click();
    await owner.page.getByRole('menuitem', { name: 'Feature on Home' }).click();
    await expect(owner.page.getByText('Home features it now')).toBeVisible();
  }
  await owner.send('POST', '/streams', { title: 'Open evening', visibility: 'public', starts_at: new Date(Date.now() + 86_400_000) });

  const visitor = await openSession();
  const { page } = visitor;
  await visitor.visit('/');
  await expect(page.getByText('A repair café in the old fire station.')).toBeVisible();
  await expect(page.locator('section', { has: heading(page, 'Featured') }).getByRole('heading', { level: 3 })).toHaveText([
    'Mending a toaster',
    'Woodworking',
  ]);
  await expect(page.getByRole('link', { name: /Open evening/ })).toBeVisible();
  await visitor.picture('front-door');
  await visitor.audit('the front door');
  await link(page, 'Repair').click();
  await expect(page.locator('main li[data-video]')).toHaveCount(1);
  await visitor.visit('/about');
  await expect(page.getByText('We meet on Saturdays.')).toBeVisible();
  await visitor.audit('the About page');
  await visitor.visit('/channels');
  await expect(page.getByText(NAME)).toBeVisible();
  await visitor.picture('channels');
  await visitor.audit('the list of channels');
});

test('a prepared video stays hidden until its maker publishes it', async ({ admin, openSession }) => {
  const { page } = admin;
  const visitor = await openSession();
  const titles = async () => (await visitor.send('GET', '/videos')).items.map(({ title }) => title);
  await admin.send('PATCH', '/site', { default_visibility: 'public' });
  await admin.visit('/upload');
  await page.getByRole('switch', { name: 'Let me prepare new videos before I publish them' }).check();
  await page.getByLabel('Video files').setInputFiles(prepared('short.mp4'));
  await expect(page.locator('li[data-stage]')).toContainText('Not published yet', { timeout: ENCODING_MS });
  await page.getByLabel('Title').fill('A fine title');
  await admin.picture('publish-step');
  await admin.audit('a video before its publication');
  expect(await titles()).toEqual([]);

  await button(page, 'Publish').click();
  await expect.poll(titles).toEqual(['A fine title']);
});
