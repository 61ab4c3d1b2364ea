/** People without an account watch through guest links and on other websites; invitations; deleting with undo. */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { after, before, describe, test } from 'node:test';
import { eventually, Installation, prepared } from './support/installation.mjs';
import { playing, until, untilLoaded } from './support/playback.mjs';
import { ADMIN, Session, WIDTHS } from './support/session.mjs';

const TRANSCODE_MS = 300_000;
const LINK_PASSWORD = 'summer 2026';
const TITLE = `Shared ${process.pid}`;

describe('sharing', () => {
  let installation;
  /** @type {Session} */
  let owner;
  /** Another browser, which is not signed in. @type {Session} */
  let visitor;
  let id = '';

  before(async () => {
    installation = await Installation.start();
    owner = await Session.open(installation.url);
    await owner.context.grantPermissions(['clipboard-read', 'clipboard-write']);
    visitor = await Session.open(installation.url);
    const pupil = { name: 'tom', role: 'viewer', groups: ['Class 7b'] };
    for (const [address, data] of Object.entries({ setup: ADMIN, users: pupil })) {
      const answer = await owner.context.request.post(`${owner.base}/api/v1/${address}`, { data });
      assert.ok(answer.ok(), await answer.text());
    }
    id = await upload();
  });

  after(async () => {
    await Promise.all([owner?.close(), visitor?.close()]);
    await installation?.close();
  });

  /** Uploads a private video, and waits until it is ready. */
  async function upload() {
    const file = { name: 'clip.mp4', mimeType: 'video/mp4', buffer: await readFile(prepared('long.mp4')) };
    const videos = `${owner.base}/api/v1/videos`;
    const answer = await owner.context.request.post(videos, { multipart: { title: TITLE, description: 'The end begins at 0:08.', visibility: 'private', file } });
    assert.ok(answer.ok(), await answer.text());
    /** @type {{ id: string }} */
    const video = await answer.json();
    const state = async () => (await (await owner.context.request.get(`${videos}/${video.id}`)).json()).state;
    await eventually('the video is ready', async () => (await state()) === 'ready');
    return video.id;
  }

  /** Opens a tab of the share dialog. @param {string} tab */
  async function share(tab) {
    const { page } = owner;
    await owner.visit(`/v/${id}`);
    await page.getByRole('button', { name: 'Share', exact: true }).click();
    const dialog = page.getByRole('dialog', { name: /^Share/ });
    await dialog.getByRole('tab', { name: tab }).click();
    return dialog;
  }

  test('a guest link with a password plays without an account, ends, and works again after Undo', { timeout: TRANSCODE_MS }, async () => {
    // On phones, the dialog closed because its tabs moved away from the pointer.
    await owner.page.setViewportSize(WIDTHS.phone);
    const dialog = await share('Guest links');
    await dialog.getByLabel('Name of the link').fill('Grandparents');
    await dialog.getByLabel('Password').fill(LINK_PASSWORD);
    const created = owner.page.waitForResponse((answer) => answer.url().endsWith('/links') && answer.request().method() === 'POST');
    await dialog.getByRole('button', { name: 'Create and copy' }).click();
    /** @type {{ url: string }} */
    const link = await (await created).json();
    await dialog.getByRole('listitem').getByText('Grandparents').waitFor();
    await dialog.getByText('The new link is copied.').waitFor();
    await owner.page.setViewportSize(WIDTHS.desktop);
    assert.equal(await owner.page.evaluate(() => navigator.clipboard.readText()), link.url);
    await owner.picture('share-guest-links');
    await owner.audit('share-guest-links');

    const { page } = visitor;
    const address = new URL(link.url).pathname;
    await visitor.visit(address);
    await page.getByRole('heading', { name: 'Somebody shared a video with you' }).waitFor();
    assert.equal(await page.getByText(TITLE).count(), 0, 'the title is secret before the password');
    assert.equal(await page.title(), 'TritonTube');
    await visitor.picture('guest-password');
    await visitor.audit('guest-password');
    await page.getByLabel('Password', { exact: true }).fill('wrong');
    await page.getByRole('button', { name: 'Watch' }).click();
    await page.getByRole('alert').getByText('Wrong password').waitFor();
    await page.getByLabel('Password', { exact: true }).fill(LINK_PASSWORD);
    await page.getByRole('button', { name: 'Watch' }).click();
    await page.getByRole('heading', { name: TITLE }).waitFor();
    await untilLoaded(page);
    await page.evaluate(() => {
      const { video } = /** @type {any} */ (window).triton;
      video.muted = true;
      return video.play();
    });
    await until(page, 'playback for the guest', (now) => now.time_s > 0.3 && now.framesDecoded > 3);
    await page.getByRole('link', { name: '0:08' }).click();
    assert.ok((await playing(page)).time_s >= 8, 'times in the description jump there');
    assert.equal(await page.getByRole('link', { name: 'Download' }).count(), 0, 'the link does not allow downloads');
    await visitor.picture('guest');
    await visitor.audit('guest');

    await dialog.getByRole('button', { name: 'End Grandparents' }).click();
    const undo = dialog.getByRole('button', { name: 'Undo' });
    // The offer stays as long as it has the focus.
    await undo.focus();
    await visitor.visit(address);
    await page.getByRole('heading', { name: 'This link has ended' }).waitFor();
    await visitor.picture('guest-ended');
    await undo.click();
    await dialog.getByRole('button', { name: 'End Grandparents' }).waitFor();
    await visitor.visit(address);
    await page.getByRole('heading', { name: 'Somebody shared a video with you' }).waitFor();
  });

  /**
   * Puts the embed code on another website, and waits until a visitor without an account sees it play there.
   * @param {string} code @param {string} href the page to which the title of the player leads
   */
  async function untilPlayingElsewhere(code, href) {
    const html = code.replace(/src="[^"]+/, '$&?t=1s&autoplay=1');
    const website = createServer((_, answer) => answer.setHeader('content-type', 'text/html').end(`<!doctype html><title>Blog</title>${html}`));
    await new Promise((resolve) => website.listen(0, '127.0.0.1', () => resolve(null)));
    try {
      const address = website.address();
      assert.ok(address && typeof address === 'object');
      const { page } = visitor;
      // Ports do not make a site, but the server is at 127.0.0.1, and that is another site than `localhost`.
      await page.goto(`http://localhost:${address.port}/`);
      const title = page.frameLocator('iframe').getByRole('link', { name: TITLE });
      await title.waitFor();
      assert.equal(await title.getAttribute('href'), href);
      assert.equal(await title.getAttribute('target'), '_blank');
      const frame = page.frames().find((candidate) => candidate.url().includes('/embed/')) ?? assert.fail('no frame');
      // With or without sound: a browser may take the scripts of this test for a click.
      await frame.waitForFunction(() => {
        const video = /** @type {any} */ (window).triton?.video;
        return video && !video.paused && video.currentTime > 1.2;
      });
      // Browsers load this track of preview pictures by the same rules as captions.
      await frame.waitForFunction(() => document.querySelector('track')?.readyState === HTMLTrackElement.LOADED);
    } finally {
      website.closeAllConnections();
      website.close();
    }
  }

  test('a private video plays on another website through a guest link', { timeout: TRANSCODE_MS }, async () => {
    const dialog = await share('Website');
    await dialog.getByRole('button', { name: 'Create the code' }).click();
    const code = await dialog.getByLabel('HTML code').inputValue();
    const [, token] = /\/embed\/s\/(\w+)"/.exec(code) ?? assert.fail(code);
    await untilPlayingElsewhere(code, `/s/${token}`);
  });

  test('the embed code plays a public video on another website', { timeout: TRANSCODE_MS }, async () => {
    const dialog = await share('People');
    await dialog.getByRole('radio', { name: /^Everyone(?! with)/ }).check();
    await dialog.getByText('Saved', { exact: true }).waitFor();
    await dialog.getByRole('tab', { name: 'Website' }).click();
    const code = await dialog.getByLabel('HTML code').inputValue();
    await owner.picture('share-embed');
    await untilPlayingElsewhere(code, `/v/${id}`);
    await visitor.screenshot('embed');
    // WordPress isolates the players that it creates from an address.
    await untilPlayingElsewhere(code.replace('<iframe', '<iframe sandbox="allow-scripts"'), `/v/${id}`);
  });

  test('the menu of a card shares the video, and says who can open a copied link', async () => {
    const { page } = owner;
    await owner.visit('/videos');
    const card = page.locator(`li[data-video="${id}"]`);
    const more = card.getByRole('button', { name: /^More/ });
    const dialog = page.getByRole('dialog', { name: /^Share/ });
    await more.click();
    await page.getByRole('menuitem', { name: 'Share' }).click();
    await dialog.getByRole('radio', { name: /^Only people I choose/ }).check();
    await dialog.getByText('Nobody else can open the link yet.').waitFor();
    await page.keyboard.press('Escape');
    await card.getByText('Guest links').waitFor();
    assert.ok(await more.evaluate((button) => button === document.activeElement), 'the focus returns to the menu');

    await more.click();
    await page.getByRole('menuitem', { name: 'Copy link' }).click();
    await page.getByText('Link copied. Nobody else can open the link yet.').waitFor();
    assert.equal(await page.evaluate(() => navigator.clipboard.readText()), `${owner.base}/v/${id}`);
    await owner.picture('link-copied');
    await page.getByRole('button', { name: 'Change' }).click();
    const saved = page.waitForResponse((answer) => answer.request().method() === 'PATCH');
    await dialog.getByRole('radio', { name: /^Everyone(?! with)/ }).check();
    await dialog.getByText('Everyone can open the link.').waitFor();
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
    assert.ok((await saved).ok());
    assert.ok(await more.evaluate((button) => button === document.activeElement), 'the focus returns to the menu');
  });

  test('guest links do not protect a video that everybody can watch, and the dialog offers to make it private', async () => {
    const { page } = visitor;
    const dialog = await share('Guest links');
    await dialog.getByLabel('Password').fill(LINK_PASSWORD);
    const created = owner.page.waitForResponse((answer) => answer.url().endsWith('/links') && answer.request().method() === 'POST');
    await dialog.getByRole('button', { name: 'Create and copy' }).click();
    /** @type {{ url: string }} */
    const link = await (await created).json();
    await visitor.visit(`/v/${id}`);
    await page.getByRole('heading', { name: TITLE }).waitFor();
    await dialog.getByText('without a guest link').waitFor();
    await owner.picture('share-open-guest-links');
    await owner.audit('share-open-guest-links');

    const saved = owner.page.waitForResponse((answer) => answer.request().method() === 'PATCH');
    await dialog.getByRole('button', { name: 'Make it private' }).click();
    await dialog.getByText('You can end a link at any time').waitFor();
    assert.ok((await saved).ok());
    await dialog.getByRole('button', { name: /^End / }).first().click();
    await dialog.getByRole('button', { name: 'Undo' }).waitFor();
    const restored = owner.page.waitForResponse((answer) => answer.url().endsWith('/restore'));
    // This restores the link, and the video stays private.
    await owner.page.keyboard.press('Control+z');
    assert.ok((await restored).ok());
    await visitor.visit(`/v/${id}`);
    await page.getByRole('heading', { name: 'Sign in to watch this video' }).waitFor();
    await visitor.visit(new URL(link.url).pathname);
    await page.getByLabel('Password', { exact: true }).fill(LINK_PASSWORD);
    await page.getByRole('button', { name: 'Watch' }).click();
    await page.getByRole('heading', { name: TITLE }).waitFor();
  });

  test('a video opens with the audience that somebody has just chosen on its card', async () => {
    const { page } = owner;
    await page.mouse.move(0, 0);
    await owner.visit('/videos');
    const card = page.locator(`li[data-video="${id}"]`);
    // Pointing at the card loads the video.
    const loaded = page.waitForResponse((answer) => answer.url().endsWith(`/videos/${id}`));
    await card.getByRole('link').hover();
    await loaded;
    await card.getByRole('button', { name: /^More/ }).click();
    await page.getByRole('menuitem', { name: 'Share' }).click();
    const dialog = page.getByRole('dialog', { name: /^Share/ });
    await dialog.getByRole('radio', { name: /^Anyone with the link/ }).check();
    await dialog.getByText('Saved', { exact: true }).waitFor();
    await page.keyboard.press('Escape');
    await card.getByRole('link').click();
    await page.getByRole('button', { name: 'Who can watch: Anyone with the link' }).waitFor();
  });

  test('arrow keys open a video to more people only when somebody goes on to another field', async () => {
    const { page } = owner;
    const dialog = await share('People');
    const chosenPeople = dialog.getByRole('radio', { name: /^Only people I choose/ });
    await chosenPeople.check();
    await dialog.getByText('Saved', { exact: true }).waitFor();
    await page.keyboard.press('ArrowDown');
    await dialog.getByRole('button', { name: 'Close' }).click();
    await page.getByRole('button', { name: 'Share', exact: true }).click();
    assert.ok(await chosenPeople.isChecked(), 'closing the dialog confirms nothing');
    await chosenPeople.focus();
    await page.keyboard.press('ArrowDown');
    assert.ok(await dialog.getByRole('radio', { name: /^Everyone(?! with)/ }).isChecked());
    await dialog.getByText('Nobody else can open the link yet.').waitFor();
    const saved = page.waitForResponse((answer) => answer.request().method() === 'PATCH');
    await page.keyboard.press('Tab');
    await dialog.getByText('Everyone can open the link.').waitFor();
    assert.ok((await saved).ok());
  });

  test('the form of somebody else’s video names its owner, and offers a group with the name of the person', async () => {
    const { page } = owner;
    await page.route(new RegExp(`/videos/${id}$`), async (route) => {
      const video = await (await route.fetch()).json();
      await route.fulfill({ json: { ...video, owner: 'Ada', visibility: 'private' } });
    });
    await page.route(/\/api\/v1\/groups$/, (route) => route.fulfill({ json: { items: [{ name: ADMIN.name, members: 2 }] } }));
    await owner.visit(`/v/${id}/edit`);
    await page.getByRole('list', { name: 'People' }).getByText('Ada').waitFor();
    await page.getByRole('combobox', { name: 'Add a person or group' }).click();
    await page.getByRole('option', { name: ADMIN.name }).waitFor();
    await page.unrouteAll();
  });

  test('an invitation creates one account', async () => {
    const { page } = owner;
    await owner.visit('/people');
    await page.getByRole('button', { name: 'Add a person' }).click();
    const dialog = page.getByRole('dialog', { name: 'Add a person' });
    await dialog.getByRole('combobox', { name: 'Groups' }).click();
    await dialog.getByRole('option', { name: /^Class 7b/ }).click();
    await dialog.getByRole('button', { name: 'Create and copy link' }).click();
    await dialog.getByText('The invitation link is copied.').waitFor();
    const address = new URL(await dialog.getByRole('textbox', { name: 'Invitation' }).inputValue()).pathname;
    await owner.picture('people-invite');
    await dialog.getByRole('button', { name: 'Done' }).click();
    await page.getByRole('row', { name: /^Invitation/ }).getByText('Class 7b', { exact: true }).waitFor();
    await owner.picture('people-invitations');

    const guest = visitor.page;
    await visitor.visit(address);
    await guest.getByRole('heading', { name: `${ADMIN.name} invited you` }).waitFor();
    await guest.getByLabel('Your name').fill('Nora');
    assert.equal(await guest.getByLabel('User name', { exact: true }).inputValue(), 'nora');
    await guest.getByLabel('User name', { exact: true }).fill(ADMIN.name);
    await guest.getByRole('button', { name: `Use “${ADMIN.name}2”` }).waitFor();
    await visitor.picture('invite');
    await visitor.audit('invite');
    await guest.getByLabel('User name', { exact: true }).fill('nora');
    await guest.getByLabel('Password', { exact: true }).fill('a long password');
    await guest.getByRole('button', { name: 'Join' }).click();
    await guest.getByRole('button', { name: 'Account: Nora' }).waitFor();
    await page.waitForFunction(() => {
      dispatchEvent(new Event('focus'));
      return document.querySelector('[data-person=nora]') !== null;
    }, null, { polling: 500 });
    await visitor.visit(address);
    await guest.getByRole('heading', { name: 'This invitation has ended' }).waitFor();
  });

  async function remove() {
    await owner.page.getByRole('button', { name: 'More', exact: true }).click();
    await owner.page.getByRole('menuitem', { name: 'Delete' }).click();
  }

  test('a deleted video comes back with Undo, and from the trash', async () => {
    const { page } = owner;
    await owner.visit(`/v/${id}`);
    await remove();
    await page.waitForURL(`${owner.base}/`);
    const undo = page.getByRole('button', { name: 'Undo' });
    await undo.focus();
    await owner.picture('library-deleted');
    await undo.click();
    await page.getByRole('heading', { name: TITLE }).waitFor();

    await remove();
    await page.waitForURL(`${owner.base}/`);
    await owner.visit('/trash');
    const deleted = page.locator(`li[data-video="${id}"]`);
    await deleted.waitFor();
    // Returning to the tab checks who is signed in.
    await deleted.evaluate((card) => (card.dataset.shown = 'before'));
    const checked = page.waitForResponse((answer) => answer.url().endsWith('/session'));
    await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
    await (await checked).finished();
    await page.evaluate(() => new Promise((resolve) => setTimeout(resolve)));
    assert.equal(await deleted.getAttribute('data-shown'), 'before', 'the list stays');
    await owner.picture('trash');
    await owner.audit('trash');
    const restored = page.waitForResponse((answer) => answer.url().endsWith('/restore'));
    await deleted.getByRole('button', { name: /^Restore/ }).click();
    await deleted.waitFor({ state: 'detached' });
    assert.ok((await restored).ok());
    await owner.visit(`/v/${id}`);
    await page.getByRole('heading', { name: TITLE }).waitFor();
  });

  test('a video that is deleted for good does not come back', async () => {
    const { page } = owner;
    await remove();
    await page.waitForURL(`${owner.base}/`);
    await owner.visit('/trash');
    const deleted = page.locator(`li[data-video="${id}"]`);
    await deleted.getByRole('button', { name: /^Delete for good/ }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Delete for good' }).click();
    await deleted.waitFor({ state: 'detached' });
    const answer = await owner.context.request.post(`${owner.base}/api/v1/videos/${id}/restore`);
    assert.equal(answer.status(), 404);
  });

  test('no page failed, and none of the owner’s asked another host for anything', () => {
    assert.deepEqual(owner.foreignRequests, []);
    assert.deepEqual([...owner.pageErrors, ...visitor.pageErrors], []);
  });
});
