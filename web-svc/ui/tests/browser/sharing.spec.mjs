/** The share dialog. People without an account watch through guest links and on other websites. */

import { button, heading, holdUndo, passwordField, readClipboard, visitOtherWebsite } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { expectJump, expectPlayer, pauseAt, playFrom, untilLoaded } from './support/playback.mjs';
import { ADMIN, WIDTHS } from './support/session.mjs';

const LINK_PASSWORD = 'summer 2026';
const TITLE = 'Summer concert';
/** The value of `HTMLTrackElement.LOADED`. */
const TRACK_LOADED = 2;

const test = base.extend({
  /** The administrator, who is signed in and owns a private video. */
  shared: async ({ installation, openSession }, use) => {
    const video = await installation
      .withAccounts(ADMIN)
      .startWithVideo({ title: TITLE, description: 'The end begins at 0:08.', visibility: 'private' });
    const owner = await openSession({ as: ADMIN });
    await owner.context.grantPermissions(['clipboard-read', 'clipboard-write']);
    await owner.send('PATCH', `/videos/${video}`, { owner: ADMIN.name });
    await use({ video, owner });
  },
});

const dialogOf = (page) => page.getByRole('dialog', { name: /^Share/ });
const unfold = (dialog) => dialog.getByRole('group', { name: 'Who can watch' }).getByRole('button').click();
const chosenPeople = (dialog) => dialog.getByRole('radio', { name: /^Only people I choose/ });
const everyone = (dialog) => dialog.getByRole('radio', { name: /^Everyone(?! with)/ });

async function openShareDialog({ video, owner }, tab) {
  await owner.visit(`/v/${video}`);
  await button(owner.page, 'Share').click();
  const dialog = dialogOf(owner.page);
  await dialog.getByRole('tab', { name: tab }).click();
  return dialog;
}

/** Creates a guest link with a password in the open dialog, and returns its address as the server has sent it. */
async function createGuestLink(page) {
  const dialog = dialogOf(page);
  await dialog.getByLabel('Name of the link').fill('Grandparents');
  await dialog.getByLabel('Password').fill(LINK_PASSWORD);
  const created = page.waitForResponse((answer) => answer.url().endsWith('/links') && answer.request().method() === 'POST');
  await button(dialog, 'Create and copy').click();
  await expect(dialog.getByRole('listitem').getByText('Grandparents')).toBeVisible();
  await expect(dialog.getByText('The new link is copied.')).toBeVisible();
  return (await (await created).json()).url;
}

async function enterPassword(page, password) {
  await passwordField(page).fill(password);
  await button(page, 'Watch').click();
}

function expectVisibility({ video, owner }) {
  return expect.poll(async () => (await owner.send('GET', `/videos/${video}`)).visibility);
}

test('a guest link with a password plays without an account, ends, and works again after Undo', async ({ shared, openSession }) => {
  const { owner } = shared;
  const dialog = dialogOf(owner.page);
  const guest = await openSession();
  const { page } = guest;

  const link = await test.step('the owner creates the link', async () => {
    // On a phone, the tabs move away from the pointer, which must not close the dialog.
    await owner.page.setViewportSize(WIDTHS.phone);
    await openShareDialog(shared, 'Guest links');
    const created = await createGuestLink(owner.page);
    expect(await readClipboard(owner.page)).toBe(created);
    await owner.picture('share-guest-links');
    await owner.audit('share-guest-links');
    return created;
  });

  await test.step('the title is secret without the password', async () => {
    await page.goto(link);
    await expect(heading(page, 'Somebody shared a video with you')).toBeVisible();
    await expect(page.getByText(TITLE)).toHaveCount(0);
    await expect(page).toHaveTitle('TritonTube');
    await guest.picture('guest-password');
    await guest.audit('guest-password');
    await enterPassword(page, 'wrong');
    await expect(page.getByRole('alert')).toContainText('Wrong password');
  });

  await test.step('the guest watches, but cannot download', async () => {
    await enterPassword(page, LINK_PASSWORD);
    await expect(heading(page, TITLE)).toBeVisible();
    await untilLoaded(page);
    await playFrom(page, 0);
    await expectPlayer(page, 'playback for the guest', (now) => now.time_s > 0.3 && now.framesDecoded > 3);
    await expect(page.getByRole('button', { name: 'Download' })).toHaveCount(0);
  });

  await test.step('a time in the description jumps there', async () => {
    await expectJump(page, () => page.getByRole('link', { name: '0:08' }).click(), 8);
    await pauseAt(page, 8);
    await guest.picture('guest');
    await guest.audit('guest');
  });

  await test.step('the link ends, and Undo restores it', async () => {
    await button(dialog, 'End Grandparents').click();
    const undo = await holdUndo(dialog);
    await page.goto(link);
    await expect(heading(page, 'This link has ended')).toBeVisible();
    await guest.picture('guest-ended');
    await undo.click();
    await expect(button(dialog, 'End Grandparents')).toBeVisible();
    await page.goto(link);
    await expect(heading(page, 'Somebody shared a video with you')).toBeVisible();
  });
});

