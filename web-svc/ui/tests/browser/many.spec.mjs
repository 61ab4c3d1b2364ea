/** Many people and many videos at once: the pages "People" and "My videos". */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, afterEach, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Installation, prepared } from './support/installation.mjs';
import { ADMIN, Session, WIDTHS } from './support/session.mjs';

let installation;
/** @type {Session} */
let teacher;
/** @type {Session} */
let pupil;

before(async () => {
  installation = await Installation.start();
  [teacher, pupil] = await Promise.all([Session.open(installation.url), Session.open(installation.url)]);
  await send('POST', '/setup', { data: ADMIN });
});

afterEach(() => assert.deepEqual([...teacher.pageErrors, ...pupil.pageErrors, ...teacher.foreignRequests], []));

after(async () => {
  await Promise.all([teacher?.close(), pupil?.close()]);
  await installation.close();
});

/** Sends a request to the API as the teacher. */
async function send(method, path, options) {
  const answer = await teacher.context.request.fetch(`${installation.url}/api/v1${path}`, { method, ...options });
  assert.ok(answer.ok(), `${method} ${path}: ${await answer.text()}`);
  return answer.json();
}

async function eventually(read, expected) {
  const end = Date.now() + 20_000;
  let value = await read();
  while (JSON.stringify(value) !== JSON.stringify(expected) && Date.now() < end) value = await sleep(100).then(read);
  assert.deepEqual(value, expected);
}

const button = (name, within = teacher.page) => within.getByRole('button', { name, exact: true });
const dialog = () => teacher.page.getByRole('dialog');
const selection = () => teacher.page.getByRole('group', { name: /selected$/ });
const tick = (name, modifiers) => teacher.page.getByRole('checkbox', { name: `Select ${name}`, exact: true }).click({ modifiers });
const groups = async () => (await send('GET', '/groups')).items.map(({ name, members }) => `${name}: ${members}`);

async function visitAsInvited(address, viewport) {
  await pupil.page.goto('about:blank');
  await pupil.context.clearCookies();
  await pupil.page.setViewportSize(viewport);
  await pupil.page.goto(address);
}

test('30 pupils join through one link, and the group gets another name', async () => {
  const { page } = teacher;
  await teacher.visit('/people');
  await button('Groups').click();
  await dialog().getByLabel('Name of a new group').fill('7b');
  await button('Add group').click();
  await dialog().getByText('0 people').waitFor();
  await page.keyboard.press('Escape');
  await button('Invite a class').click();
  await dialog().getByRole('combobox', { name: 'Groups' }).click();
  await dialog().getByRole('option', { name: /^7b/ }).click();
  await button('Create and copy link').click();
  await dialog().getByRole('img', { name: 'QR code of the link' }).waitFor();
  const link = await dialog().getByRole('textbox', { name: 'Invitation' }).inputValue();
  await teacher.picture('people-class');

  const join = async (name, viewport) => {
    await visitAsInvited(link, viewport);
    await pupil.page.getByLabel('Your name').fill(name);
    await pupil.page.getByLabel('Password', { exact: true }).fill(ADMIN.password);
    await pupil.page.keyboard.press('Enter');
    await pupil.page.waitForURL(`${installation.url}/`);
  };
  await join('Ada Berg', WIDTHS.phone);
  const accept = async (_, number) => {
    const body = JSON.stringify({ name: `pupil${number}`, password: ADMIN.password });
    const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
    assert.equal((await fetch(link.replace('/invite/', '/api/v1/invitations/'), init)).status, 201);
  };
  await Promise.all(Array.from({ length: 28 }, accept));
  await page.reload();
  await page.getByText('29 of 30 have joined').waitFor();
  await join('Ben Roth', WIDTHS.desktop);
  await visitAsInvited(link, WIDTHS.phone);
  await pupil.page.getByRole('heading', { name: 'This invitation has ended' }).waitFor();

  const former = await send('POST', '/collections', { data: { title: 'Last year', shared_with: { groups: ['8a'] } } });
  await button('Groups').click();
  await button('Rename 7b').click();
  await dialog().getByLabel('New name').fill('8a');
  await dialog().getByRole('status').getByText('Shares: Last year.').waitFor();
  await button('Delete it and rename').click();
  await dialog().getByLabel('New name').waitFor({ state: 'detached' });
  assert.deepEqual((await send('GET', `/collections/${former.id}`)).shared_with.groups, []);
  await button('Rename 8a').click();
  await dialog().getByLabel('New name').fill('8b');
  await teacher.picture('people-groups');
  await button('Save').click();
  await button('Rename 8b').waitFor();
  assert.deepEqual(await groups(), ['8b: 30']);
  await teacher.visit('/activity');
  await page.getByText('renamed a group').nth(1).waitFor();
});

