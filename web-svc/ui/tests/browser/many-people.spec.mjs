/** Many people at once, on the pages "People" and "My classes". */

import { readFile } from 'node:fs/promises';
import { button, heading, holdUndo, passwordField } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { ADA, ADMIN, WIDTHS } from './support/session.mjs';

const PASSWORD = 'a long password of a pupil';

/** Asserts on the groups that the server has, each with its number of members. */
function expectGroups(admin) {
  return expect.poll(async () => (await admin.send('GET', '/groups')).items.map(({ name, members }) => `${name}: ${members}`));
}

async function pickForPerson(page, person, name) {
  await button(page, `More: ${person}`).click();
  await page.getByRole('menuitem', { name }).click();
}

/** Opens a link as somebody who is not signed in. */
async function visitAsStranger({ page, context }, address, viewport) {
  await page.goto('about:blank');
  await context.clearCookies();
  await page.setViewportSize(viewport);
  await page.goto(address);
}

test('a class joins through one link, and its group gets another name', async ({ admin, openSession, request }) => {
  const { page } = admin;
  const dialog = page.getByRole('dialog');
  const pupil = await openSession();

  await test.step('the administrator adds a group', async () => {
    await admin.visit('/people');
    await button(page, 'Groups').click();
    await dialog.getByLabel('Name of a new group').fill('7b');
    await button(dialog, 'Add group').click();
    await expect(dialog.getByText('0 people')).toBeVisible();
    await button(dialog, 'Close').click();
  });

  const link = await test.step('the administrator invites the class', async () => {
    await button(page, 'Invite a class').click();
    await expect(dialog.getByRole('spinbutton')).toHaveValue('30');
    // Each password costs processor time. A system test lets a class of 30 join.
    await dialog.getByRole('spinbutton').fill('3');
    await dialog.getByRole('combobox', { name: 'Groups' }).click();
    await dialog.getByRole('option', { name: /^7b/ }).click();
    await expect(button(dialog, 'Remove 7b')).toBeVisible();
    await button(dialog, 'Create and copy link').click();
    await expect(dialog.getByRole('img', { name: 'QR code of the link' })).toBeVisible();
    await admin.picture('people-class');
    return dialog.getByRole('textbox', { name: 'Invitation' }).inputValue();
  });

  async function join(name, viewport) {
    await visitAsStranger(pupil, link, viewport);
    await pupil.page.getByLabel('Your name').fill(name);
    await passwordField(pupil.page).fill(PASSWORD);
    await pupil.page.keyboard.press('Enter');
    await expect(pupil.page).toHaveURL(`${pupil.base}/`);
  }

  await test.step('the link ends when everybody has joined', async () => {
    await join('Ada Berg', WIDTHS.phone);
    const data = { name: 'eva', password: PASSWORD };
    await expect(await request.post(link.replace('/invite/', '/api/v1/invitations/'), { data })).toBeOK();
    await page.reload();
    await expect(page.getByText('2 of 3 have joined')).toBeVisible();
    await join('Ben Roth', WIDTHS.desktop);
    await visitAsStranger(pupil, link, WIDTHS.phone);
    await expect(heading(pupil.page, 'This invitation has ended')).toBeVisible();
    await expectGroups(admin).toEqual(['7b: 3']);
  });

  await test.step('the group takes the name of an earlier one, but not its shares', async () => {
    const former = await admin.send('POST', '/collections', { title: 'Last year', shared_with: { groups: ['8a'] } });
    await button(page, 'Groups').click();
    await button(dialog, 'Rename 7b').click();
    await dialog.getByLabel('New name').fill('8a');
    await expect(dialog.getByRole('status').getByText('Shares: Last year.')).toBeVisible();
    await button(dialog, 'Delete it and rename').click();
    await expect(dialog.getByRole('listitem')).toHaveText([/8a\s+3 people/]);
    expect((await admin.send('GET', `/collections/${former.id}`)).shared_with.groups).toEqual([]);
  });

  await test.step('the group takes a free name', async () => {
    await button(dialog, 'Rename 8a').click();
    await dialog.getByLabel('New name').fill('8b');
    await admin.picture('people-groups');
    await button(dialog, 'Save').click();
    await expect(dialog.getByRole('listitem')).toHaveText([/8b\s+3 people/]);
    await expectGroups(admin).toEqual(['8b: 3']);
    await admin.visit('/activity');
    await expect(page.getByText('renamed a group')).toHaveCount(2);
  });
});

