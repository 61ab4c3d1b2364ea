/** A pupil asks at a moment, the teacher answers from the notice, and the class that borrows the video sees nothing of it. */

import { test as base, expect } from './support/fixtures.mjs';
import { untilLoaded } from './support/playback.mjs';
import { ADA, ADMIN, BEN, WIDTHS } from './support/session.mjs';

const PUPILS = [
  { ...ADA, display_name: 'Ada', groups: ['7b'] },
  { ...BEN, display_name: 'Ben', groups: ['7c'] },
];
const MOMENT_S = 12;

const test = base.extend({
  /** A video of class 7b, which does not allow comments yet. Class 7c borrows it. */
  lesson: async ({ installation, openSession }, use) => {
    const video = await installation.withAccounts(ADMIN, ...PUPILS).startWithVideo({ title: 'Mitosis' });
    const teacher = await openSession({ as: ADMIN });
    const addCourse = (group) => teacher.send('POST', '/collections', { title: `Biology ${group}`, shared_with: { groups: [group] } });
    await teacher.send('PATCH', `/videos/${video}`, { visibility: 'private', collection: (await addCourse('7b')).id });
    await teacher.send('POST', `/collections/${(await addCourse('7c')).id}/videos`, { ids: [video], lend: true });
    await use({ video, teacher });
  },
});

const commentsOf = ({ page }) => page.getByRole('region', { name: 'Comments' });
const allowComments = (teacher, video) => teacher.send('PATCH', `/videos/${video}`, { allow_comments: true });

async function allowCommentsOnPage(teacher, video) {
  await teacher.visit(`/v/${video}`);
  await teacher.page.getByRole('button', { name: 'Allow on this video' }).click();
  await expect(teacher.page.getByRole('textbox', { name: 'Ask a question' })).toBeVisible();
}

for (const [device, viewport] of Object.entries(WIDTHS)) {
  test(`a question at a moment gets its answer on the ${device}`, async ({ lesson: { video, teacher }, openSession }) => {
    // This step comes before the change of the width, so one device is enough.
    await (device === 'phone' ? allowCommentsOnPage : allowComments)(teacher, video);
    const pupil = await openSession({ as: ADA });
    await Promise.all([pupil, teacher].map(({ page }) => page.setViewportSize(viewport)));
    const question = 'Why <b>two</b> cells?';
    const answer = 'Look at 0:05.';
    const comments = commentsOf(pupil);
    await pupil.visit(`/v/${video}?t=${MOMENT_S}`);
    // The video may have begun to play by itself.
    await untilLoaded(pupil.page);
    await pupil.page.evaluate((time_s) => {
      window.triton.video.pause();
      window.triton.video.currentTime = time_s;
    }, MOMENT_S);
    if (device === 'phone') await pupil.page.getByRole('tab', { name: 'Comments' }).click();
    await expect(comments.getByRole('checkbox', { name: `At 0:${MOMENT_S}` })).toBeVisible();
    await comments.getByRole('textbox').fill(question);
    // The comments move between their tab and their place below the description, and the draft moves with them.
    await pupil.page.setViewportSize(WIDTHS.desktop);
    await expect(pupil.page.getByRole('tab', { name: 'Comments' })).toHaveCount(0);
    await pupil.page.setViewportSize(viewport);
    await comments.getByRole('button', { name: 'Send' }).click();
    await expect(comments.getByRole('listitem').getByText(question)).toBeVisible();
    await expect(pupil.page.locator('.comment-marks button')).toHaveCount(1);
    // The question is no longer on the first page.
    for (let count = 0; count < 20 && device === 'desktop'; count++)
      await teacher.send('POST', `/videos/${video}/comments`, { text: `Note ${count}` });

    await teacher.visit('/questions');
    await expect(teacher.page.getByText(question)).toBeVisible();
    await teacher.screenshot(`questions-${device}`);
    await teacher.page.getByRole('button', { name: /^Notices/ }).click();
    await teacher.page.getByRole('link', { name: 'Ada asked about “Mitosis”' }).click();
    await expect(teacher.page.getByRole('textbox', { name: 'Your reply to Ada' })).toBeFocused();
    await expect(teacher.page.getByRole('textbox', { name: 'Your reply to Ada' })).toBeInViewport();
    await teacher.page.keyboard.type(answer);
    await expect(teacher.page.locator('video')).toHaveJSProperty('currentTime', MOMENT_S);
    await teacher.screenshot(`answer-${device}`);
    await teacher.page.keyboard.press('Control+Enter');
    await expect(teacher.page.getByRole('listitem').filter({ hasText: answer }).getByText('Answered')).toBeVisible();

    const [{ path }] = (await pupil.send('GET', '/notifications')).items;
    await pupil.visit(path);
    await expect(comments.getByRole('listitem').filter({ hasText: question }).getByRole('link', { name: '0:05' })).toBeVisible();
    if (device === 'phone') await pupil.audit('comments');
    await pupil.picture(`comments-${device}`);
  });
}

test('the other class has an empty discussion of its own', async ({ lesson: { video, teacher }, openSession }) => {
  await allowComments(teacher, video);
  const ada = await openSession({ as: ADA });
  await ada.send('POST', `/videos/${video}/comments`, { text: 'Why two cells?', at_ms: MOMENT_S * 1000 });
  const ben = await openSession({ as: BEN });
  await ben.visit(`/v/${video}`);
  await expect(commentsOf(ben).getByText('in Biology 7c')).toBeVisible();
  await expect(commentsOf(ben).getByRole('listitem')).toHaveCount(0);
  await expect(ben.page.locator('.comment-marks button')).toHaveCount(0);
});

test('an answer stays under the deleted question of a removed pupil', async ({ lesson: { video, teacher }, openSession }) => {
  await allowComments(teacher, video);
  const pupil = await openSession({ as: ADA });
  const question = await pupil.send('POST', `/videos/${video}/comments`, { text: 'Why two cells?' });
  await teacher.send('POST', `/videos/${video}/comments`, { text: 'Each gets one copy.', reply_to: question.id });
  await teacher.send('DELETE', `/users/${(await pupil.send('GET', '/session')).user.id}`);
  await teacher.visit(`/v/${video}`);
  await expect(commentsOf(teacher).getByRole('listitem')).toContainText(/Removed person.*deleted with its author’s account.*one copy/s);
});
