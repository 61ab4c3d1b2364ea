/** Single sign-on at shared computers, with the habits of well-known providers, and with wrong settings. */

import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { createHash, createHmac, generateKeyPairSync } from 'node:crypto';
import { dirname, join } from 'node:path';
import { after, afterEach, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { SECRET, Site } from './single-sign-on.mjs';

const UNAVAILABLE = '/login?problem=unavailable';
const STAFF = 'cn=staff,ou=groups,dc=example';

const staff = (name, more) => ({ name, preferred_username: name.toLowerCase(), groups: ['staff'], ...more });

/** A site with the provider running, which ends with the test. */
async function newSite(context, settings) {
  const site = await Site.withProvider(settings);
  context.after(() => site.stop());
  site.people.anna = staff('Anna');
  return site;
}

async function signedIn(site, subject, query) {
  const browser = site.browser();
  assert.equal(await browser.signIn(subject, query), '/', site.log);
  return browser;
}

function signOut(browser) {
  return browser.fetch('/api/v1/session', { method: 'DELETE' });
}

/** Uploads a private video and returns its path. */
async function upload(browser) {
  const sound = execFileSync('ffmpeg', ['-v', 'error', '-f', 'lavfi', '-i', 'sine=d=1', '-f', 'mp3', '-']);
  const body = new FormData();
  body.set('visibility', 'private');
  body.set('file', new Blob([sound]), 'lesson.mp3');
  const answer = await browser.fetch('/api/v1/videos', { method: 'POST', body });
  assert.equal(answer.status, 202);
  return `/api/v1/videos/${(await answer.json()).id}`;
}

describe('one installation', () => {
  let site;
  before(async () => {
    site = await Site.withProvider();
    site.people = { anna: staff('Anna'), ben: staff('Ben') };
    await site.start();
  });
  afterEach(() => {
    site.quirk = () => {};
    site.configure({ conformIdTokenClaims: false });
  });
  after(() => site.stop());

  test('the log says at the start that the provider is ready', () => site.logged(/the identity provider is ready/));

  test('after a sign-out, the next person at the computer does not become the previous one', async () => {
    const computer = await signedIn(site, 'anna');
    assert.equal((await signOut(computer)).status, 204);
    await computer.fetch('/api/v1/session/oidc');
    assert.equal(await computer.signIn('ben'), '/', 'an abandoned attempt changes nothing');
    assert.equal((await computer.user()).name, 'ben');
  });

  test('a device that was signed out from elsewhere has to ask the provider again', async () => {
    const [lost, own] = [await signedIn(site, 'anna'), await signedIn(site, 'anna')];
    const { id } = (await lost.json('/api/v1/sessions')).items.find((session) => session.current);
    assert.equal((await own.fetch(`/api/v1/sessions/${id}`, { method: 'DELETE' })).status, 204);
    await lost.signIn('ben');
    assert.equal((await lost.user()).name, 'ben');
  });

  test('a sign-out names the page that ends the session at the provider', async () => {
    const computer = await signedIn(site, 'anna');
    // Without a sign-out, the service sends no `prompt`, so this address shows if the provider knows the browser.
    const silent = (await site.browser().fetch('/api/v1/session/oidc')).headers.get('location');
    const isKnown = async () => (await computer.fetch(silent)).headers.get('location').includes('code=');
    const address = (await signOut(computer)).headers.get('provider-sign-out');
    assert.equal(address, `${site.issuer}/session/end?client_id=tritontube`);
    assert.equal(await isKnown(), true);
    await computer.submit(await computer.fetch(address), { logout: 'yes' });
    assert.equal(await isKnown(), false);
  });

  test('names and groups come from UserInfo if the ID token lacks them, as with Authelia', async () => {
    site.configure({ conformIdTokenClaims: true });
    site.people.clara = staff('Clara', { groups: ['choir', 'staff'] });
    const user = await (await signedIn(site, 'clara')).user();
    assert.deepEqual([user.name, user.display_name, user.groups], ['clara', 'Clara', ['choir', 'staff']]);

    site.quirk = (context) => context.path === '/me' && (context.body.sub = 'anna');
    assert.equal(await site.browser().signIn('clara'), UNAVAILABLE);
    await site.logged(/UserInfo describes another person/);

    site.quirk = (context) => context.path === '/me' && (context.status = 503);
    assert.equal(await site.browser().signIn('clara'), UNAVAILABLE);
    assert.deepEqual((await site.admin.json(`/api/v1/users/${user.id}`)).groups, ['choir', 'staff']);
  });

  test('an ID token with a name is enough if the provider refuses UserInfo', async () => {
    site.quirk = (context) => context.path === '/me' && (context.status = 401);
    site.people.dora = { name: 'Dora', groups: ['staff'] };
    assert.equal((await (await signedIn(site, 'dora')).user()).name, 'Dora');
  });

  test('a person keeps 500 groups with long names, and finds a video for the last one', async () => {
    const groups = Array.from({ length: 499 }, (_, i) => `/${'Grundschule am Fluss '.repeat(4)}/${String(i).padStart(3, '0')}`);
    site.people.emil = staff('Emil', { groups: [...groups, 'staff'] });
    const emil = await signedIn(site, 'emil');
    assert.deepEqual((await emil.user()).groups, [...groups, 'staff']);
    const video = await upload(site.admin);
    assert.equal((await site.admin.post(video, { shared_with: { groups: ['staff'] } }, 'PATCH')).status, 200);
    for (const path of ['/api/v1/videos', '/api/v1/search?q=lesson']) assert.equal((await emil.json(path)).items.length, 1, path);

    site.people.emil.groups.push('yearbook');
    assert.equal((await (await signedIn(site, 'emil')).user()).groups.length, 500);
    await site.logged(/A person can be in 500 groups/);
  });

  test('groups with the same name stay apart if the provider sends their paths', async () => {
    site.people.flora = staff('Flora', { groups: ['/school-a/7b', 'staff'] });
    site.people.greta = staff('Greta', { groups: ['/school-b/7b', 'staff'] });
    const pupils = [await signedIn(site, 'flora'), await signedIn(site, 'greta')];
    const video = await upload(site.admin);
    await site.admin.post(video, { shared_with: { groups: ['/school-a/7b'] } }, 'PATCH');
    assert.deepEqual(await Promise.all(pupils.map(async (pupil) => (await pupil.fetch(video)).status)), [200, 404]);
  });

  test('a person whose name is reserved or has invisible characters gets a usable one', async () => {
    site.people.hugo = staff('\u200eHugo', { preferred_username: 'ad\u200bmin' });
    site.people.ida = staff('Local');
    const users = [await (await signedIn(site, 'hugo')).user(), await (await signedIn(site, 'ida')).user()];
    assert.deepEqual([users[0].name, users[0].display_name, users[1].name], ['admin2', 'Hugo', 'local2']);
  });

  test('`expires_in` may be a text', async () => {
    site.quirk = (context) => context.path === '/token' && (context.body.expires_in = '3599');
    await signedIn(site, 'anna');
  });

  test('the first sign-in after a change of the key works, but not with a key that is not published', async () => {
    const newKey = (kid) => ({ ...generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' }), kid });
    await signedIn(site, 'anna');
    site.configure({ jwks: { keys: [newKey('second')] } });
    await signedIn(site, 'anna');

    const published = await (await fetch(`${site.issuer}/jwks`)).json();
    site.configure({ jwks: { keys: [newKey('third')] } });
    site.quirk = (context) => context.path === '/jwks' && (context.body = published);
    assert.equal(await site.browser().signIn('anna'), UNAVAILABLE);
  });
});

test('an LDAP name is one rule with --oidc-allow-claim, and --oidc-allow refuses it', async (context) => {
  const site = await newSite(context);
  site.people = { anna: { groups: [STAFF] }, ben: { groups: ['board'] }, stranger: { ou: 'groups' } };
  await site.start(['--oidc-allow-claim', `groups=${STAFF}`, '--oidc-allow-claim', 'groups=board']);
  assert.deepEqual((await (await signedIn(site, 'anna')).user()).groups, [STAFF]);
  await signedIn(site, 'ben');
  assert.equal(await site.browser().signIn('stranger'), '/login?problem=no-account');
  assert.doesNotMatch(site.log, /LDAP/);

  await assert.rejects(site.start(['--oidc-allow', `groups=${STAFF}`]), /one LDAP name.*use --oidc-allow-claim/);
});

test('Authentik works without the last slash of its issuer, and without a signing key', async (context) => {
  const client = { id_token_signed_response_alg: 'HS256' };
  const site = await newSite(context, { client, enabledJWA: { idTokenSigningAlgValues: ['HS256'] } });
  const typed = site.issuer;
  site.configure({ issuer: `${typed}/` });
  site.quirk = (context) => {
    if (context.path === '/jwks') context.body = {};
    if (context.path === '/token') context.body.id_token = withAccessTokenHash(context.body);
  };
  await site.start(undefined, typed);
  await site.logged(new RegExp(`should be \`${typed}/\`. Only the last slash differs`));
  assert.equal((await (await signedIn(site, 'anna')).user()).name, 'anna');
});

/** Adds the claim `at_hash`, which oidc-provider leaves out, to an ID token that is signed with the client secret. */
function withAccessTokenHash({ id_token, access_token }) {
  const [header, payload] = id_token.split('.');
  const at_hash = createHash('sha256').update(access_token).digest().toString('base64url', 0, 16);
  const claims = JSON.stringify({ ...JSON.parse(Buffer.from(payload, 'base64url')), at_hash });
  const signed = `${header}.${Buffer.from(claims).toString('base64url')}`;
  return `${signed}.${createHmac('sha256', SECRET).update(signed).digest('base64url')}`;
}

test('the service starts with a provider that is down or set up wrongly, and its log names the cause', async (context) => {
  const site = await newSite(context);
  for (const [quirk, cause] of [
    [(context) => context.req.socket.destroy(), /Check that it runs.*cannot reach the identity provider/],
    [(context) => context.body.issuer && (context.body.issuer += '/v2.0'), /it calls itself `\S+\/v2\.0`. Set --oidc-issuer/],
    [(context) => context.path === '/jwks' && (context.body = {}), /it publishes no usable signing key/],
  ]) {
    site.quirk = quirk;
    await site.start();
    await site.logged(cause);
    assert.equal(await site.browser().signIn('anna'), UNAVAILABLE);
  }
  site.quirk = () => {};
  await signedIn(site, 'anna');

  await site.setSecret('an expired secret');
  await site.start();
  assert.equal(await site.browser().signIn('anna'), UNAVAILABLE);
  await site.logged(/does not accept this installation.*Check --oidc-client-id and --oidc-client-secret-file/);
});

test('namesakes share one invitation at the same moment, but never beyond its limit', async (context) => {
  const site = await newSite(context);
  await site.start();
  const { url } = await (await site.admin.post('/api/v1/invitations', { role: 'creator', uses_max: 5 })).json();
  const pupils = Array.from({ length: 8 }, () => site.browser());
  await Promise.all(pupils.map((pupil, index) => pupil.signIn(`pupil${index}`, `?invitation=${url.split('/').pop()}`)));
  const { items } = await site.admin.json('/api/v1/users');
  assert.equal(items.filter(({ role }) => role === 'creator').length, 5);
  assert.deepEqual((await site.admin.json('/api/v1/invitations')).items, []);
});

test('groups of the provider cannot be renamed', async (context) => {
  const site = await newSite(context);
  await site.start();
  await signedIn(site, 'anna');
  await site.admin.post('/api/v1/groups', { name: 'choir' });
  const rename = async (name) => (await site.admin.post(`/api/v1/groups?name=${name}`, { name: `new ${name}` }, 'PATCH')).status;
  assert.deepEqual([await rename('staff'), await rename('choir')], [409, 200]);
});

test('`tritonctl user link` gives a person their account back after a change of the issuer', async (context) => {
  const site = await newSite(context);
  await site.start();
  const { url } = await (await site.admin.post('/api/v1/invitations', { role: 'creator' })).json();
  const video = await upload(await signedIn(site, 'anna', `?invitation=${url.split('/').pop()}`));
  const { secret } = await (await site.admin.post('/api/v1/tokens', { name: 'shell', scopes: ['admin'] })).json();
  const tritonctl = (...args) => {
    const env = { TRITON_SERVER: site.origin, TRITON_TOKEN: secret };
    return promisify(execFile)(join(dirname(process.env.TRITON_WEB_SVC), 'tritonctl'), args, { env });
  };

  site.configure({ issuer: `${site.issuer}/` });
  await site.start();
  const anna = await signedIn(site, 'anna');
  const state = async () => [(await anna.user()).name, (await anna.user()).role, (await anna.fetch(video)).status];
  assert.deepEqual(await state(), ['anna2', 'viewer', 404]);

  await assert.rejects(tritonctl('user', 'link', 'anna', '--from', 'admin'), /admin is not connected to the identity provider/);
  for (const [name, from, expected] of [
    ['anna', 'anna2', ['anna', 'creator', 200]],
    ['anna2', 'anna', ['anna2', 'viewer', 404]],
    ['anna', 'anna2', ['anna', 'creator', 200]],
  ]) {
    await tritonctl('user', 'link', name, '--from', from);
    assert.equal(await anna.user(), null);
    await anna.signIn('anna');
    assert.deepEqual(await state(), expected);
  }
  const [activity] = (await site.admin.json('/api/v1/activity')).items;
  assert.deepEqual([activity.kind, activity.detail], ['person-changed', 'anna2']);
  await tritonctl('user', 'remove', 'anna2');
  assert.equal((await (await signedIn(site, 'anna')).user()).name, 'anna');
});
