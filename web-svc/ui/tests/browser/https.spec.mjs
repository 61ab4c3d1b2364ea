/** A Chromium that has installed only the site's own authority. All test names lead to 127.0.0.1. */

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import path from 'node:path';
import { promisify } from 'node:util';
import { button, excuseRequests, fillSignIn } from './support/everyday-steps.mjs';
import { test as base, expect } from './support/fixtures.mjs';
import { ENCODING_MS, prepared } from './support/installation.mjs';
import { freePort, readSetupToken } from './support/public-site.mjs';
import { ALLOW_DEVICES, FAKE_DEVICES, preview, recordUntil, shrinkDevices, start } from './support/recording-steps.mjs';
import { ADMIN } from './support/session.mjs';

const FLAGS = [FAKE_DEVICES, ALLOW_DEVICES, '--host-resolver-rules=MAP *.test 127.0.0.1', '--no-proxy-server'];

const test = base.extend({
  /** A browser that trusts the site, and the administrator's cookie for requests from outside the browser. */
  site: async ({ installation, openSession, request }, use) => {
    const origin = `https://videos.test:${await freePort()}`;
    await installation.startWeb('--tls', 'local', '--public-url', origin);
    const data = { ...ADMIN, token: await readSetupToken(installation) };
    const created = await request.post(`${installation.url}/api/v1/setup`, { data });
    await expect(created).toBeOK();
    const [cookie] = created.headers()['set-cookie'].split(';');
    const steps = await request.get(`${installation.url}/api/v1/site/next-steps`, { headers: { cookie } });
    expect(await steps.json()).toMatchObject({ https: 'done', mail: 'to-do' });

    const authority = await request.get(`${installation.url}/ca.pem`);
    await writeFile(path.join(installation.dir, 'ca.pem'), await authority.body());
    await mkdir(path.join(installation.dir, '.pki/nssdb'), { recursive: true });
    await run(installation, 'certutil', '-d sql:.pki/nssdb -A -t C,, -n site -i ca.pem');
    const session = await withHome(installation.dir, () => openSession({ origin, flags: FLAGS }));
    await use({ session, cookie });
  },
});

const run = ({ dir }, program, words) => promisify(execFile)(program, words.split(' '), { cwd: dir });

/** Chromium reads the installed authorities from the home folder with which it starts. */
async function withHome(folder, launch) {
  const { HOME } = process.env;
  process.env.HOME = folder;
  try {
    return await launch();
  } finally {
    process.env.HOME = HOME;
  }
}

test('people sign in, record and watch under the name of the site, and can compare its fingerprint', async ({ site: { session } }) => {
  const { page } = session;

  await test.step('a recording plays', async () => {
    await shrinkDevices(page);
    await session.visit('/login');
    await fillSignIn(page, ADMIN);
    await expect(page).toHaveURL(`${session.base}/`);
    await session.visit('/record');
    expect(await page.evaluate(() => performance.getEntriesByType('navigation')[0].nextHopProtocol)).toBe('h2');
    await preview(page, 'Camera');
    await start(page);
    await recordUntil(page, 2);
    await button(page, 'Stop').click();
    await expect(page).toHaveURL(/\/v\//, { timeout: ENCODING_MS });
    const hasPicture = () => document.querySelector('video')?.readyState >= HTMLMediaElement.HAVE_CURRENT_DATA;
    await expect.poll(() => page.evaluate(hasPicture), { timeout: ENCODING_MS }).toBe(true);
  });

  await test.step('the Machines page and the instructions show the same fingerprint', async () => {
    await session.visit('/machines');
    await expect(page.getByText(/^Valid until/)).toBeVisible();
    const fingerprint = await page.locator('code', { hasText: /^(\w\w:){31}\w\w$/ }).textContent();
    await session.picture('machines-certificate');
    await session.visit('/trust');
    await page.getByText('iPhone and iPad').click();
    await expect(page.getByText(fingerprint)).toBeVisible();
    await session.picture('trust');
    await session.audit('trust');
  });
});

test('another site shows a video in a frame, both over HTTPS', async ({ installation, request, site: { session, cookie } }) => {
  const { page } = session;
  const multipart = { visibility: 'public', file: createReadStream(prepared('short.mp4')) };
  const uploaded = await request.post(`${installation.url}/api/v1/videos`, { multipart, headers: { cookie } });
  const { id } = await uploaded.json();
  const blog = 'https://blog.test';
  const body = `<!doctype html><title>Blog</title><iframe src="${session.base}/embed/${id}" width="480" height="270"></iframe>`;
  // Otherwise, Chromium takes the blog for a public site, which must not reach this machine.
  await session.context.grantPermissions(['local-network-access']);
  await page.route(`${blog}/**`, (route) => route.fulfill({ contentType: 'text/html', body }));
  await page.goto(blog);
  const frame = page.frameLocator('iframe');
  await frame.locator('.big-play').click({ timeout: ENCODING_MS });
  await expect.poll(() => frame.locator('video').evaluate((media) => media.currentTime)).toBeGreaterThan(0.5);
  await expect(frame.locator('video')).toHaveJSProperty('muted', false);
  excuseRequests(session, blog);
});

test('a thief of the key cannot sign for another site', async ({ installation, request, site: { session, cookie } }) => {
  const read = (name) => readFile(path.join(installation.dir, name), 'utf8');
  const backup = await request.get(`${installation.url}/api/v1/admin/backups/records?keys=true`, { headers: { cookie } });
  const records = (await backup.text()).split('\n');
  const { value: authority } = JSON.parse(records.find((line) => line.includes('access/authority/')));
  await writeFile(path.join(installation.dir, 'issuer.pem'), authority.intermediate_pem + authority.intermediate_key_pem);

  /** Opens a server on loopback whose certificate for this name is signed with the key of the site. */
  async function openForgedSite(name) {
    const signing = 'req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /O=thief -CA issuer.pem';
    const extensions = `-addext subjectAltName=DNS:${name} -addext extendedKeyUsage=serverAuth`;
    await run(installation, 'openssl', `${signing} ${extensions} -keyout key.pem -out cert.pem`);
    const forged = { key: await read('key.pem'), cert: (await read('cert.pem')) + authority.intermediate_pem };
    const server = createServer(forged, (_, response) => response.end('forged'));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const origin = `https://${name}:${server.address().port}`;
    const page = await session.context.newPage();
    try {
      return await page.goto(origin);
    } finally {
      await page.close();
      server.close().closeAllConnections();
      excuseRequests(session, origin);
    }
  }

  expect((await openForgedSite('videos.test')).status()).toBe(200);
  await expect(openForgedSite('bank.test')).rejects.toThrow(/ERR_CERT_/);
  await expect(openForgedSite('mail.videos.test')).rejects.toThrow(/ERR_CERT_/);
});