/** Puts the embed code on another website, where it has to play. The title of the player has to lead to `href`. */
async function expectPlaybackElsewhere(visitor, code, href) {
  await visitOtherWebsite(visitor, code.replace(/src="[^"]+/, '$&?t=1s&autoplay=1'));
  const [, frame] = visitor.page.frames();
  const title = frame.getByRole('link', { name: TITLE });
  await expect(title).toBeVisible();
  await expect(title).toHaveAttribute('href', href);
  await expect(title).toHaveAttribute('target', '_blank');
  await expectPlayer(frame, 'playback on the other website', (now) => now.time_s > 1.2);
  // Browsers load this track of preview pictures by the same rules as captions.
  await expect(frame.locator('track').first()).toHaveJSProperty('readyState', TRACK_LOADED);
}

test('the embed code plays on another website', async ({ shared, openSession }) => {
  const { video, owner } = shared;
  const visitor = await openSession();
  const dialog = await openShareDialog(shared, 'Website');
  const code = dialog.getByLabel('HTML code');

  await test.step('a private video plays through a guest link', async () => {
    await button(dialog, 'Create the code').click();
    const withToken = /\/embed\/s\/(\w+)"/;
    await expect(code).toHaveValue(withToken);
    const html = await code.inputValue();
    await expectPlaybackElsewhere(visitor, html, `/s/${withToken.exec(html)[1]}`);
  });

  await test.step('a public video needs no link', async () => {
    await dialog.getByRole('tab', { name: 'People' }).click();
    await unfold(dialog);
    await everyone(dialog).check();
    await expect(dialog.getByText('Saved', { exact: true })).toBeVisible();
    await dialog.getByRole('tab', { name: 'Website' }).click();
    await expect(code).toHaveValue(new RegExp(video));
    await owner.picture('share-embed');
    await expectPlaybackElsewhere(visitor, await code.inputValue(), `/v/${video}`);
    await visitor.screenshot('embed');
  });

  await test.step('it also plays in a sandbox, as WordPress creates it', async () => {
    const isolated = (await code.inputValue()).replace('<iframe', '<iframe sandbox="allow-scripts"');
    await expectPlaybackElsewhere(visitor, isolated, `/v/${video}`);
  });
});

test('the menu of a card shares the video, and says who can open a copied link', async ({ shared }) => {
  const { video, owner } = shared;
  const { page } = owner;
  const dialog = dialogOf(page);
  const card = page.locator(`li[data-video="${video}"]`);
  const more = card.getByRole('button', { name: /^More/ });
  await owner.send('POST', `/videos/${video}/links`, {});
  await owner.send('PATCH', `/videos/${video}`, { visibility: 'public' });
  await owner.visit('/videos');

  async function pickFromCard(name) {
    await more.click();
    await page.getByRole('menuitem', { name }).click();
  }

  await test.step('the card shows a new audience', async () => {
    await pickFromCard('Share');
    await unfold(dialog);
    await chosenPeople(dialog).check();
    await expect(dialog.getByText('Nobody else can open the link yet.')).toBeVisible();
    await page.keyboard.press('Escape');
    await expect(card.getByText('Guest links')).toBeVisible();
    await expect(more).toBeFocused();
  });

  await test.step('a copied link comes with the offer to change the audience', async () => {
    await pickFromCard('Copy link');
    await expect(page.getByText('Link copied. Nobody else can open the link yet.')).toBeVisible();
    expect(await readClipboard(page)).toBe(`${owner.base}/v/${video}`);
    await owner.picture('link-copied');
    await button(page, 'Change').click();
    await unfold(dialog);
    await everyone(dialog).check();
    await expect(dialog.getByText('Everyone can open the link.')).toBeVisible();
    await page.keyboard.press('Escape');
    await expect(dialog).toHaveCount(0);
    await expectVisibility(shared).toBe('public');
    await expect(more).toBeFocused();
  });

  await test.step('the video opens with the audience that was chosen last', async () => {
    // Pointing at the card loads the video, with the audience that it has at this moment.
    const loaded = page.waitForResponse(`**/api/v1/videos/${video}`);
    await card.getByRole('link').hover();
    await loaded;
    await pickFromCard('Share');
    await unfold(dialog);
    await dialog.getByRole('radio', { name: /^Anyone with the link/ }).check();
    await expect(dialog.getByText('Saved', { exact: true })).toBeVisible();
    await page.keyboard.press('Escape');
    await card.getByRole('link').click();
    await expect(page.getByRole('button', { name: 'Who can watch: Anyone with the link' })).toBeVisible();
  });
});

