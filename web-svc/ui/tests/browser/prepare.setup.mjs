/** Makes the files that the tests only read: three clips, and data folders with ready videos and signed-in people. */

import { mkdir, writeFile } from 'node:fs/promises';
import { expect, test } from './support/fixtures.mjs';
import { copyFolder, makeClip, prepared, preparedSite, removeFolder, SHORT_VIDEOS } from './support/installation.mjs';
import { ADA, ADMIN, BEN } from './support/session.mjs';

test.beforeAll(() => mkdir(prepared('.'), { recursive: true }));

test('the sites with the long video are made', async ({ installation, playwright }) => {
  await makeClip(prepared('long.mp4'), { seconds: 20 });
  await makeSites({ installation, playwright }, 'long-video', [prepared('long.mp4')], [ADMIN, ADA, BEN]);
});

test('the sites with short videos are made', async ({ installation, playwright }) => {
  await makeClip(prepared('short.mp4'), { seconds: 2, size: '160x90', hasSound: false });
  await makeSites({ installation, playwright }, 'short-videos', Array(SHORT_VIDEOS).fill(prepared('short.mp4')), [ADMIN, ADA]);
});

test('the sites without videos are made', async ({ installation, playwright }) => {
  await makeSites({ installation, playwright }, 'no-videos', [], [ADMIN, ADA]);
});

test('the clip for other browsers is made', async () => {
  // WebKitGTK shows video two frames late. If that is over 0.1 s, shaka begins with a seek, which this browser may never finish.
  await makeClip(prepared('smooth.mp4'), { seconds: 20, fps: 24 });
});

/** Saves a site with these clips and no account, and saves it again after each further person has signed in. */
async function makeSites({ installation, playwright }, name, clips, people) {
  const accounts = [];
  const clients = [];

  async function save() {
    await installation.switchOff('web', 'SIGTERM');
    const site = preparedSite(name, accounts);
    await removeFolder(site.dataDir);
    await copyFolder(installation.dataDir, site.dataDir);
    await writeFile(site.accountsFile, JSON.stringify(accounts));
  }

  async function post(client, address, data) {
    const answer = await client.post(`${installation.url}/api/v1${address}`, { data });
    await expect(answer).toBeOK();
    return answer.json();
  }

  await installation.startWeb();
  for (const clip of clips) expect(await installation.uploads(clip)).toBe(true);
  await save();
  for (const person of people) {
    await installation.startWeb();
    const [admin] = clients;
    const client = await playwright.request.newContext();
    clients.push(client);
    if (admin) await post(admin, '/users', { ...person, role: 'viewer' });
    const { user } = await post(client, admin ? '/session' : '/setup', person);
    const { cookies } = await client.storageState();
    accounts.push({ name: person.name, id: user.id, cookies });
    await save();
  }
  await Promise.all(clients.map((client) => client.dispose()));
}
