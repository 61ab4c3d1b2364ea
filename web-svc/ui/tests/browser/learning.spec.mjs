/** A learner knows where she stands, and her trainer sees the same. */

import { preventAutoplay } from './support/autoplay.mjs';
import { button, heading } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { prepared } from './support/installation.mjs';
import { activate, press, tabTo } from './support/keyboard-steps.mjs';
import { playFrom, untilLoaded } from './support/playback.mjs';
import { ADA, ADMIN } from './support/session.mjs';
import { chooseWith } from './support/upload-steps.mjs';

const LEARNER = { ...ADA, display_name: 'Ada Lovelace' };
const PHONE = { width: 390, height: 780 };

const test = base.extend({
  course: async ({ installation, openSession }, use) => {
    const lessons = await installation.withAccounts(ADMIN, LEARNER).startWithShortVideos([{ title: 'Ladders' }, { title: 'Fire' }]);
    const trainer = await openSession({ as: ADMIN });
    const { id } = await trainer.send('POST', '/collections', { title: 'Safety', shared_with: { users: [ADA.name] } });
    await trainer.send('PATCH', '/videos', { ids: lessons, set: { owner: ADMIN.name, visibility: 'private', collection: id } });
    await trainer.send('PATCH', `/collections/${id}`, { takes_attendance: true, due_at: '2199-01-15T12:00:00Z' });
    await use({ trainer, id, lessons });
  },
});
test.use({ viewport: PHONE, hasTouch: true });

async function picture(session, name) {
  await session.picture(name);
  await session.page.setViewportSize(PHONE);
}

test('a learner finishes a course on her phone, and watches a new file again', async ({ course, installation, openSession }) => {
  const { trainer, id, lessons } = course;
  const ada = await openSession({ as: ADA });
  const { page } = ada;
  await preventAutoplay(ada);
  const { duration_ms } = await ada.send('GET', `/videos/${lessons[0]}`);
  const card = (video) => page.locator(`[data-video="${video}"]`);
  const report = (video, start_ms) => ada.send('POST', `/videos/${video}/attendance`, { played: [{ start_ms, end_ms: duration_ms }] });

  await test.step('a jump to the end does not look finished', async () => {
    await report(lessons[1], Math.round(duration_ms * 0.8));
    await ada.visit('/');
    await expect(page.getByText('0 of 2 finished'), 'among the due dates and the collections').toHaveCount(2);
    await picture(ada, 'learner-home');
    await heading(page, 'Safety').first().tap();
    await expect(card(lessons[0])).toContainText('Not begun');
    await expect(card(lessons[1])).toContainText(/20\s?% watched/);
  });

  await test.step('she plays what is missing, and gets a tick', async () => {
    await heading(page, 'Fire').tap();
    await untilLoaded(page);
    await playFrom(page, duration_ms / 1000 - 0.1);
    await expect(button(page, 'Play what is missing')).toBeVisible();
    await picture(ada, 'learner-watch');
    await activate(button(page, 'Play what is missing'));
    await expect(page.getByText('Finished', { exact: true })).toBeVisible();
    await page.goBack();
    await expect(page.getByText('1 of 2 finished')).toBeVisible();
    await expect(page.getByRole('link', { name: 'Continue: Ladders' })).toBeVisible();
    await ada.audit('learner-course');
    await picture(ada, 'learner-course');
  });

  await test.step('a kept report arrives, and the course is no longer due', async () => {
    await page.goBack();
    await expect(heading(page, 'Due dates')).toBeVisible();
    await report(lessons[0], 0);
    await page.evaluate(() => dispatchEvent(new Event('reportsdelivered')));
    await expect(heading(page, 'Due dates')).toHaveCount(0);
  });

  await test.step('she prints a confirmation', async () => {
    await page.goForward();
    await expect(page.getByText('2 of 2 finished')).toBeVisible();
    await picture(ada, 'learner-finished');
    await activate(page.getByRole('link', { name: 'Print a confirmation' }));
    await page.evaluate(() => void (window.print = () => (document.title = 'printed')));
    await activate(button(page, 'Print'));
    await expect(page).toHaveTitle('printed');
    await ada.audit('confirmation');
    await picture(ada, 'confirmation');
    await page.emulateMedia({ media: 'print', colorScheme: 'dark' });
    await expect(page.getByText('Ada Lovelace (ada) has finished all videos of “Safety”.')).toHaveCSS('color', 'rgb(0, 0, 0)');
    await expect(page.getByRole('link')).toHaveCount(0);
    await ada.screenshot('confirmation-paper');
    await page.emulateMedia({ media: 'screen' });
  });

  await test.step('the trainer uploads a file that people must watch again', async () => {
    await trainer.visit(`/v/${lessons[0]}/edit`);
    await chooseWith(button(trainer.page, 'Replace the file'), prepared('short.mp4'));
    await expect(trainer.page.getByRole('radio', { name: /^No,/ })).toBeFocused();
    await press(trainer.page, 'ArrowDown');
    await trainer.audit('watch-again');
    await picture(trainer, 'watch-again');
    await activate(button(trainer.page, 'Upload the new file'));
    await expect(trainer.page.getByText('Version 2')).toBeVisible();
    await installation.round('commit statistics');
    await trainer.visit(`/c/${id}?tab=people`);
    await trainer.page.getByText(LEARNER.display_name).tap();
    await expect(trainer.page.getByRole('table')).toContainText(/Finished version 1, must watch version 2.*1 of 2/s);
    await picture(trainer, 'versions');
    await page.reload();
    await expect(card(lessons[0])).toContainText('New version: watch it again');
  });
});

test('a trainer lets a second class download, from a desk that fits a phone', async ({ course: { trainer, id, lessons } }) => {
  const { page } = trainer;
  await trainer.send('PUT', `/videos/${lessons[0]}/position`, { position_ms: 500 });
  await trainer.visit(`/c/${id}`);

  await test.step('the copy allows downloads, and one lesson stops them', async () => {
    await expect(page.getByRole('link', { name: /^Continue/ })).toBeVisible();
    await button(page, 'More').tap();
    await expect(page.getByRole('menuitem', { name: 'Play all' })).toBeVisible();
    await page.getByRole('menuitem', { name: 'Use again' }).tap();
    await tabTo(page.getByRole('checkbox', { name: /^Allow downloads/ }));
    await press(page, 'Space');
    await picture(trainer, 'use-again');
    await button(page, 'Create and share').tap();
    await button(page, 'Done').tap();
    await page.locator(`[data-video="${lessons[0]}"]`).getByRole('button').press('Enter');
    await activate(page.getByRole('menuitem', { name: 'Stop downloads here' }), 'ArrowDown');
    await expect(page.getByText('no longer lets people download')).toBeVisible();
    const videos = await Promise.all(lessons.map((video) => trainer.send('GET', `/videos/${video}`)));
    expect(videos.map(({ loans }) => Boolean(loans[0].allow_download))).toEqual([false, true]);
  });

  await test.step('the German buttons take two rows at most', async () => {
    await page.addInitScript(() => Object.defineProperty(navigator, 'languages', { value: ['de'] }));
    await page.reload();
    await expect(page.getByRole('link', { name: /^(Weiter|Fortsetzen)/ })).toBeVisible();
    const row = await button(page, 'Teilen').boundingBox();
    expect((await page.locator('main header .chips').boundingBox()).height).toBeLessThan(3 * row.height);
    await picture(trainer, 'desk-german');
  });
});
