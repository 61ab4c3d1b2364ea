/** A worker watches a lesson while she browses, or in a tunnel on a phone that colleagues use, too. */

import { button, pickFromAccountMenu } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { pauseAt, playFrom, setSpeed, untilLoaded } from './support/playback.mjs';
import { preventAutoplay } from './support/autoplay.mjs';
import { ADA, ADMIN, BEN, WIDTHS } from './support/session.mjs';

const QUESTION = 'Where is the second exit?';

const test = base.extend({
  training: async ({ installation, openSession }, use) => {
    const video = await installation.withAccounts(ADMIN, ADA, BEN).startWithVideo({ title: 'Leaving the building' });
    const trainer = await openSession({ as: ADMIN });
    const { id: course } = await trainer.send('POST', '/collections', { title: 'Fire safety', visibility: 'internal' });
    await trainer.send('PATCH', `/collections/${course}`, { takes_attendance: true, allow_comments: true });
    await trainer.send('PATCH', `/videos/${video}`, { visibility: 'private', collection: course });
    const read = async (address) => {
      await installation.round('commit statistics');
      return trainer.send('GET', address);
    };
    await use({ video, course, read });
  },
});

test('a lesson counts in the small player, which says so', async ({ training: { video, course, read }, openSession }) => {
  const pupil = await openSession({ as: ADA });
  const { page } = pupil;
  await preventAutoplay(pupil);
  await pupil.visit(`/v/${video}`);
  await untilLoaded(page);
  await playFrom(page, 0);
  await page.getByRole('link', { name: 'Home', exact: true }).click();
  await expect(page.locator('.small-player').getByRole('note')).toContainText('Fire safety');
  await pupil.picture('small-player-of-lesson');
  await setSpeed(page, 8);
  await playFrom(page, 0);
  await expect.poll(async () => (await read(`/collections/${course}/attendance`)).items).toMatchObject([{ name: 'ada', finished: 1 }]);
});

test('work without a connection counts after the next visit, and only for its person', async ({ training, openSession }) => {
  const { video, course, read } = training;
  const phone = await openSession({ as: ADA });
  const { page, context } = phone;
  const field = page.getByLabel('Ask a question, or write a comment');
  const commentsTab = page.getByRole('tab', { name: 'Comments' });
  const attendees = async () => (await read(`/collections/${course}/attendance`)).items;
  await preventAutoplay(phone);
  await page.setViewportSize(WIDTHS.phone);

  await test.step('Ada finishes the video from the buffer, begins a question, and closes the page', async () => {
    await phone.visit(`/v/${video}`);
    await untilLoaded(page);
    await commentsTab.click();
    await field.fill(QUESTION);
    await page.getByRole('checkbox', { name: /private/i }).check();
    await setSpeed(page, 4);
    // The player fills its buffer only after somebody has started it.
    await playFrom(page, 0);
    await pauseAt(page, 0);
    await page.waitForFunction(() => window.triton.video.buffered.end(0) > 19.9);
    await context.setOffline(true);
    await expect(page.getByText('You are offline')).toBeVisible();
    await playFrom(page, 0);
    await page.waitForFunction(() => window.triton.video.ended);
    await page.goto('about:blank');
    await context.setOffline(false);
  });

  await test.step('Ben gets neither her text nor her watching', async () => {
    await phone.signIn(BEN);
    await phone.visit(`/v/${video}`);
    await expect(field).toHaveValue('');
    expect(await attendees()).toEqual([]);
  });

  await test.step('her next visit delivers the reports', async () => {
    await phone.signIn(ADA);
    await phone.visit('/');
    await expect.poll(attendees).toMatchObject([{ name: 'ada', finished: 1 }]);
    await expect.poll(() => read(`/videos/${video}/statistics`)).toMatchObject({ views: 1 });
  });

  await test.step('her question is back, and waits for the connection', async () => {
    await phone.visit(`/v/${video}`);
    await commentsTab.click();
    await expect(field).toHaveValue(QUESTION);
    await untilLoaded(page);
    await context.setOffline(true);
    await expect(page.getByText('You are offline')).toBeVisible();
    await button(page, 'Send').click();
    await expect(page.getByText('Not sent yet.')).toBeVisible();
    await phone.picture('offline-comment');
    await phone.audit('a page without a connection');
    await context.setOffline(false);
    await expect(field).toHaveValue('');
    await expect(page.getByText('You are offline')).toHaveCount(0);
    expect((await read(`/videos/${video}/comments`)).items).toMatchObject([{ text: QUESTION, private: true }]);
  });
});

test('signing out asks about an unsent text, and leaves nothing in the browser', async ({ training: { video }, openSession }) => {
  const pupil = await openSession({ as: ADA });
  const { page } = pupil;
  const field = page.getByLabel('Ask a question, or write a comment');
  await pupil.visit(`/v/${video}`);
  await field.fill(QUESTION);
  await pickFromAccountMenu(page, 'Sign out');
  await button(page, 'Stay signed in').click();
  await expect(field).toHaveValue(QUESTION);

  await pickFromAccountMenu(page, 'Sign out');
  await pupil.picture('sign-out-question');
  await button(page, 'Discard and sign out').click();
  await page.waitForURL((url) => !url.pathname.startsWith('/v/'));
  expect(await page.evaluate(() => Object.keys(localStorage).filter((key) => key.startsWith('kept:')))).toEqual([]);
});
