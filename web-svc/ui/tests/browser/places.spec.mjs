/** The sidebar shows only what a site uses, and tabs lead to the rest. */

import { heading } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { ADMIN } from './support/session.mjs';

const FOR_UPLOADERS = ['Home', 'Videos', 'Collections', 'History'];

const entries = (page) => page.locator('.sidebar .nav-item .label:visible');
const tabs = (page, place) => page.getByRole('main').getByRole('navigation', { name: place }).getByRole('link');

test('a site without accounts has at most 7 places, and a school at most 9', async ({ installation, openSession }) => {
  const video = await installation.startWithVideo({ title: 'Mitosis' });
  const admin = await openSession();
  const { page } = admin;
  const openEntry = (name) => entries(page).filter({ hasText: name }).click();
  const openTab = (place, name) => tabs(page, place).filter({ hasText: name }).click();

  await test.step('a family reaches Streams, Trash and Saved by tabs', async () => {
    await admin.visit('/');
    await expect(entries(page)).toHaveText([...FOR_UPLOADERS, 'My videos', 'Administration']);
    await openEntry('Collections');
    await expect(tabs(page, 'Collections')).toHaveText(['Collections', 'Saved']);
    await openEntry('My videos');
    await expect(tabs(page, 'My videos')).toHaveText(['My videos', 'Streams', 'Trash']);
    await openTab('My videos', 'Trash');
    await expect(heading(page, 'Trash')).toBeVisible();
    await expect(page.locator('.sidebar [aria-current]')).toHaveText('My videos');
    await admin.picture('places-trash');
  });

  await test.step('a stream adds the seventh place', async () => {
    await admin.send('POST', '/streams', { title: 'Bird box' });
    await openTab('My videos', 'Streams');
    await expect(entries(page)).toHaveText([...FOR_UPLOADERS, 'My videos', 'Streams', 'Administration']);
    await openEntry('Administration');
    await expect(tabs(page, 'Administration')).toHaveText(['Site settings', 'Machines', 'Webhooks']);
  });

  await test.step('an administrator who also leads a class and has a question gets nine', async () => {
    const ada = { name: 'ada', password: ADMIN.password };
    const pupil = await openSession();
    await admin.setUp();
    await admin.send('POST', '/users', { ...ada, role: 'viewer', groups: ['7b'] });
    await admin.send('PUT', '/groups/leaders?name=7b', { users: [ADMIN.name] });
    await admin.send('PATCH', `/videos/${video}`, { allow_comments: true, owner: ADMIN.name });
    await pupil.signIn(ada);
    await pupil.send('POST', `/videos/${video}/comments`, { text: 'Why?' });
    await admin.visit('/activity');
    await expect(entries(page)).toHaveText([...FOR_UPLOADERS, 'My classes', 'My videos', 'Streams', 'Questions', 'Administration']);
    await expect(tabs(page, 'Administration')).toHaveText([
      'People',
      'Activity',
      'Site settings',
      'Machines',
      'Webhooks',
      'Learning platforms',
    ]);
    await admin.picture('places-administration');
  });
});
