/** A teacher sets an assignment, goes through its hand-ins and answers questions, all from the page of the collection. */

import { readFile } from 'node:fs/promises';
import { countClicks } from './support/clicks.mjs';
import { button, heading } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { prepared } from './support/installation.mjs';
import { expectStart, playFromStart, untilLoaded } from './support/playback.mjs';
import { ADA, ADMIN, WIDTHS } from './support/session.mjs';

const PUPIL = { ...ADA, display_name: 'Ada Lovelace', groups: ['7b'] };
const BEN = { name: 'ben', display_name: 'Ben Okri', groups: ['7b'] };

const test = base.extend({
  /** A teacher with the collection of a class, which has two lessons. */
  course: async ({ installation, openSession }, use) => {
    const lessons = await installation.withAccounts(ADMIN, PUPIL).startWithShortVideos([{ title: 'Cells' }, { title: 'Mitosis' }]);
    const teacher = await openSession({ as: ADMIN });
    await teacher.send('POST', '/users', BEN);
    const { id } = await teacher.send('POST', '/collections', { title: 'Biology', shared_with: { groups: ['7b'] } });
    await teacher.send('PATCH', '/videos', { ids: lessons, set: { owner: ADMIN.name, visibility: 'private', collection: id } });
    await use({ teacher, page: teacher.page, id, lessons });
  },
  ada: async ({ course, openSession }, use) => {
    await use(await openSession({ as: ADA, origin: course.teacher.base }));
  },
});

const tabs = (page) => page.getByRole('navigation', { name: 'Parts of the collection' });
const tab = (page, name) => tabs(page).getByRole('link', { name });

/** Uploads the short clip through the link of an assignment, and returns the id of the video. */
async function handIn(request, { url }, title) {
  const link = new URL(url);
  const clip = await readFile(prepared('short.mp4'));
  const headers = { 'tus-resumable': '1.0.0', 'hand-in-token': link.pathname.split('/').pop() };
  const metadata = `filename ${btoa(`${title}.mp4`)},from ${btoa('Cem')}`;
  const created = await request.post(`${link.origin}/api/v1/uploads`, {
    headers: { ...headers, 'upload-length': String(clip.length), 'upload-metadata': metadata },
  });
  await expect(created).toBeOK();
  const upload = new URL(created.headers().location, link).href;
  const sent = await request.patch(upload, {
    headers: { ...headers, 'upload-offset': '0', 'content-type': 'application/offset+octet-stream' },
    data: clip,
  });
  await expect(sent).toBeOK();
  return upload.split('/').pop();
}

