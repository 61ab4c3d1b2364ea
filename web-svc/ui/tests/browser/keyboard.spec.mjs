/** A teacher works with the keyboard alone in a narrow window. */

import { button } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { prepared } from './support/installation.mjs';
import { activate, expectTold, expectVisibleFocus, press, tabTo } from './support/keyboard-steps.mjs';
import { expectStart, untilLoaded } from './support/playback.mjs';
import { ADMIN } from './support/session.mjs';
import { holdPatches } from './support/upload-steps.mjs';

/** The bars stay in place in the high window, and scroll away in the low one. */
const WINDOWS = { 'on a small phone': { width: 320, height: 568 }, 'at 400 % zoom': { width: 320, height: 256 } };
const TITLES = ['Cells', 'Tissues', 'Organs'];
const BACK = 'Shift+Tab';

const test = base.extend({
  /** A collection with three videos, on which comments are allowed. */
  course: async ({ installation, openSession }, use) => {
    const videos = await installation.withAccounts(ADMIN).startWithShortVideos(TITLES.map((title) => ({ title })));
    const teacher = await openSession({ as: ADMIN });
    await teacher.send('PATCH', '/videos', { ids: videos, set: { owner: ADMIN.name, visibility: 'private' } });
    const { id } = await teacher.send('POST', '/collections', { title: 'Biology' });
    await teacher.send('PATCH', `/collections/${id}`, { allow_comments: true });
    for (const video of videos) await teacher.send('PATCH', `/videos/${video}`, { collection: id });
    for (const text of ['Read page 12.', 'Bring a ruler.', 'The test is on Monday.']) {
      await teacher.send('POST', `/videos/${videos[0]}/comments`, { text });
    }
    await teacher.page.addInitScript(() => localStorage.setItem('collection-autoplay', 'off'));
    await use({ teacher, id, videos });
  },
});

for (const [name, viewport] of Object.entries(WINDOWS)) {
  test(
    `the keyboard uploads, watches, asks, orders and shares ${name}`,
    { tag: name.includes('zoom') ? '@release' : [] },
    async ({ course: { teacher, id, videos } }) => {
      const { page } = teacher;
      const dialog = page.getByRole('dialog');
      await page.setViewportSize(viewport);

      await test.step('uploading', async () => {
        await teacher.visit('/upload');
        const [chooser] = await Promise.all([page.waitForEvent('filechooser'), activate(button(page, 'Choose files'))]);
        await chooser.setFiles(prepared('short.mp4'));
        await expect(page.locator('[data-stage=received]')).toBeVisible();
        await expectVisibleFocus(page, 'after its button has gone');
        await tabTo(page.getByRole('link', { name: 'Record a video' }));
      });

      await test.step('watching', async () => {
        await teacher.visit(`/v/${videos[0]}`);
        await untilLoaded(page);
        await tabTo(page.locator('media-time-range'));
        await activate(button(page, 'Quality and speed'));
        await expect(page.getByRole('menuitem').first()).toBeFocused();
        await press(page, 'End');
        await press(page, 'Escape');
        await expect(button(page, 'Quality and speed')).toBeFocused();
        await press(page, 'k');
        await expectStart(page, 'the video');
      });

      await test.step('asking and replying', async () => {
        const thread = page.getByRole('listitem').filter({ hasText: 'Read page 12.' });
        await expect(page.getByRole('tab', { name: 'Comments' })).toBeVisible();
        await tabTo(page.getByRole('tab', { name: 'Up next' }));
        await press(page, 'End');
        await tabTo(page.getByRole('textbox', { name: 'Ask a question' }));
        await page.keyboard.type('Who has a microscope?');
        await activate(button(page, 'Send'));
        await expectTold(page, 'Your comment was sent');
        await activate(button(thread, 'Reply'));
        await page.keyboard.type('And page 13.');
        await press(page, 'Control+Enter');
        await expectTold(page, 'Your reply was sent');
        await expect(button(thread, 'Reply')).toBeFocused();
        await teacher.screenshot(`keyboard-comments-${viewport.height}`);
      });

      await test.step('deleting a comment, and walking back below the player', async () => {
        const thread = page.getByRole('listitem').filter({ hasText: 'Who has a microscope?' });
        await activate(thread.getByRole('button', { name: /^Options/ }), BACK);
        await expect(page.getByRole('menuitem').first()).toBeFocused();
        await press(page, 'End');
        await press(page, 'Enter');
        await activate(button(dialog, 'Delete'));
        await expectTold(page, 'The comment was deleted');
        await expect(page.getByRole('listitem').locator(':focus'), 'the next thread has the focus').toBeVisible();
      });

      await test.step('sharing', async () => {
        await activate(button(page, 'Share'), BACK);
        await tabTo(dialog.getByRole('tab', { selected: true }), BACK);
        await activate(dialog.getByRole('group', { name: 'Who can watch' }).getByRole('button'));
        await expect(dialog.getByRole('radio', { checked: true })).toBeFocused();
        await press(page, 'ArrowUp');
        await activate(button(dialog, 'Copy link'));
        await expect.poll(async () => (await teacher.send('GET', `/videos/${videos[0]}`)).visibility).toBe('internal');
        await teacher.screenshot(`keyboard-share-${viewport.height}`);
        await activate(button(dialog, 'Done'), BACK);
        await expect(button(page, 'Share')).toBeFocused();
      });

      await test.step('ordering', async () => {
        await teacher.visit(`/c/${id}`);
        await activate(button(page, 'Change the order'));
        await activate(button(page, 'Move Cells down'));
        await press(page, 'Enter');
        await expect(page.getByText('Cells is number 3 now')).toBeAttached();
        await expect(button(page, 'Move Cells down')).toBeFocused();
        await teacher.screenshot(`keyboard-order-${viewport.height}`);
        await activate(button(page, 'Move Organs up'), BACK);
        const titles = async () => (await teacher.send('GET', `/collections/${id}/videos`)).items.map(({ title }) => title);
        await expect.poll(titles).toEqual(['Organs', 'Tissues', 'Cells']);
        await activate(button(page, 'Done'), BACK);
      });
    },
  );
}

test('a busy button gets the focus back, and its message covers no control', async ({ admin }) => {
  const { page } = admin;
  const save = button(page, 'Save name');
  await page.setViewportSize(WINDOWS['on a small phone']);
  await admin.visit('/account');
  const release = await holdPatches(page, '**/api/v1/**');
  await page.getByLabel('Your name').fill('Mira Lind');
  await activate(save);
  await expect(save).toBeDisabled();
  await expect(save.locator('..')).toBeFocused();
  release();
  await expect(save).toBeFocused();

  // The message stays while the pointer is on it.
  await page.locator('.toast').hover();
  await tabTo(page.getByRole('main').locator('a, button').filter({ visible: true }).last());
});
