/** The end of a school year. */

import { heading } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { ADMIN, WIDTHS } from './support/session.mjs';

const YEARS = [5, 6, 7, 8, 9];
const LETTERS = ['a', 'b', 'c', 'd'];

for (const [device, viewport] of Object.entries(WIDTHS)) {
  test(`the year ends for 20 classes in at most 12 clicks on a ${device}`, async ({ installation, openSession }) => {
    await installation.withAccounts(ADMIN).startWeb();
    const admin = await openSession({ as: ADMIN });
    const { page } = admin;
    const isPhone = device === 'phone';
    const prefix = isPhone ? '' : 'Class ';
    const classes = YEARS.flatMap((year) => LETTERS.map((letter) => `${prefix}${year}${letter}`));
    for (const name of classes) await admin.send('POST', '/users', { name: `pupil of ${name}`, role: 'viewer', groups: [name] });
    const course = await admin.send('POST', '/collections', { title: 'Biology', shared_with: { users: [], groups: [classes[0]] } });

    let clicks = 0;
    async function click(role, name) {
      await page.getByRole(role, { name, exact: true }).click();
      clicks += 1;
    }

    /** Pictures and audits try all widths, so one device is enough. */
    async function inspect(name) {
      if (isPhone) return;
      await admin.picture(name);
      await admin.audit(name);
    }

    await page.setViewportSize(viewport);
    await admin.visit('/');
    if (isPhone) await click('button', /mira/);
    await click(isPhone ? 'menuitem' : 'link', 'Administration');
    if (isPhone) await click('button', 'More: People');
    await click(isPhone ? 'menuitem' : 'link', 'End of the year');
    await page.getByLabel('Their accounts').selectOption('remove');
    clicks += 2;
    await inspect('year-plan');
    await click('button', 'Preview');
    await expect(heading(page, 'People who are removed for good (4)')).toBeVisible();
    await inspect('year-preview');
    await click('button', 'End the year');
    await expect(page.getByText('The year has ended')).toBeVisible();

    expect(clicks).toBeLessThanOrEqual(12);
    const { items } = await admin.send('GET', '/users');
    const groupOf = new Map(items.map((user) => [user.name, user.groups[0]]));
    const nextClasses = classes.map((_, index) => classes[index + LETTERS.length]);
    expect(classes.map((name) => groupOf.get(`pupil of ${name}`))).toEqual(nextClasses);
    expect((await admin.send('GET', `/collections/${course.id}`)).archived).toBe(true);
  });
}