test('a teacher sets an assignment in three clicks, and sees who is missing in one', async ({ course: { teacher, page, id }, ada }) => {
  for (const [device, viewport] of Object.entries(WIDTHS)) {
    await test.step(`an assignment is set on a ${device}`, async () => {
      await page.setViewportSize(viewport);
      await teacher.visit(`/c/${id}`);
      await expect(heading(page, 'Cells')).toBeVisible();
      if (device === 'phone') await expect(tabs(page), 'an album has no tabs').toHaveCount(0);
      const clicks = await countClicks(page);
      await button(page, 'Add').click();
      await page.getByRole('menuitem', { name: /^Assignment/ }).click();
      await expect(page.getByLabel('Title')).toBeFocused();
      await page.keyboard.type(`Poem on a ${device}`);
      await page.getByLabel('Instructions').fill('Read a poem aloud.\nSay why you chose it.');
      await page.getByLabel('Hand in by').fill('2199-01-15T12:00');
      await teacher.screenshot(`assignment-form-${device}`);
      await button(page, 'Set the assignment').click();
      await expect(page.getByRole('region', { name: `Poem on a ${device}` })).toContainText(/Hand in by 15 Jan.* 2199/);
      expect(await clicks()).toBe(3);
    });
  }

  const { items } = await teacher.send('GET', `/collections/${id}/hand-in-links`);
  expect(items.map((link) => link.allow_download)).toEqual([false, false]);

  await test.step('a pupil finds it on the home page, hands in, and returns to the collection', async () => {
    await ada.visit('/');
    await expect(heading(ada.page, 'Poem on a desktop')).toBeVisible();
    await ada.picture('home-due');
    await heading(ada.page, 'Poem on a phone').click();
    await expect(ada.page.getByText('Say why you chose it.')).toBeVisible();
    await ada.page.getByLabel('Video files').setInputFiles(prepared('short.mp4'));
    await button(ada.page, 'Hand in 1 video').click();
    await expect(ada.page.getByText('Your video has arrived')).toBeVisible();
    await ada.picture('hand-in-done');
    await ada.page.getByRole('link', { name: 'Back to “Biology”' }).click();
    await expect(heading(ada.page, 'Cells')).toBeVisible();
    await expect(heading(ada.page, 'You have handed in')).toBeVisible();
    await ada.picture('collection-of-pupil');
    await ada.visit('/');
    await expect(heading(ada.page, 'Poem on a desktop')).toBeVisible();
    await expect(heading(ada.page, 'Poem on a phone')).toHaveCount(0);
  });

  const poem = page.getByRole('region', { name: 'Poem on a phone' });
  for (const [device, viewport] of Object.entries(WIDTHS)) {
    await test.step(`the teacher sees who is missing on a ${device}`, async () => {
      await page.setViewportSize(viewport);
      await teacher.visit(`/c/${id}`);
      await expect(page.locator('main [data-video]'), 'the hand-in is no lesson').toHaveCount(2);
      await expect(page.getByRole('link', { name: 'Hand in', exact: true })).toHaveCount(0);
      await tab(page, 'Assignments').click();
      await expect(poem.getByText('1 of 2 handed in')).toBeVisible();
      await expect(poem.getByRole('list', { name: 'Missing' })).toHaveText('Ben Okri ben');
    });
  }
  await teacher.picture('assignments');
  await teacher.audit('assignments');

  await test.step('the missing pupil is reminded', async () => {
    await button(poem, 'Remind').click();
    await button(page, 'Send the reminder').click();
    await expect(poem.getByText('Reminded: 1 person.')).toBeVisible();
  });

  await test.step('the class gets more time', async () => {
    await button(poem, 'More: Poem on a phone').click();
    await page.getByRole('menuitem', { name: 'Edit the assignment' }).click();
    await expect(page.getByLabel('Instructions')).toHaveValue(/^Read a poem/);
    await page.getByLabel('Hand in by').fill('2199-02-20T12:00');
    await button(page, 'Save').click();
    await expect(poem).toContainText(/Hand in by 20 Feb.* 2199/);
  });
});