test('a list is imported after a preview, and a link lets a person choose a password', async ({ admin, openSession }) => {
  const { page } = admin;
  const dialog = page.getByRole('dialog');
  const pupil = await openSession();
  const list = 'Chor\r\n\r\nName;Benutzername;Gruppe;Rolle\r\nCem Öz;cem;Chor;Hochladen\r\nDörte Groß;007;Chor;';
  const fileOf = (text) => ({ name: 'chor.csv', mimeType: 'text/csv', buffer: Buffer.from(text, 'latin1') });

  await test.step('the preview names mistakes, and changes nothing', async () => {
    await admin.visit('/people');
    await button(page, 'Import a list').click();
    await dialog.locator('[type=file]').setInputFiles(fileOf(`${list}Sopran`));
    await expect(dialog.getByText('Row 5: "Sopran" is not a role')).toBeVisible();
    await dialog.locator('[type=file]').setInputFiles(fileOf(list));
    await expect(button(dialog, 'Import 2 people')).toBeVisible();
    await expect(dialog.getByText('Dörte Groß')).toBeVisible();
    await admin.picture('people-import');
    await admin.audit('people-import');
    await expectGroups(admin).toEqual([]);
  });

  const link = await test.step('the import offers a file with links', async () => {
    await button(dialog, 'Import 2 people').click();
    const [download] = await Promise.all([page.waitForEvent('download'), button(dialog, 'Save the links').click()]);
    await admin.picture('people-imported');
    await expectGroups(admin).toEqual(['Chor: 2']);
    await expect(page.locator('[data-person=cem] .role')).toHaveText('Creator');
    return /"'007";"Dörte Groß";"Chor";"(.+)"/.exec(await readFile(await download.path(), 'utf8'))[1];
  });

  await test.step('a link works once', async () => {
    await visitAsStranger(pupil, link, WIDTHS.phone);
    await passwordField(pupil.page).fill(PASSWORD);
    await pupil.picture('password-link');
    await button(pupil.page, 'Save and sign in').click();
    await expect(pupil.page).toHaveURL(`${pupil.base}/`);
    await pupil.page.goto(link);
    await expect(heading(pupil.page, 'This link has ended')).toBeVisible();
  });

  await test.step('the administrator makes another link', async () => {
    await button(dialog, 'Done').click();
    await pickForPerson(page, 'Dörte Groß', 'Password link');
    await visitAsStranger(pupil, await dialog.getByRole('textbox').inputValue(), WIDTHS.desktop);
    await expect(pupil.page.getByText('This link is for Dörte Groß')).toBeVisible();
  });
});

test('groups and roles change for a selection, and removing a person asks for a new owner', async ({ admin }) => {
  const { page } = admin;
  const dialog = page.getByRole('dialog');
  const selection = page.getByRole('group', { name: /selected$/ });
  const people = [
    { name: 'ada', display_name: 'Ada Berg', groups: ['8b'] },
    { name: 'ben', display_name: 'Ben Roth', groups: ['8b'] },
    { name: 'cem', display_name: 'Cem Öz', groups: ['Chor'], role: 'creator' },
    { name: 'eva', display_name: 'Eva Lang', groups: ['8b', 'Chor'] },
  ];
  for (const person of people) await admin.send('POST', '/users', person);
  const songs = await admin.send('POST', '/collections', { title: 'Songs' });
  await admin.send('PATCH', `/collections/${songs.id}`, { owner: 'cem' });
  await admin.visit('/people');
  await page.getByRole('checkbox', { name: 'Select Ada Berg' }).click();
  await page.getByRole('checkbox', { name: 'Select Cem Öz' }).click({ modifiers: ['Shift'] });
  await expect(selection.getByText('3 selected')).toBeVisible();
  await admin.picture('people-selected');

  await test.step('groups change, with undo', async () => {
    await button(selection, 'Groups').click();
    await dialog.getByRole('checkbox', { name: '8b' }).check();
    await dialog.getByRole('combobox').fill('Chor');
    // The field first lists all groups, and then draws its list anew for the text.
    await expect(dialog.getByRole('option')).toHaveText([/^\s*Chor/]);
    await dialog.getByRole('option').click();
    await expect(button(dialog, 'Remove Chor')).toBeVisible();
    await button(dialog, 'Save').click();
    const undo = await holdUndo(page);
    await expectGroups(admin).toEqual(['8b: 1', 'Chor: 4']);
    await undo.click();
    await expectGroups(admin).toEqual(['8b: 3', 'Chor: 2']);
  });

  await test.step('roles change', async () => {
    await button(selection, 'Role').click();
    await dialog.getByLabel('Role').selectOption('creator');
    await button(dialog, 'Save').click();
    await expect(button(page, 'Creator: role of Ben Roth')).toBeVisible();
  });

  await test.step('a person is removed after the download of their data', async () => {
    const [download] = await Promise.all([page.waitForEvent('download'), pickForPerson(page, 'Cem Öz', 'Download data')]);
    expect(download.suggestedFilename()).toBe('data of cem.zip');
    await pickForPerson(page, 'Cem Öz', /^Remove/);
    await dialog.getByLabel('New owner').selectOption(ADMIN.name);
    await dialog.getByLabel('Take their name out of Activity').check();
    await admin.picture('people-remove');
    await admin.audit('people-remove');
    await button(dialog, 'Remove').click();
    await expect(dialog).toHaveCount(0);
    await expect(page.locator('[data-person=cem]')).toHaveCount(0);
    expect((await admin.send('GET', `/collections/${songs.id}`)).owner).toBe(ADMIN.name);
    expect((await admin.send('GET', '/activity')).items[0]).toMatchObject({ kind: 'person-removed', detail: null });
  });
});

