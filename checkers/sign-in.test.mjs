/**
 * People sign in with a real OpenID provider. The provider knows many people, but only some of them get an account.
 */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Site } from './single-sign-on.mjs';

/** The claims of each person at the provider. */
const PEOPLE = {
  'anna-1': {
    name: 'Anna Berg', preferred_username: 'anna', email: 'anna@school.example', groups: ['staff', 'class 7b'],
    // Some providers, such as Auth0, send these as text.
    updated_at: '2026-01-02T03:04:05.678Z', email_verified: 'true',
  },
  // Another person with the same e-mail address and user name.
  'anna-2': { name: 'Another Anna', preferred_username: 'anna', email: 'anna@school.example', groups: ['staff'] },
  stranger: { name: 'Stranger', preferred_username: 'stranger', email: 'stranger@school.example', groups: ['parents'] },
  ben: { name: 'Ben', preferred_username: 'ben', email: 'ben@school.example', groups: [] },
};

/** Replaces the groups of people who have too many. */
const GROUPS_LEFT_OUT = {
  _claim_names: { groups: 'src1' },
  _claim_sources: { src1: { endpoint: 'https://graph.example' } },
};

let site, origin, admin;

before(async () => {
  site = await Site.withProvider();
  site.people = PEOPLE;
  await site.start();
  ({ origin, admin } = site);
});

after(() => site.stop());

test('a person of an allowed group gets an account with the groups of the provider', async () => {
  const anna = site.browser();
  assert.equal(await anna.signIn('anna-1', '?next=/upload'), '/upload');
  const user = await anna.user();
  assert.deepEqual([user.name, user.display_name, user.role], ['anna', 'Anna Berg', 'viewer']);
  assert.deepEqual(user.groups, ['class 7b', 'staff']);
  assert.equal(user.email, 'anna@school.example');
  assert.deepEqual([user.has_password, (await admin.user()).has_password], [false, true]);
  const { secret } = await (await anna.post('/api/v1/tokens', { name: 'backup', scopes: ['read'] })).json();
  const listed = await fetch(`${origin}/api/v1/videos`, { headers: { authorization: `Bearer ${secret}` } });
  assert.equal(listed.status, 200, 'API tokens work after a sign-in');
  const again = site.browser();
  assert.equal(await again.signIn('anna-1', '?next=//evil.example'), '/');
  assert.equal((await again.user()).id, user.id);
});

test('the same e-mail address with another subject is another person', async () => {
  const other = site.browser();
  await other.signIn('anna-2');
  assert.deepEqual([(await other.user()).name, (await other.user()).display_name], ['anna2', 'Another Anna']);
  assert.equal((await other.user()).email, undefined, 'the provider has not verified it');
});

test('a stranger with a valid account at the provider gets none here, unless somebody invites them', async () => {
  const stranger = site.browser();
  assert.equal(await stranger.signIn('stranger', '?next=/v/x'), '/login?problem=no-account&next=%2Fv%2Fx');
  assert.equal(await stranger.user(), null);
  const invitation = await (await admin.post('/api/v1/invitations', { role: 'creator' })).json();
  const token = invitation.url.split('/').pop();
  assert.equal(await stranger.signIn('stranger', `?invitation=${token}`), '/');
  assert.equal((await stranger.user()).role, 'creator');
  const refused = new URL(await site.browser().signIn('ben', `?invitation=${token}`), origin);
  assert.deepEqual([...refused.searchParams], [['problem', 'no-account'], ['invitation', token]]);
});

test('a person who leaves the allowed group loses access, but an invited one keeps it', async () => {
  PEOPLE.clara = { name: 'Clara', preferred_username: 'clara', groups: ['staff'] };
  assert.equal(await site.browser().signIn('clara'), '/');
  PEOPLE.clara.groups = ['parents'];
  const clara = site.browser();
  assert.match(await clara.signIn('clara'), /^\/login\?problem=no-access$/);
  assert.equal(await clara.user(), null);
  assert.equal(await site.browser().signIn('stranger'), '/');
});

test('an invitation can raise the role of a person with an account, but never lowers it', async () => {
  PEOPLE.dora = { name: 'Dora', preferred_username: 'dora', groups: ['staff'] };
  const dora = site.browser();
  await dora.signIn('dora');
  assert.equal((await dora.user()).role, 'viewer');
  PEOPLE.dora.groups = ['parents'];
  for (const [role, statusAfterwards] of [['creator', 404], ['viewer', 200]]) {
    // The provider determines the groups, so the invitation adds none.
    const invitation = await (await admin.post('/api/v1/invitations', { role, groups: ['choir'] })).json();
    const token = invitation.url.split('/').pop();
    assert.equal(await dora.signIn('dora', `?invitation=${token}`), '/');
    assert.equal((await dora.user()).role, 'creator');
    const { status } = await fetch(`${origin}/api/v1/invitations/${token}`);
    assert.equal(status, statusAfterwards, 'an invitation that adds nothing stays open for somebody else');
  }
  assert.equal(await site.browser().signIn('dora'), '/', 'she no longer needs a group of the provider');
});

