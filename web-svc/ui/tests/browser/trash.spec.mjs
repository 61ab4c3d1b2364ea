/** Deleting a video, and getting it back. */

import { button, heading, holdUndo, returnToTab } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { pickAction } from './support/playback.mjs';
import { ADMIN } from './support/session.mjs';

const TITLE = 'Mitosis';

test('a deleted video comes back with Undo and from the trash, until it is deleted for good', async ({ installation, openSession }) => {
  const [video] = await installation.withAccounts(ADMIN).startWithShortVideos([{ title: TITLE }]);
  const owner = await openSession({ as: ADMIN });
  const { page } = owner;
  const card = page.locator(`li[data-video="${video}"]`);

  async function deleteVideo() {
    await pickAction(page, 'Delete');
    await expect(page).toHaveURL(`${owner.base}/`);
  }

  await test.step('Undo brings it back', async () => {
    await owner.visit(`/v/${video}`);
    await deleteVideo();
    const undo = await holdUndo(page);
    await owner.picture('library-deleted');
    await undo.click();
    await expect(heading(page, TITLE)).toBeVisible();
  });

  await test.step('the list of the trash stays when somebody returns to its tab', async () => {
    await deleteVideo();
    await owner.visit('/trash');
    await card.evaluate((element) => (element.dataset.shown = 'before'));
    const checked = page.waitForResponse('**/api/v1/session');
    await returnToTab(page);
    await (await checked).finished();
    await owner.picture('trash');
    await owner.audit('trash');
    await expect(card).toHaveAttribute('data-shown', 'before');
  });

  await test.step('the trash restores it', async () => {
    await card.getByRole('button', { name: /^Restore/ }).click();
    // The card goes at once, but the offer waits for the server.
    await expect(button(page, 'Undo')).toBeVisible();
    await expect(card).toHaveCount(0);
    await owner.visit(`/v/${video}`);
    await expect(heading(page, TITLE)).toBeVisible();
  });

  await test.step('nothing restores it after it is deleted for good', async () => {
    await deleteVideo();
    await owner.visit('/trash');
    await card.getByRole('button', { name: /^Delete for good/ }).click();
    await button(page.getByRole('dialog'), 'Delete for good').click();
    await expect(card).toHaveCount(0);
    await expect(owner.send('POST', `/videos/${video}/restore`)).rejects.toThrow('answered 404');
  });
});
