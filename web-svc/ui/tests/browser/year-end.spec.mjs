/** The end of a school year. */

import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import { Installation } from './support/installation.mjs';
import { ADMIN, Session, WIDTHS } from './support/session.mjs';

let installation;
/** @type {Session} */
let admin;

beforeEach(async () => {
  installation = await Installation.start();
  admin = await Session.open(installation.url);
  await send('POST', '/setup', ADMIN);
});

afterEach(async () => {
  await admin?.close();
  await installation.close();
});

async function send(method, path, data) {
  const answer = await admin.context.request.fetch(`${installation.url}/api/v1${path}`, { method, data });
  assert.ok(answer.ok(), `${method} ${path}: ${await answer.text()}`);
  return answer.json();
}

for (const [width, viewport] of Object.entries(WIDTHS)) {
  test(`the year ends for 20 classes in at most 12 clicks on a ${width}`, async () => {
    const { page } = admin;
    const school = width === 'phone' ? '' : 'Class ';
    const classes = [5, 6, 7, 8, 9].flatMap((year) => [...'abcd'].map((letter) => `${school}${year}${letter}`));
    for (const name of classes) await send('POST', '/users', { name: `pupil of ${name}`, role: 'viewer', groups: [name] });
    const course = await send('POST', '/collections', { title: 'Biology', shared_with: { users: [], groups: [classes[0]] } });
    const look = async (name) => {
      if (width === 'phone') return;
      await admin.picture(name);
      await admin.audit(name);
    };
    let clicks = 0;
    const click = async (role, name) => {
      await page.getByRole(role, { name, exact: true }).click();
      clicks += 1;
    };

    await page.setViewportSize(viewport);
    await admin.visit('/');
    if (width === 'phone') await click('button', /mira/);
    await click(width === 'phone' ? 'menuitem' : 'link', 'People');
    await click('link', 'End of the year');
    await page.getByLabel('Their accounts').selectOption('remove');
    clicks += 2;
    await look('year-plan');
    await click('button', 'Preview');
    await page.getByRole('heading', { name: 'People who are removed for good (4)' }).waitFor();
    await look('year-preview');
    await click('button', 'End the year');
    await page.getByText('The year has ended').waitFor();

    assert.ok(clicks <= 12, `${clicks} clicks`);
    const groups = new Map((await send('GET', '/users')).items.map((user) => [user.name, user.groups[0]]));
    assert.deepEqual(
      classes.map((name) => groups.get(`pupil of ${name}`)),
      classes.map((_, index) => classes[index + 4]),
    );
    assert.equal((await send('GET', `/collections/${course.id}`)).archived, true);
    assert.deepEqual(admin.pageErrors, []);
  });
}
