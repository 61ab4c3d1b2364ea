/** Swagger UI of both services, under another name and port than their default. */

import { LIGHT_CHROMIUM } from './support/chromium.mjs';
import { button } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { prepared } from './support/installation.mjs';
import { tabTo } from './support/keyboard-steps.mjs';
import { ADMIN } from './support/session.mjs';

const NAME = 'videos.internal';
const FLAGS = ['--no-proxy-server', `--host-resolver-rules=MAP ${NAME} 127.0.0.1, MAP * ~NOTFOUND`];
const SECRET = 'a-secret-for-this-test';
const KEY = 'v/AZqxJ2QkcYuS5T3mVb0aXw/1/720p/seg-00001.m4s';

/** Opens the documentation of the service at this address, and returns the page. */
async function openDocs(openSession, url) {
  const session = await openSession({ origin: `http://${NAME}:${new URL(url).port}`, flags: FLAGS, executablePath: LIGHT_CHROMIUM });
  await session.visit('/docs');
  return session.page;
}

/** Fills in only the given values, presses Execute, and returns the element with the answer. */
async function execute(page, operation, { json, file, ...parameters }, status) {
  // Swagger UI draws all open requests again after each input.
  for (const open of await page.locator('.opblock.is-open .opblock-summary-control').all()) await open.click();
  const group = page.locator(`#operations-tag-${operation.replace(/-\w+$/, '')}`);
  if ((await group.getAttribute('data-is-open')) === 'false') await group.getByRole('button').click();
  const block = page.locator(`#operations-${operation}`);
  await block.locator('.opblock-summary-control').click();
  await block.getByRole('button', { name: 'Try it out' }).click();
  for (const [name, value] of Object.entries(parameters)) await block.locator(`[data-param-name=${name}] input`).fill(value);
  if (json) await block.locator('textarea').fill(JSON.stringify(json));
  if (file) await block.locator('input[type=file]').setInputFiles(file);
  await block.getByRole('button', { name: 'Execute' }).click();
  const answer = block.locator('.live-responses-table .response');
  await expect(answer).toHaveText(new RegExp(`^${status}`));
  return answer;
}

/** Sends each request of the first group with only a file or an id. Returns the uploaded video. */
async function takeFirstSteps(page) {
  const step = (name, values, status = 200) => execute(page, `first-steps-${name}`, values, status);
  const answer = await step('createVideo', { file: prepared('short.mp4') }, 202);
  const video = JSON.parse(await answer.locator('.highlight-code pre').textContent());
  const { id } = video;
  const isPlayable = () => page.evaluate(async (id) => (await (await fetch(`/api/v1/videos/${id}`)).json()).playable, id);
  await expect.poll(isPlayable).toBe(true);
  await expect(await step('showVideo', { id })).toContainText('"playable": true');
  await expect(await step('dashManifest', { id })).toContainText('<MPD');
  await expect(await step('hlsMaster', { id })).toContainText('#EXTM3U');
  await expect(await step('listVideos', {})).toContainText(id);
  await expect(await step('listNodes', {})).toContainText('"weight"');
  return video;
}

test('a newcomer without an account finds requests, and takes the first steps', async ({ installation, openSession }) => {
  await installation.startWeb();
  const session = await openSession();
  const { page } = session;
  const summaries = page.locator('.opblock-summary-description');
  await session.visit('/docs');
  await expect(summaries).toHaveText([/^Upload a video/, /^Get a video/, /DASH/, /HLS/, /^List or search/, /storage nodes/]);
  await session.picture('swagger');

  await test.step('the filter finds words in any case and order', async () => {
    const filter = page.getByRole('searchbox', { name: 'Filter the requests' });
    await tabTo(filter);
    await page.keyboard.type('UPLOAD post');
    await expect(page.locator('.opblock').first()).toHaveId('operations-videos-createVideo');
    await expect(page.locator('.opblock-get')).toHaveCount(0);
    await session.picture('swagger-filter');
    await filter.fill('unheard');
    await expect(page.getByRole('status')).toHaveText('No request has all of these words.');
    await filter.clear();
  });

  await takeFirstSteps(page);
  await expect(page.locator('.errors-wrapper')).toBeHidden();

  await test.step('a deep link opens its folded group', async () => {
    await page.goto('about:blank');
    await session.visit('/docs/#/videos/createVideo');
    await expect(page.locator('#operations-videos-createVideo').getByRole('button', { name: 'Try it out' })).toBeInViewport();
  });
});

test('a person signs in and plays a private upload, which gets no invented details', async ({ installation, openSession }) => {
  await installation.withAccounts(ADMIN).startWeb();
  const page = await openDocs(openSession, installation.url);
  await execute(page, 'accounts-signIn', { json: ADMIN }, 200);
  await page.locator('#operations-tag-accounts button').click();
  await execute(page, 'site-editSite', { json: { default_visibility: 'private' } }, 200);
  expect(await takeFirstSteps(page)).toMatchObject({ title: 'short', description: '', visibility: 'private' });
});

test('an operator writes and reads a blob on a node that demands signatures', async ({ installation, openSession }) => {
  installation.variables.TRITON_CLUSTER_SECRET = SECRET;
  const page = await openDocs(openSession, `http://${await installation.switchOn('127.0.0.1')}`);
  await execute(page, 'node-getNode', {}, 401);
  await expect(page.locator('#operations-tag-first-steps')).toBeHidden();
  await button(page, 'Authorize').click();
  await page.locator('#api_key_value').fill(SECRET);
  await page.getByRole('button', { name: 'Apply credentials' }).click();
  await page.locator('.btn-done').click();

  // The signature covers the content. This length gives its hash an uneven tree.
  const content = 'content'.repeat(777);
  const file = { name: 'blob', mimeType: 'application/octet-stream', buffer: Buffer.from(content) };
  await execute(page, 'blobs-putBlob', { key: KEY, file }, 201);
  const answer = await execute(page, 'blobs-getBlob', { key: KEY }, 200);
  const link = answer.getByRole('link', { name: 'Download file' });
  expect(await link.evaluate(async ({ href }) => (await fetch(href)).text())).toBe(content);
});
