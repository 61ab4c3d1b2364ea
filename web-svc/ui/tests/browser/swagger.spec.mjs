/** Swagger UI of both services, under another name and port than their default. */

import { button } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { prepared } from './support/installation.mjs';
import { ADMIN } from './support/session.mjs';

const NAME = 'videos.internal';
const FLAGS = ['--no-proxy-server', `--host-resolver-rules=MAP ${NAME} 127.0.0.1, MAP * ~NOTFOUND`];
const SECRET = 'a-secret-for-this-test';
const KEY = 'v/AZqxJ2QkcYuS5T3mVb0aXw/1/720p/seg-00001.m4s';

/** Opens the documentation of the service at this address, and returns the page. */
async function openDocs(openSession, url) {
  const session = await openSession({ origin: `http://${NAME}:${new URL(url).port}`, flags: FLAGS });
  await session.visit('/docs');
  return session.page;
}

/** Fills in only the given values, presses Execute, and returns the element with the answer. */
async function execute(page, operation, { key, json, file }, status) {
  const block = page.locator(`#operations-${operation}`);
  await block.locator('.opblock-summary-control').click();
  await block.getByRole('button', { name: 'Try it out' }).click();
  if (key) await block.locator('[data-param-name=key] input').fill(key);
  if (json) await block.locator('textarea').fill(JSON.stringify(json));
  if (file) await block.locator('input[type=file]').setInputFiles(file);
  await block.getByRole('button', { name: 'Execute' }).click();
  const answer = block.locator('.live-responses-table .response');
  await expect(answer).toHaveText(new RegExp(`^${status}`));
  return answer;
}

test('a person signs in and uploads a video, which gets no invented details', async ({ installation, openSession, request }) => {
  await installation.startWeb();
  await expect(await request.post(`${installation.url}/api/v1/setup`, { data: ADMIN })).toBeOK();
  const page = await openDocs(openSession, installation.url);
  await execute(page, 'accounts-signIn', { json: ADMIN }, 200);
  await execute(page, 'site-editSite', { json: { default_visibility: 'private' } }, 200);
  const answer = await execute(page, 'videos-createVideo', { file: prepared('short.mp4') }, 202);
  const video = JSON.parse(await answer.locator('.highlight-code pre').textContent());
  expect(video).toMatchObject({ title: 'short', description: '', visibility: 'private' });
});

test('an operator writes and reads a blob on a node that demands signatures', async ({ installation, openSession }) => {
  installation.variables.TRITON_CLUSTER_SECRET = SECRET;
  const page = await openDocs(openSession, `http://${await installation.switchOn('127.0.0.1')}`);
  await execute(page, 'node-getNode', {}, 401);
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