test('hand-ins get feedback one by one, and play by themselves only after their release', async ({ course, ada, request }) => {
  const { teacher, page, id, lessons } = course;
  const link = await teacher.send('POST', `/collections/${id}/hand-in-links`, { name: 'Poem' });
  const handIns = [await handIn(ada.context.request, link, 'Autumn'), await handIn(request, link, 'Winter')];
  for (const video of handIns) await teacher.ready(video);

  await test.step('after a lesson, Autoplay skips hand-ins and a lesson that has not begun', async () => {
    const last = await teacher.upload({ title: 'Meiosis', collection: id });
    await teacher.ready(last);
    await teacher.send('PATCH', `/videos/${lessons[1]}`, { available_from: '2199-01-15T12:00:00Z' });
    await teacher.visit(`/c/${id}`);
    const visited = new Set();
    page.on('framenavigated', (frame) => visited.add(new URL(frame.url()).pathname));
    await page.getByRole('link', { name: 'Play all' }).click();
    await expect(page.getByRole('heading', { name: 'Meiosis', level: 1 })).toBeVisible();
    expect([...visited].filter((path) => path.startsWith('/v/'))).toEqual([`/v/${lessons[0]}`, `/v/${last}`]);
  });

  await test.step('the teacher writes feedback, and steps to the next hand-in', async () => {
    await teacher.visit(`/c/${id}?tab=assignments`);
    await expect(page.getByText('so not counted: Cem')).toBeVisible();
    await page.setViewportSize(WIDTHS.phone);
    await page.getByRole('link', { name: 'Watch and give feedback' }).click();
    await expectStart(page, 'the first hand-in');
    await expect(page.getByText('Hand-in 1 of 2')).toBeVisible();
    await page.getByRole('textbox', { name: /feedback/i }).fill('Speak up');
    await button(page, 'Send').click();
    await expect.poll(async () => (await ada.send('GET', `/videos/${handIns[0]}/comments`)).items[0]?.text).toBe('Speak up');
    await teacher.picture('hand-in-feedback');
    await page.getByRole('link', { name: 'Next', exact: true }).click();
    await expect(page.getByText('Hand-in 2 of 2')).toBeVisible();
    await expect(page.getByRole('textbox', { name: /feedback/i }), 'the field is beside the video').toBeInViewport();
    const panel = page.getByRole('main').getByRole('complementary');
    await expect(panel.getByRole('heading', { name: 'Handed in by “Cem”' })).toBeInViewport({ ratio: 1 });
    await expect(panel.getByRole('link', { name: 'Previous' })).toBeInViewport({ ratio: 1 });
    await expect(button(page, 'Show it to the others')).not.toHaveClass(/primary/);
  });

  await test.step('unsent feedback is not lost on the way back', async () => {
    await page.getByRole('textbox', { name: /feedback/i }).fill('Well done');
    await page.getByRole('link', { name: 'All hand-ins' }).click();
    await button(page.getByRole('dialog', { name: 'Send your feedback?' }), 'Send').click();
    await expect.poll(async () => (await teacher.send('GET', `/videos/${handIns[1]}/comments`)).items[0]?.text).toBe('Well done');
  });

  await test.step('the hand-ins outlast their assignment', async () => {
    await button(page, 'More: Poem').click();
    await page.getByRole('menuitem', { name: 'Remove the assignment' }).click();
    await button(page, 'Remove the assignment').click();
    await expect(heading(page, 'Other hand-ins')).toBeVisible();
    await button(page, 'Show 2 hand-ins to the others').click();
    await expect(page.getByText('The others can watch 2 videos now.')).toBeVisible();
  });

  await test.step('the class does not take the teacher for their author', async () => {
    await ada.visit('/videos');
    const card = (video) => ada.page.locator(`[data-video="${video}"]`);
    await expect(card(lessons[0])).toContainText(ADMIN.name);
    await expect(card(handIns[1])).toContainText('Winter');
    await expect(card(handIns[1])).not.toContainText(ADMIN.name);
  });
});

test('hand-ins are no lessons, whether they are hidden or shown', async ({ installation, course, ada, request }) => {
  const { teacher, page, id, lessons } = course;
  await teacher.send('PATCH', `/collections/${id}`, { takes_attendance: true });
  const link = await teacher.send('POST', `/collections/${id}/hand-in-links`, { name: 'Poem' });
  const video = await handIn(request, link, 'Autumn');
  for (const lesson of lessons) await ada.send('POST', `/videos/${lesson}/attendance`, { played: [{ start_ms: 0, end_ms: 60_000 }] });
  await teacher.ready(video);

  await test.step('a hidden hand-in is not counted on the card, and its review is not recorded', async () => {
    await teacher.visit('/collections');
    await expect(page.getByRole('listitem').filter({ has: heading(page, 'Biology') })).toContainText('2 videos');
    await teacher.visit(`/v/${video}`);
    await untilLoaded(page);
    await playFromStart(page);
    await installation.round('commit statistics');
    await teacher.visit(`/c/${id}?tab=people`);
    await expect(page.getByRole('row')).toHaveText([/Finished/, /Ada Lovelace.*2 of 2/s]);
    await teacher.picture('hand-ins-people');
  });

  for (const released of [false, true]) {
    await test.step(`the pupil gets her confirmation beside a ${released ? 'shown' : 'hidden'} hand-in`, async () => {
      await teacher.send('PATCH', `/videos/${video}`, { released });
      await ada.visit(`/c/${id}`);
      await expect(ada.page.locator('[data-video]')).toHaveCount(released ? 3 : 2);
      await expect(ada.page.getByText('2 of 2 finished')).toBeVisible();
      await expect(ada.page.getByRole('link', { name: 'Print a confirmation' })).toBeVisible();
    });
  }
  await ada.picture('hand-ins-finished');
});