test('a person who has left the allowed group does not get a higher role back with an invitation', async () => {
  const invite = async (role) => {
    const invitation = await (await admin.post('/api/v1/invitations', { role })).json();
    return `?invitation=${invitation.url.split('/').pop()}`;
  };
  PEOPLE.hugo = { name: 'Hugo', preferred_username: 'hugo', groups: ['staff'] };
  assert.equal(await site.browser().signIn('hugo'), '/');
  assert.equal(await site.browser().signIn('hugo', await invite('admin')), '/');
  PEOPLE.hugo.groups = ['parents'];
  assert.match(await site.browser().signIn('hugo'), /^\/login\?problem=no-access/);
  assert.match(await site.browser().signIn('hugo', await invite('viewer')), /^\/login\?problem=no-access/);
});

test('a person who can sign in anyway does not use up the invitation of somebody else', async () => {
  PEOPLE.emil = { name: 'Emil', preferred_username: 'emil', groups: ['staff'] };
  assert.equal(await site.browser().signIn('emil'), '/');
  const invitation = await (await admin.post('/api/v1/invitations', { role: 'viewer' })).json();
  const token = invitation.url.split('/').pop();
  assert.equal(await site.browser().signIn('emil', `?invitation=${token}`), '/');
  assert.equal((await fetch(`${origin}/api/v1/invitations/${token}`)).status, 200);
  PEOPLE.emil.groups = ['parents'];
  assert.match(await site.browser().signIn('emil'), /^\/login\?problem=no-access$/);
  assert.equal(await site.browser().signIn('emil', `?invitation=${token}`), '/', 'now he needs the invitation');
});

test('a person keeps the groups if the provider leaves them out because there are too many', async () => {
  PEOPLE.flora = { name: 'Flora', preferred_username: 'flora', groups: ['choir'] };
  const invitation = await (await admin.post('/api/v1/invitations', { role: 'viewer' })).json();
  assert.equal(await site.browser().signIn('flora', `?invitation=${invitation.url.split('/').pop()}`), '/');
  PEOPLE.flora = { name: 'Flora', preferred_username: 'flora', ...GROUPS_LEFT_OUT };
  const flora = site.browser();
  assert.equal(await flora.signIn('flora'), '/');
  assert.deepEqual((await flora.user()).groups, ['choir']);
});

test('a person can sign in although the invitation cannot be added to the account', async () => {
  const invite = async (groups) => {
    const invitation = await (await admin.post('/api/v1/invitations', { role: 'viewer', groups })).json();
    return `?invitation=${invitation.url.split('/').pop()}`;
  };
  const groups = Array.from({ length: 500 }, (_, i) => `course ${i}`);
  PEOPLE.greta = { name: 'Greta', preferred_username: 'greta', groups };
  assert.equal(await site.browser().signIn('greta', await invite([])), '/');
  // The provider leaves out the groups, so she keeps them. A person can be in at most 500.
  PEOPLE.greta = { name: 'Greta', preferred_username: 'greta', ...GROUPS_LEFT_OUT };
  const greta = site.browser();
  assert.equal(await greta.signIn('greta', await invite(['choir'])), '/');
  assert.equal((await greta.user()).groups.length, 500);
});

test('the leader of a group neither adds existing accounts nor overrules the provider', async () => {
  const person = (name, claims) => (PEOPLE[name] = { name, preferred_username: name, ...claims });
  const [leader, member, other] = [site.browser(), site.browser(), site.browser()];
  person('ines', { groups: ['staff', '5c'] });
  await member.signIn('ines');
  person('jan', { groups: [] });
  const first = await (await admin.post('/api/v1/invitations', {})).json();
  await other.signIn('jan', `?invitation=${first.url.split('/').pop()}`);
  const credentials = { name: 'lena', password: 'correct horse battery' };
  await admin.post('/api/v1/users', { ...credentials, role: 'creator' });
  await admin.post('/api/v1/groups/leaders?name=5c', { users: ['lena'] }, 'PUT');
  await leader.post('/api/v1/session', credentials);

  const { id } = await member.user();
  assert.equal((await leader.fetch(`/api/v1/groups/members/${id}?name=5c`, { method: 'DELETE' })).status, 409);
  assert.equal((await leader.post(`/api/v1/users/${id}/password-link`, {})).status, 403);
  const { url } = await (await leader.post('/api/v1/invitations', { groups: ['5c'] })).json();
  const invitation = `?invitation=${url.split('/').pop()}`;
  person('jan', GROUPS_LEFT_OUT);
  assert.equal(await site.browser().signIn('jan', invitation), '/');
  assert.deepEqual((await other.user()).groups, []);
  person('kim', { groups: ['parents'] });
  assert.match(await site.browser().signIn('kim', invitation), /^\/login\?problem=no-account/);
});

test('a sign-in that began in another browser is refused', async () => {
  const begun = await site.browser().fetch(`${origin}/api/v1/session/oidc`);
  const state = new URL(begun.headers.get('location')).searchParams.get('state');
  const victim = site.browser();
  const answer = await victim.fetch(`${origin}/api/v1/session/oidc/callback?code=x&state=${state}`);
  assert.equal(answer.headers.get('location'), '/login?problem=expired');
  assert.equal(await victim.user(), null);
});
