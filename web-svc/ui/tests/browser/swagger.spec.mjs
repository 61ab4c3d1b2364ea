/** Swagger UI of both services, under another name and port than their default. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Installation, prepared } from './support/installation.mjs';
import { ADMIN, Session } from './support/session.mjs';

const NAME = 'videos.internal';
const SECRET = 'a-secret-for-this-test';
const KEY = 'v/AZqxJ2QkcYuS5T3mVb0aXw/1/720p/seg-00001.m4s';

let installation, session;

before(async () => {
  installation = await Installation.start();
  session = await Session.open(installation.url, [], ['--no-proxy-server', `--host-resolver-rules=MAP ${NAME} 127.0.0.1, MAP * ~NOTFOUND`]);
  // Swagger UI needs seven seconds of processor time to draw the document and its first operation.
  session.context.setDefaultTimeout(90_000);
  await session.send('POST', '/api/v1/setup', JSON.stringify(ADMIN));
});

after(async () => {
  await session?.close();
  await installation?.close();
});

async function openDocs(url) {
  session.base = `http://${NAME}:${new URL(url).port}`;
  await session.visit('/docs');
}

/** Fills in only the given values, presses Execute, and returns the element with the answer. */
async function execute(operation, { key, json, file }, status) {
  const block = session.page.locator(`#operations-${operation}`);
  await block.locator('.opblock-summary-control').click();
  await block.getByRole('button', { name: 'Try it out' }).click();
  if (key) await block.locator('[data-param-name=key] input').fill(key);
  if (json) await block.locator('textarea').fill(JSON.stringify(json));
  if (file) await block.locator('input[type=file]').setInputFiles(file);
  await block.getByRole('button', { name: 'Execute' }).click();
  const answer = block.locator('.live-responses-table .response');
  assert.match(await answer.textContent(), new RegExp(`^${status}`));
  assert.deepEqual([session.foreignRequests, session.pageErrors], [[], []]);
  return answer;
}

test('a person signs in and uploads a video, which gets no invented details', async () => {
  await openDocs(installation.url);
  await execute('accounts-signIn', { json: ADMIN }, 200);
  await execute('site-editSite', { json: { default_visibility: 'private' } }, 200);
  const answer = await execute('videos-createVideo', { file: prepared('short.mp4') }, 202);
  const video = JSON.parse(await answer.locator('.highlight-code pre').textContent());
  assert.deepEqual([video.title, video.description, video.visibility], ['short', '', 'private']);
});

test('an operator writes and reads a blob on a node that demands signatures', async () => {
  const { page } = session;
  installation.variables.TRITON_CLUSTER_SECRET = SECRET;
  await openDocs(`http://${await installation.switchOn('127.0.0.1')}`);
  await execute('node-getNode', {}, 401);
  await page.getByRole('button', { name: 'Authorize', exact: true }).click();
  await page.locator('#api_key_value').fill(SECRET);
  await page.getByRole('button', { name: 'Apply credentials' }).click();
  await page.locator('.btn-done').click();

  // The signature covers the content. This length gives its hash an uneven tree.
  const content = 'content'.repeat(777);
  await execute(
    'blobs-putBlob',
    { key: KEY, file: { name: 'blob', mimeType: 'application/octet-stream', buffer: Buffer.from(content) } },
    201,
  );
  const link = (await execute('blobs-getBlob', { key: KEY }, 200)).getByRole('link', { name: 'Download file' });
  assert.equal(await link.evaluate(async ({ href }) => (await fetch(href)).text()), content);
});
