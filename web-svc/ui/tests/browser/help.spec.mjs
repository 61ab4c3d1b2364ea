/** Help shows the manual. Like every test, this one fails if the page asks another site. */

import { pickFromAccountMenu } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';

test('Help leads to the guides and their pictures, also before signing in', async ({ admin }) => {
  const { page } = admin;
  const article = page.getByRole('article');

  await test.step('the menu leads to a guide', async () => {
    await admin.visit('/');
    await pickFromAccountMenu(page, 'Help');
    await expect(article).toBeVisible();
    await admin.picture('help');
    await article.locator('[href="/help/use/assignments"]').click();
    await expect.poll(() => article.getByRole('img').evaluate((picture) => picture.naturalWidth)).toBeGreaterThan(0);
    await admin.picture('help-guide');
    await admin.audit('a guide');
  });

  await test.step('an address with an anchor opens at its heading', async () => {
    await admin.context.clearCookies();
    await admin.visit('/help/reference/flags#tritonctl');
    await expect(article.locator('#tritonctl')).toBeInViewport();
    const bar = await page.getByRole('banner').boundingBox();
    expect((await article.locator('#tritonctl').boundingBox()).y, 'the top bar does not hide it').toBeGreaterThan(bar.height);
    await admin.picture('help-reference');
  });

  await test.step('the former name of a page still opens it', async () => {
    await admin.visit('/help/use/courses');
    await expect(article.getByRole('heading', { level: 1 })).toContainText('Moodle');
  });

  await test.step('an unknown page leads home', async () => {
    await admin.visit('/help/use/nothing');
    await expect(page.locator('main .empty [href="/"]')).toBeVisible();
  });
});