test('a list is imported after a preview, and a link lets a person choose a password', async () => {
  const choose = (text) =>
    dialog()
      .locator('[type=file]')
      .setInputFiles({ name: 'chor.csv', mimeType: 'text/csv', buffer: Buffer.from(text, 'latin1') });
  const list = 'Chor\r\n\r\nName;Benutzername;Gruppe;Rolle\r\nCem Öz;cem;Chor;Hochladen\r\nDörte Groß;007;Chor;';
  await teacher.visit('/people');
  await button('Import a list').click();
  await choose(`${list}Sopran`);
  await dialog().getByText('Row 5: "Sopran" is not a role').waitFor();
  await choose(list);
  await dialog().getByText('Dörte Groß').waitFor();
  assert.deepEqual(await groups(), ['8b: 30'], 'the preview changes nothing');
  await teacher.picture('people-import');
  await teacher.audit('people-import');
  await button('Import 2 people').click();
  const [download] = await Promise.all([teacher.page.waitForEvent('download'), button('Save the links').click()]);
  await teacher.picture('people-imported');
  const [, link] = /"'007";"Dörte Groß";"Chor";"(.+)"/.exec(await readFile(await download.path(), 'utf8'));

  await visitAsInvited(link, WIDTHS.phone);
  await pupil.page.getByLabel('Password', { exact: true }).fill(ADMIN.password);
  await pupil.picture('password-link');
  await button('Save and sign in', pupil.page).click();
  await pupil.page.waitForURL(`${installation.url}/`);
  await pupil.page.goto(link);
  await pupil.page.getByRole('heading', { name: 'This link has ended' }).waitFor();

  await button('Done').click();
  await button('More: Dörte Groß').click();
  await teacher.page.getByRole('menuitem', { name: 'Password link' }).click();
  await visitAsInvited(await dialog().getByRole('textbox').inputValue(), WIDTHS.desktop);
  await pupil.page.getByText('This link is for Dörte Groß').waitFor();
});

test('groups and roles change for a selection, with undo', async () => {
  await teacher.visit('/people');
  await tick('Ada Berg');
  await tick('Cem Öz', ['Shift']);
  await selection().getByText('3 selected').waitFor();
  await teacher.picture('people-selected');
  await button('Groups', selection()).click();
  await dialog().getByRole('checkbox', { name: '8b' }).check();
  await dialog().getByRole('combobox').fill('Chor');
  await dialog().getByRole('option', { name: /^Chor/ }).click();
  await button('Save').click();
  await eventually(groups, ['8b: 28', 'Chor: 4']);
  await button('Undo').click();
  await eventually(groups, ['8b: 30', 'Chor: 2']);
  await button('Role', selection()).click();
  await dialog().getByLabel('Role').selectOption('creator');
  await button('Save').click();
  await button('Creator: role of Ben Roth').waitFor();
});

const VIDEOS = { Beach: '2025-07-20T12:00:00Z', Concert: '2025-12-05T12:00:00Z', Alps: '2025-07-03T12:00:00Z' };
const titles = () => teacher.page.locator('tr .title').allTextContents();

/** One value of each video of the teacher, in the order of the titles. */
const values = (valueOf) => async () => (await send('GET', '/videos?mine=true&sort=title')).items.map(valueOf);

test('a selection of videos gets an audience, tags and a collection, with undo', async () => {
  const { page } = teacher;
  const file = { name: 'clip.mp4', mimeType: 'video/mp4', buffer: await readFile(prepared('short.mp4')) };
  for (const [title, recorded_at] of Object.entries(VIDEOS)) {
    await send('POST', '/videos', { multipart: { title, recorded_at, visibility: title === 'Alps' ? 'unlisted' : 'public', file } });
  }
  const { id } = await send('POST', '/collections', { data: { title: 'Summer' } });
  await teacher.visit('/studio');
  await page.getByLabel('Order').selectOption('recorded');
  await eventually(() => page.locator('tr :is(h2, .title)').allTextContents(), ['December 2025', 'Concert', 'July 2025', 'Beach', 'Alps']);
  await tick('Beach');
  await tick('Alps');

  const audiences = values((video) => [video.visibility, ...video.shared_with.groups].join());
  await button('Who can watch', selection()).click();
  await dialog().getByRole('radio', { name: 'Only people I choose' }).check();
  await dialog().getByRole('combobox').click();
  await dialog().getByRole('option', { name: /^8b/ }).click();
  await dialog().getByLabel('Turn downloads off').check();
  await button('Save').click();
  await eventually(audiences, ['private,8b', 'private,8b', 'public']);
  const downloads = values((video) => video.allow_download);
  await eventually(downloads, [false, false, true]);
  await button('Undo').click();
  await eventually(audiences, ['unlisted', 'public', 'public']);
  await eventually(downloads, [true, true, true]);

  await button('Tags', selection()).click();
  await dialog().getByRole('combobox', { name: 'Tags' }).fill('holiday, family');
  await button('Save').click();
  await eventually(
    values((video) => video.tags.length),
    [2, 2, 0],
  );

  await button('Collection', selection()).click();
  await dialog().getByRole('combobox').selectOption({ label: 'Summer' });
  await dialog().getByRole('checkbox', { checked: true }).waitFor();
  await dialog().locator('[type=submit]').click();
  const homes = values((video) => [video.collection === id, video.visibility].join());
  await eventually(homes, ['true,private', 'true,private', 'false,public']);
  await page.getByText('2 videos moved.').waitFor();
  await teacher.picture('studio-selected');
  await button('Undo').click();
  await eventually(homes, ['false,unlisted', 'false,public', 'false,public']);

  const [download] = await Promise.all([page.waitForEvent('download'), button('Download', selection()).click()]);
  assert.match(await readFile(await download.path(), 'latin1'), /^PK.*Beach.*Alps/s);
  await button('Clear the selection').click();
  await page.getByLabel('Tag', { exact: true }).selectOption('holiday');
  await eventually(titles, ['Beach', 'Alps']);
  await page.getByLabel('Find in my videos').fill('alp');
  await eventually(titles, ['Alps']);
});