test('guest links do not protect a public video, and the dialog offers to make it private', async ({ shared, openSession }) => {
  const { video, owner } = shared;
  const guest = await openSession();
  const details = { name: 'Grandparents', password: LINK_PASSWORD };
  await owner.send('PATCH', `/videos/${video}`, { visibility: 'private' });
  const link = (await owner.send('POST', `/videos/${video}/links`, details)).url;
  await owner.send('PATCH', `/videos/${video}`, { visibility: 'public' });
  const dialog = await openShareDialog(shared, 'Guest links');

  await test.step('everybody can watch without the link', async () => {
    await guest.visit(`/v/${video}`);
    await expect(heading(guest.page, TITLE)).toBeVisible();
    await expect(dialog.getByText('without a guest link')).toBeVisible();
    await expect(dialog.getByLabel('Password')).toBeDisabled();
    await owner.picture('share-open-guest-links');
    await owner.audit('share-open-guest-links');
  });

  await test.step('Ctrl+Z undoes only the last change', async () => {
    await button(dialog, 'Make it private').click();
    await expect(dialog.getByText('You can end a link at any time')).toBeVisible();
    await expect(dialog.getByText('Saved', { exact: true })).toBeAttached();
    await button(dialog, 'End Grandparents').click();
    await holdUndo(dialog);
    await owner.page.keyboard.press('Control+z');
    await expect(button(dialog, 'End Grandparents')).toBeVisible();
  });

  await test.step('only the link opens the video now', async () => {
    await guest.visit(`/v/${video}`);
    await expect(heading(guest.page, 'Sign in to watch this video')).toBeVisible();
    await guest.page.goto(link);
    await enterPassword(guest.page, LINK_PASSWORD);
    await expect(heading(guest.page, TITLE)).toBeVisible();
  });
});

test('the choice of the audience needs a confirmation after arrow keys, and names the owner', async ({ shared }) => {
  const { video, owner } = shared;
  const { page } = owner;
  const dialog = await openShareDialog(shared, 'People');

  await test.step('closing the dialog confirms nothing', async () => {
    await unfold(dialog);
    await expect(chosenPeople(dialog)).toBeFocused();
    await chosenPeople(dialog).press('ArrowDown');
    await expect(everyone(dialog)).toBeChecked();
    await button(dialog, 'Close').click();
    await button(page, 'Share').click();
    await unfold(dialog);
    await expect(chosenPeople(dialog)).toBeChecked();
  });

  await test.step('going on to another field confirms the choice', async () => {
    await chosenPeople(dialog).press('ArrowDown');
    await expect(everyone(dialog)).toBeChecked();
    await expect(dialog.getByText('Nobody else can open the link yet.')).toBeVisible();
    await expectVisibility(shared).toBe('private');
    await page.keyboard.press('Tab');
    await expect(dialog.getByText('Everyone can open the link.')).toBeVisible();
    await expectVisibility(shared).toBe('public');
  });

  await test.step('the form of somebody else’s video names its owner, and offers a group with the name of the person', async () => {
    await owner.send('POST', '/users', { name: 'ada', display_name: 'Ada', role: 'creator', groups: [ADMIN.name] });
    await owner.send('PATCH', `/videos/${video}`, { owner: 'ada', visibility: 'private' });
    await owner.visit(`/v/${video}/edit`);
    await expect(page.getByRole('list', { name: 'People' }).getByText('Ada')).toBeVisible();
    await page.getByRole('combobox', { name: 'Add a person or group' }).click();
    await expect(page.getByRole('option', { name: ADMIN.name })).toBeVisible();
  });
});

test('a new guest waits for a file that never arrives, until the owner discards it', async ({ shared, openSession }) => {
  const { video, owner } = shared;
  const { request } = owner.context;
  const tus = { 'Tus-Resumable': '1.0.0' };
  const created = await request.post(`${owner.base}/api/v1/uploads`, {
    headers: { ...tus, 'Upload-Length': '100', 'Upload-Metadata': `replaces ${btoa(video)}` },
  });
  const link = await owner.send('POST', `/videos/${video}/links`, {});
  const refused = await request.patch(new URL(created.headers().location, owner.base).href, {
    headers: { ...tus, 'Upload-Offset': '0', 'Content-Type': 'application/offset+octet-stream' },
    data: Buffer.alloc(100),
  });
  expect(refused.status()).toBe(422);

  const guest = await openSession();
  await guest.page.goto(link.url);
  await expect(heading(guest.page, 'This video is being edited')).toBeVisible();
  await guest.picture('guest-waits');

  await owner.visit(`/v/${video}`);
  await expect(owner.page.getByText('The new file has not arrived')).toBeVisible();
  await owner.picture('missed-file');
  await button(owner.page, 'Discard the new file').click();
  await expect(heading(guest.page, TITLE)).toBeVisible();
});
