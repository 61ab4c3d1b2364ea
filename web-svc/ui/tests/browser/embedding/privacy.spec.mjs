/** The embedding page knows only the videos that its frame would also show to a stranger. */

import { passwordField } from '../support/everyday-steps.mjs';
import { expect } from '../support/fixtures.mjs';
import { ADMIN } from '../support/session.mjs';
import { test } from './website.mjs';

const PASSWORD = 'summer 2026';

async function addLink(session, address, details = {}) {
  const { url } = await session.send('POST', `${address}/links`, { name: 'Blog', ...details });
  return url.split('/').pop();
}

async function unlock({ frame }) {
  await passwordField(frame).fill(PASSWORD);
  await passwordField(frame).press('Enter');
}

test('a website loses a video that becomes private, although its viewer keeps it', async ({ installation, openSession, website }) => {
  const id = await installation.withAccounts(ADMIN).startWithVideo({ visibility: 'unlisted' });
  const admin = await openSession({ as: ADMIN });
  await website.embed(admin, `${id}?muted=1`);
  await website.call('play');
  await website.until('timeupdate');
  expect(await website.get('getMuted')).toBe(true);
  await admin.send('PATCH', `/videos/${id}`, { visibility: 'private' });
  // The player needs the server only for parts that it has not loaded.
  await website.video.evaluate(() => {
    const { player } = window.triton;
    player.configure('abr.enabled', false);
    const other = player.getVariantTracks().find(({ active }) => !active);
    player.selectVariantTrack(other, true);
  });
  await website.expectCutOff();

  await website.embed(admin, id);
  await website.expectLockedOut();
});

for (const site of ['with', 'without']) {
  test(`restricted videos stay secret on a site ${site} accounts`, async ({ installation, openSession, website }) => {
    const tomorrow = new Date(Date.now() + 86_400_000).toISOString();
    const details = ['public', 'private', 'private', 'internal'].map((visibility) => ({ visibility }));
    details.push({ visibility: 'public', available_from: tomorrow });
    if (site === 'with') installation.withAccounts(ADMIN);
    const [open, member, ...restricted] = await installation.startWithShortVideos(details, '--embed-origins', website.origin);
    const admin = await openSession(site === 'with' ? { as: ADMIN } : {});

    await test.step('private, internal and scheduled videos are as silent as a missing one', async () => {
      for (const id of restricted) {
        await website.embed(admin, id);
        await website.expectLockedOut();
      }
      await admin.send('DELETE', `/videos/${restricted[2]}?now=true`);
      await website.embed(admin, restricted[2]);
      await expect(website.frame.getByText('This video is not available')).toBeVisible();
      expect(await admin.page.evaluate(() => window.heard)).toEqual([]);
    });

    await test.step('a guest link answers after its password', async () => {
      await website.embed(admin, `s/${await addLink(admin, `/videos/${member}`, { password: PASSWORD })}`);
      await expect(passwordField(website.frame)).toBeVisible();
      expect(await website.heard('ready')).toEqual([]);
      await unlock(website);
      await website.until('ready');
    });

    await test.step('a public video does not reveal its private collection', async () => {
      const { id } = await admin.send('POST', '/collections', { title: 'Favourites', visibility: 'private' });
      await admin.send('POST', `/collections/${id}/videos`, { ids: [open] });
      await website.embed(admin, `c/${id}`);
      await website.expectLockedOut();
    });

    await test.step('a collection and its guest link behave as if they had no private shortcut', async () => {
      const { id } = await admin.send('POST', '/collections', { title: 'Biology', visibility: 'private' });
      await admin.send('PATCH', `/videos/${member}`, { collection: id });
      await admin.send('POST', `/collections/${id}/videos`, { ids: [restricted[0]] });
      const expectOnlyFirst = async () => {
        await website.until('ready');
        await website.call('play');
        await website.until('ended');
        await expect(admin.page.frameLocator('iframe').getByRole('option')).toHaveCount(1);
        expect(await website.heard('error')).toEqual([]);
      };
      await website.embed(admin, `cs/${await addLink(admin, `/collections/${id}`, { password: PASSWORD })}`);
      await unlock(website);
      await expectOnlyFirst();
      await admin.send('PATCH', `/collections/${id}`, { visibility: 'public' });
      await website.embed(admin, `c/${id}`);
      await expectOnlyFirst();
    });

    await test.step('a website outside of --embed-origins gets no player', async () => {
      const refusal = admin.page.waitForEvent('console', (message) => message.text().includes('frame-ancestors'));
      await website.embed(admin, open, website.unrelatedOrigin);
      await refusal;
      expect(await website.heard('ready')).toEqual([]);
    });
  });
}