test('a teacher leads a class: an invitation, a password link, and a pupil who leaves', async ({ installation, openSession }) => {
  await installation.withAccounts(ADMIN, { ...ADA, display_name: 'Ada Vogt', role: 'creator' }).startWeb();
  const admin = await openSession({ as: ADMIN });
  await admin.send('POST', '/users', { name: 'noah', display_name: 'Noah Kaya', password: PASSWORD, groups: ['5c'] });
  const teacher = await openSession({ as: ADA });
  const { page } = teacher;

  await test.step('the administrator names the leader', async () => {
    const dialog = admin.page.getByRole('dialog');
    await admin.visit('/people');
    await button(admin.page, 'Groups').click();
    await button(dialog, 'Leaders of 5c').click();
    await expect(dialog.getByText('Other viewers get their link by e-mail')).toBeVisible();
    await dialog.getByLabel('Ada Vogt').check();
    await admin.audit('people-leaders');
    await button(dialog, 'Save').click();
    await expect(dialog.getByText('Led by Ada Vogt')).toBeVisible();
  });

  await test.step('the teacher invites pupils', async () => {
    await teacher.visit('/');
    await page.getByRole('link', { name: 'My classes' }).click();
    await button(page, 'Invite people').click();
    await button(page, 'Create and copy link').click();
    await expect(page.getByRole('img', { name: 'QR code of the link' })).toBeVisible();
    await page.keyboard.press('Escape');
    await expect(page.getByText('0 of 30 have joined')).toBeVisible();
    await teacher.audit('people-classes');
  });

  await test.step('a password link names the teacher', async () => {
    await pickForPerson(page, 'Noah Kaya', 'Password link');
    await page.goto(await page.getByRole('textbox', { name: 'Password link' }).inputValue());
    await expect(page.getByText('Ada Vogt made this link for you.')).toBeVisible();
  });

  await test.step('the teacher gets no link for a pupil with a further group', async () => {
    const [noah] = (await admin.send('GET', '/users?q=noah')).items;
    await admin.send('PATCH', `/users/${noah.id}`, { groups: ['5c', 'counselling'] });
    await teacher.visit('/classes');
    await pickForPerson(page, 'Noah Kaya', 'Password link');
    await expect(page.getByText('Noah Kaya has access to more than your groups')).toBeVisible();
  });

  await test.step('the teacher takes a pupil out', async () => {
    await teacher.visit('/classes');
    await pickForPerson(page, 'Noah Kaya', 'Take out');
    await button(page, 'Take out').click();
    await expect(page.getByText('0 people')).toBeVisible();
  });
});

test('a long list of people loads in pages, and the filters and the selection reach all of them', async ({ admin }) => {
  const { page } = admin;
  const names = page.locator('[data-person] strong');
  const search = page.getByLabel('Find a person or group');
  const students = Array.from({ length: 230 }, (_, i) => `student${i + 100};Student ${i + 100};campus\n`);
  await admin.send('POST', '/user-imports', `Benutzername;Name;Gruppe\n${students.join('')}`);
  await admin.send('POST', '/users', { name: 'ida', groups: ['1a'] });
  await admin.send('POST', '/users', { name: 'tom', groups: ['11a'] });
  await page.setViewportSize(WIDTHS.phone);
  await admin.visit('/people');
  await expect(names).toHaveCount(100);

  await test.step('on a phone, one group is found without those whose names contain it', async () => {
    await page.getByLabel('Show one group').selectOption('11a');
    await expect(names).toHaveText(['tom']);
    await expect(page.getByText('Viewer · 11a')).toBeVisible();
    await search.fill('1a');
    await page.getByLabel('Show one group').selectOption({ index: 0 });
    await expect(names).toHaveText(['ida']);
  });

  await test.step('the search and the selection reach people beyond the loaded pages', async () => {
    await page.setViewportSize(WIDTHS.desktop);
    await search.fill('dent 329');
    await expect(names).toHaveText(['Student 329']);
    await search.fill('campus');
    await expect(names).toHaveCount(100);
    await page.getByText('Load more').click();
    await expect(names).toHaveCount(200);
    await page.getByLabel('Select all').check();
    await expect(page.getByText('230 selected')).toBeVisible();
  });
});