test('one video is renamed in place, and gets its dates in the panel and in the form', async () => {
  const { page } = teacher;
  await teacher.visit('/studio?sort=recorded');
  await button('More: Beach').click();
  await page.getByRole('menuitem', { name: 'Rename' }).click();
  await page.locator('tr input:focus').fill('Bay');
  await page.keyboard.press('Enter');
  await button('Bay').click();
  const panel = page.getByRole('region', { name: 'Edit video' });
  await panel.getByLabel('Recorded').fill('2024-02-10T12:00');
  await page.getByRole('heading', { name: 'February 2024' }).waitFor();
  await teacher.picture('studio-panel');
  await teacher.audit('studio-panel');
  await panel.getByLabel('Description').fill('Typed just before leaving');
  await button('Previous video').click();
  await eventually(
    values((video) => video.description),
    ['', 'Typed just before leaving', ''],
  );

  const [id] = await values((video) => video.id)();
  await teacher.visit(`/v/${id}/edit`);
  await button('Remove family').click();
  await page.getByLabel('Available from').fill('2099-06-15T12:00');
  await page.getByLabel('Recorded').fill('');
  await button('Save').click();
  const facts = values(({ tags, recorded_at, available_from }) => [tags, recorded_at, available_from?.slice(0, 7)]);
  await eventually(async () => (await facts())[0], [['holiday'], null, '2099-06']);
});

test('on a phone, a long press selects videos, which are deleted, restored and given away', async () => {
  const { page } = teacher;
  await page.setViewportSize(WIDTHS.phone);
  await teacher.visit('/studio?sort=title');
  await button('Bay').waitFor();
  await teacher.screenshot('studio-phone');
  await button('Bay').dispatchEvent('pointerdown', { pointerType: 'touch' });
  await selection().getByText('1 selected').waitFor();
  await tick('all');
  await button('Delete', selection()).click();
  await page.getByText('3 videos are in the trash.').waitFor();
  assert.deepEqual(await values((video) => video.title)(), []);
  await button('Undo').click();
  await eventually(titles, ['Alps', 'Bay', 'Concert']);

  await tick('Concert');
  await button('Owner', selection()).click();
  await dialog().getByRole('combobox').fill('cem');
  await dialog().getByRole('option', { name: 'Cem Öz' }).click();
  await button('Save').click();
  await eventually(titles, ['Concert']);
  assert.deepEqual(await values((video) => video.title)(), ['Concert']);
  await button('Undo').click();
  await eventually(
    values((video) => video.title),
    ['Alps', 'Bay', 'Concert'],
  );
});

test('a failed video says why, and can be tried again', async () => {
  const { page } = teacher;
  // The service refuses most broken files before they become videos, so the list only claims the failure.
  await page.route(
    '**/api/v1/videos?*',
    async (route) => {
      const { items, ...rest } = await (await route.fetch()).json();
      await route.fulfill({
        json: { ...rest, items: items.with(0, { ...items[0], state: 'failed', cause: 'file', reason: 'It ends early.' }) },
      });
    },
    { times: 1 },
  );
  const retried = [];
  await page.route('**/retry', (route) => route.fulfill({ status: 202, json: { count: retried.push(route.request().url()) } }));
  await teacher.visit('/studio?sort=title');
  await page.getByText('It ends early.').waitFor();
  await teacher.picture('studio-failed');
  await button('Try again').click();
  await page.getByText('1 video is being processed again.').waitFor();
  assert.deepEqual(retried, [`${installation.url}/api/v1/videos/${(await values((video) => video.id)())[0]}/retry`]);
});