test('feedback stays private when its hand-in is shown to the class', async ({ course: { teacher, page, id }, request }) => {
  await teacher.send('PATCH', `/collections/${id}`, { allow_comments: true });
  const link = await teacher.send('POST', `/collections/${id}/hand-in-links`, { name: 'Poem' });
  const video = await handIn(request, link, 'Autumn');
  await teacher.ready(video);

  await test.step('a draft is sent after the release', async () => {
    await teacher.visit(`/v/${video}`);
    await page.getByRole('textbox', { name: /feedback/i }).fill('Speak up');
    await button(page, 'Show it to the others').click();
    await expect(page.getByRole('checkbox', { name: 'Private' })).toBeChecked();
    await button(page, 'Send').click();
    await expect.poll(() => teacher.send('GET', `/videos/${video}/comments`)).toMatchObject({ items: [{ private: true }] });
  });

  await test.step('a projector does not show it beside the video', async () => {
    await page.reload();
    await expect(page.getByText('Speak up')).toBeAttached();
    await expect(page.getByText('Speak up')).not.toBeInViewport();
  });
});

test('a pupil reads the feedback on a hand-in that she can no longer watch', async ({ course: { teacher, id }, ada }) => {
  const link = await teacher.send('POST', `/collections/${id}/hand-in-links`, { name: 'Poem' });
  const video = await handIn(ada.page.request, link, 'Autumn');
  await teacher.send('POST', `/videos/${video}/comments`, { text: 'Speak up', at_ms: 500 });
  await teacher.send('PATCH', `/videos/${video}`, { available_until: new Date(Date.now() - 1000).toISOString() });
  await ada.visit(`/v/${video}`);
  await expect(heading(ada.page, 'Feedback on your hand-in')).toBeVisible();
  await expect(ada.page.getByText('Speak up')).toBeVisible();
  await expect(button(ada.page, 'Reply')).toHaveCount(0);
  await ada.picture('kept-feedback');
});

test('a collection has its own questions, and says what its deletion takes along', async ({ course, ada }) => {
  const { teacher, page, id, lessons } = course;
  const other = await teacher.send('POST', '/collections', { title: 'Chemistry', shared_with: { groups: ['7b'] } });
  await teacher.send('PATCH', `/videos/${lessons[1]}`, { collection: other.id });
  for (const collection of [id, other.id]) await teacher.send('PATCH', `/collections/${collection}`, { allow_comments: true });
  await ada.send('POST', `/videos/${lessons[0]}/comments`, { text: 'What is a cell?' });
  await ada.send('POST', `/videos/${lessons[1]}/comments`, { text: 'What is an atom?' });

  await test.step('the tab has the open questions of this collection', async () => {
    await teacher.visit(`/c/${id}?tab=people`);
    await expect(tabs(page).getByRole('link'), 'nobody has turned on the attendance').toHaveText([/Lessons/, /Questions/]);
    await tab(page, '1 open question').click();
    await expect(page.getByText('What is a cell?')).toBeVisible();
    await expect(page.getByText('What is an atom?')).toHaveCount(0);
    await teacher.picture('collection-questions');
    await button(page, 'Mark as answered').click();
    await expect(page.getByText('The question is marked as answered.')).toBeVisible();
    await expect(tab(page, 'open question')).toHaveCount(0);
  });

  await test.step('the question before the deletion counts the comments', async () => {
    await button(page, 'More').click();
    await page.getByRole('menuitem', { name: 'Delete the collection' }).click();
    await expect(page.getByText('Its 1 comment is deleted, too.')).toBeVisible();
    await teacher.picture('collection-delete');
  });

  await test.step('archived collections are offered for another year', async () => {
    for (const collection of [id, other.id]) await teacher.send('PATCH', `/collections/${collection}`, { archived: true });
    await teacher.visit('/collections');
    await expect(heading(page, '2 collections are archived')).toBeVisible();
    await teacher.picture('collections-archived');
    await button(page, 'Use again').first().click();
    await expect(page.getByLabel('Title of the new collection')).toHaveValue('Biology (copy)');
  });
});
