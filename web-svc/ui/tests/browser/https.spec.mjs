/** A Chromium that has installed only the site's own authority. Both test names lead to 127.0.0.1. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import https from 'node:https';
import net from 'node:net';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { Installation } from './support/installation.mjs';
import { ALLOW_DEVICES, button, FAKE_DEVICES, preview, PROCESSING_MS, recordUntil, shrinkDevices, start } from './support/recording-steps.mjs';
import { ADMIN, Session } from './support/session.mjs';

let installation;
let session;
let cookie;

const file = (name) => path.join(installation.dir, name);
const run = (program, words) => promisify(execFile)(program, words.split(' '), { cwd: installation.dir });

async function listen(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server.address().port;
}

before(async () => {
  const probe = net.createServer();
  const site = `https://videos.test:${await listen(probe)}`;
  await once(probe.close(), 'close');
  installation = await Installation.start('--tls', 'local', '--public-url', site);
  const [token] = /(?<=#token=)\w+/.exec(await readFile(file('web.log'), 'utf8'));
  const [headers, body] = [{ 'content-type': 'application/json' }, JSON.stringify({ ...ADMIN, token })];
  [cookie] = (await fetch(`${installation.url}/api/v1/setup`, { method: 'POST', headers, body })).headers.getSetCookie()[0].split(';');

  await writeFile(file('ca.pem'), await (await fetch(`${installation.url}/ca.pem`)).text());
  await mkdir(file('.pki/nssdb'), { recursive: true });
  await run('certutil', '-d sql:.pki/nssdb -A -t C,, -n site -i ca.pem');
  process.env.HOME = installation.dir;
  session = await Session.open(site, [], [FAKE_DEVICES, ALLOW_DEVICES, '--host-resolver-rules=MAP *.test 127.0.0.1', '--no-proxy-server']);
});

after(async () => {
  await session?.close();
  await installation?.close();
});

test('people sign in, record and watch under the name of the site', async () => {
  const { page } = session;
  await shrinkDevices(page);
  await session.visit('/login');
  await page.getByLabel('User name').fill(ADMIN.name);
  await page.getByLabel('Password', { exact: true }).fill(ADMIN.password);
  await page.keyboard.press('Enter');
  await page.waitForURL(`${session.base}/`);
  await session.visit('/record');
  assert.equal(await page.evaluate(() => performance.getEntriesByType('navigation')[0].nextHopProtocol), 'h2');
  await preview(page, 'Camera');
  await start(page);
  await recordUntil(page, 2);
  await button(page, 'Stop').click();
  await page.waitForURL(/\/v\//, { timeout: PROCESSING_MS });
  await page.waitForFunction(() => document.querySelector('video')?.readyState >= 2, null, { timeout: PROCESSING_MS });
});

test('the Machines page and the instructions show the same fingerprint', async () => {
  await session.visit('/machines');
  await session.page.getByText(/^Valid until/).waitFor();
  const fingerprint = await session.page.locator('code', { hasText: /^(\w\w:){31}\w\w$/ }).textContent();
  await session.picture('machines-certificate');
  await session.visit('/trust');
  await session.page.getByText('iPhone and iPad').click();
  await session.page.getByText(fingerprint).waitFor();
  await session.picture('trust');
  await session.audit('trust');
  assert.deepEqual([session.foreignRequests, session.pageErrors], [[], []]);
});

test('a thief of the key cannot sign for another site', async () => {
  const records = await (await fetch(`${installation.url}/api/v1/admin/backups/records?keys=true`, { headers: { cookie } })).text();
  const { value } = JSON.parse(records.split('\n').find((line) => line.includes('access/authority/')));
  await writeFile(file('issuer.pem'), value.intermediate_pem + value.intermediate_key_pem);
  const open = async (name) => {
    const request = 'req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /O=thief -CA issuer.pem';
    await run('openssl', `${request} -addext subjectAltName=DNS:${name} -addext extendedKeyUsage=serverAuth -keyout key.pem -out cert.pem`);
    const forged = { key: await readFile(file('key.pem')), cert: (await readFile(file('cert.pem'))) + value.intermediate_pem };
    const server = https.createServer(forged, (_, response) => response.end('forged'));
    const page = await session.context.newPage();
    return page.goto(`https://${name}:${await listen(server)}`).finally(() => server.close().closeAllConnections());
  };
  assert.equal((await open('videos.test')).status(), 200);
  await assert.rejects(open('bank.test'), /ERR_CERT_/);
  await assert.rejects(open('mail.videos.test'), /ERR_CERT_/);
});