test('removing a person asks for a new owner', async () => {
  const { id } = await send('POST', '/collections', { data: { title: 'Songs' } });
  await send('PATCH', `/collections/${id}`, { data: { owner: 'cem' } });
  await teacher.visit('/people');
  await button('More: Cem Öz').click();
  const download = teacher.page.waitForEvent('download');
  await teacher.page.getByRole('menuitem', { name: 'Download data' }).click();
  assert.equal((await download).suggestedFilename(), 'data of cem.zip');
  await button('More: Cem Öz').click();
  await teacher.page.getByRole('menuitem', { name: /^Remove/ }).click();
  await dialog().getByLabel('New owner').selectOption(ADMIN.name);
  await dialog().getByLabel('Take their name out of Activity').check();
  await teacher.picture('people-remove');
  await teacher.audit('people-remove');
  await button('Remove').click();
  await teacher.page.locator('[data-person=cem]').waitFor({ state: 'detached' });
  assert.equal((await send('GET', `/collections/${id}`)).owner, (await send('GET', '/session')).user.display_name);
  const [removal] = (await send('GET', '/activity')).items;
  assert.deepEqual([removal.kind, removal.detail], ['person-removed', null]);
});

test('one group is found without those whose names contain it', async () => {
  const { page } = teacher;
  await send('POST', '/users', { data: { name: 'ida', groups: ['1a'] } });
  await send('POST', '/users', { data: { name: 'tom', groups: ['11a'] } });
  const shown = () => page.locator('[data-person] strong').allTextContents();
  await page.setViewportSize(WIDTHS.phone);
  await teacher.visit('/people');
  await page.getByLabel('Find a person or group').fill('1a');
  await eventually(shown, ['ida']);
  await page.getByLabel('Find a person or group').clear();
  await page.getByLabel('Show one group').selectOption('11a');
  await eventually(shown, ['tom']);
  await page.getByText('Viewer · 11a').waitFor();
});

test('a teacher leads a class: a password link, an invitation, and a pupil who leaves', async () => {
  const { password } = ADMIN;
  await send('POST', '/users', { data: { name: 'lena', display_name: 'Lena Vogt', password, role: 'creator' } });
  await send('POST', '/users', { data: { name: 'noah', display_name: 'Noah Kaya', password, groups: ['5c'] } });
  await teacher.visit('/people');
  await button('Groups').click();
  await button('Leaders of 5c').click();
  await dialog().getByText('Such a link opens the account').waitFor();
  await dialog().getByLabel('Lena Vogt').check();
  await teacher.audit('people-leaders');
  await button('Save', dialog()).click();
  await dialog().getByText('Led by Lena Vogt').waitFor();

  const { page, context } = pupil;
  await visitAsInvited('about:blank', WIDTHS.desktop);
  await context.request.post(`${installation.url}/api/v1/session`, { data: { name: 'lena', password } });
  await pupil.visit('/');
  await page.getByRole('link', { name: 'My classes' }).click();
  await button('Invite people', page).click();
  await button('Create and copy link', page).click();
  await page.getByRole('img', { name: 'QR code of the link' }).waitFor();
  await page.keyboard.press('Escape');
  await page.getByText('0 of 30 have joined').waitFor();
  await pupil.audit('people-classes');
  await button('More: Noah Kaya', page).click();
  await page.getByRole('menuitem', { name: 'Password link' }).click();
  await page.goto(await page.getByRole('textbox', { name: 'Password link' }).inputValue());
  await page.getByText('Lena Vogt made this link for you.').waitFor();
  await pupil.visit('/classes');
  await button('More: Noah Kaya', page).click();
  await page.getByRole('menuitem', { name: 'Take out' }).click();
  await button('Take out', page).click();
  await page.getByText('0 people').waitFor();
});

test('a long list of people loads in pages, and the search and the selection reach all of them', async () => {
  const { page } = teacher;
  const rows = Array.from({ length: 230 }, (_, i) => `student${i + 100};Student ${i + 100};campus\n`);
  await send('POST', '/user-imports', { data: `Benutzername;Name;Gruppe\n${rows.join('')}` });
  const count = () => page.locator('[data-person]').count();
  await page.setViewportSize(WIDTHS.desktop);
  await teacher.visit('/people');
  await eventually(count, 100);
  await page.getByLabel('Find a person or group').fill('dent 329');
  await eventually(count, 1);
  await page.getByLabel('Find a person or group').fill('campus');
  await eventually(count, 100);
  await page.getByRole('button', { name: 'Load more' }).click();
  await eventually(count, 200);
  await page.getByLabel('Select all').check();
  await page.getByText('230 selected').waitFor();
});
