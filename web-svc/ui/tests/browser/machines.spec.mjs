/** The Machines page with real storage nodes. The tests read its answers, switch machines off, and check what happens. */

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { Installation } from './support/installation.mjs';
import { untilLoaded } from './support/playback.mjs';
import { Session } from './support/session.mjs';

const [A, B, C, D] = ['127.0.0.2', '127.0.0.3', '127.0.0.4', '127.0.0.5'];
const YES = /Yes\s*At least two other machines have each of its videos/;
/** Moves and repairs take longer than a step of the page. */
const SETTLE_MS = 120_000;

describe('a cluster that grows from one machine to four', () => {
  let installation, session, page;

  const row = (name) => page.getByRole('listitem').filter({ has: page.getByRole('button', { name: `More: ${name}` }) });
  const heading = (name) => page.getByRole('heading', { level: 1, name }).waitFor({ timeout: SETTLE_MS });
  const works = async () => ({ plays: await installation.plays(), uploads: await installation.uploads() });

  /** Waits until the page gives this answer for all of these machines. */
  async function says(names, answer) {
    for (const name of names) await row(name).filter({ hasText: answer }).waitFor({ timeout: SETTLE_MS });
  }

  async function picture(name) {
    await page.evaluate(() => scrollTo(0, 0));
    await session.picture(name);
  }

  async function pick(name, entry) {
    await page.getByRole('button', { name: `More: ${name}` }).click();
    await page.getByRole('menuitem', { name: entry }).click();
  }

  async function planAddition(host) {
    const address = await installation.switchOn(host);
    await page.getByRole('button', { name: 'Add a machine' }).click({ timeout: SETTLE_MS });
    await page.getByLabel('Its address').fill(address);
    await page.getByRole('button', { name: 'Show the plan' }).click();
    await page.getByRole('heading', { name: 'What will happen' }).waitFor();
  }

  async function add(host) {
    await planAddition(host);
    await page.getByRole('button', { name: `Add ${host}` }).click();
  }

  before(async () => {
    installation = await Installation.create();
    await installation.startCluster([`http://${await installation.switchOn(A)}`]);
    assert.ok(await installation.uploads());
    session = await Session.open(installation.url);
    page = session.page;
    await session.visit('/machines');
  });

  after(async () => {
    await session?.close();
    await installation?.close();
  });

  it('one machine must stay on, and nothing plays without it', async () => {
    await says([A], /No\s*Videos would stop playing/);
    assert.ok(await installation.plays());
    await installation.switchOff(A);
    assert.deepEqual(await works(), { plays: false, uploads: false });
    await installation.switchOn(A);
  });

  it('adding a machine shows the plan first, and changes nothing until then', async () => {
    await says([A], /No\s*Videos would stop playing/);
    await planAddition(B);
    await page.getByRole('dialog').getByText('2 instead of 1').waitFor();
    assert.equal((await session.send('GET', '/api/v1/admin/nodes')).items.length, 1);
    await picture('machines-add');
    await session.audit('the plan for a new machine');
    await page.getByRole('button', { name: `Add ${B}` }).click();
  });

  it('without one of two machines, videos play and uploads fail', async () => {
    await says([A, B], /No\s*Videos would still play, but uploads would fail/);
    await installation.switchOff(A);
    assert.deepEqual(await works(), { plays: true, uploads: false });
    await says([B], /No\s*Videos would stop playing/);
    await installation.switchOff(B);
    assert.equal(await installation.plays(), false);
    await Promise.all([A, B].map((host) => installation.switchOn(host)));
  });

  it('one of three machines may be off, but not two', async () => {
    await add(C);
    await says([A, B, C], YES);
    await heading('Every video is safe');
    assert.equal((await installation.doctor()).code, 0);
    await installation.switchOff(A);
    assert.deepEqual(await works(), { plays: true, uploads: true });
    await says([B, C], /Not now\s*Videos would still play, but uploads would fail\. First check 127\.0\.0\.2/);
    await installation.switchOff(B);
    assert.deepEqual(await works(), { plays: true, uploads: false });
  });

  it('a machine that was off counts again only with the videos that it has missed', async () => {
    await Promise.all([A, B].map((host) => installation.switchOn(host)));
    await says([C], YES);
    await Promise.all([B, C].map((host) => installation.switchOff(host)));
    assert.ok(await installation.plays());
    await Promise.all([B, C].map((host) => installation.switchOn(host)));
  });

  it('a change that somebody stages after the plan is not applied, and can be discarded', async () => {
    const admin = async (path, options) => (await fetch(`${installation.url}/api/v1/admin/${path}`, options)).json();
    await planAddition(D);
    const [node] = (await admin('nodes')).items;
    await admin(`nodes/${node.id}`, { method: 'PATCH', headers: { 'content-type': 'application/json' }, body: '{"weight": 300}' });
    await page.getByRole('button', { name: `Add ${D}` }).click();
    await page.getByText('The machines have changed meanwhile').waitFor();
    await page.keyboard.press('Escape');
    const discard = page.getByRole('button', { name: 'Discard them' });
    await discard.click();
    await discard.waitFor({ state: 'detached' });
    const { phase, staged } = await admin('rebalance');
    assert.deepEqual({ phase, staged }, { phase: 'stable', staged: [] });
    await installation.switchOff(D);
  });

  it('a move can be paused, and a machine can get a name', async () => {
    // The move waits for the new machine. Otherwise it could end before the click.
    const applyWithoutIt = (route) => installation.switchOff(D).then(() => route.continue());
    await page.route('**/rebalance/apply', applyWithoutIt, { times: 1 });
    await add(D);
    await page.getByRole('button', { name: 'Pause' }).click();
    await page.getByRole('button', { name: 'Resume' }).waitFor();
    await installation.switchOn(D);
    await pick(D, 'Name and details');
    await page.getByRole('textbox', { name: 'Name' }).fill('garage');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByRole('heading', { name: 'Moving videos to garage' }).waitFor();
    await says([A, B, C, 'garage'], /Not now\s*Videos are moving/);
    await picture('machines-move');
    await page.getByRole('button', { name: 'Resume' }).click();
  });

  it('one of four machines may be off; the page, the banner and doctor then say the same', async () => {
    await says([A, B, C, 'garage'], YES);
    await picture('machines');
    await installation.switchOff(D);
    await heading('garage does not answer');
    await says([A, B, C], /Not now\s*Everything would still work, but some videos would have only one copy\. First check garage/);
    await picture('machines-trouble');
    await session.audit('a machine is away');

    const { code, summary } = await installation.doctor();
    assert.deepEqual([code, summary.text], [1, 'garage does not answer.']);
    await session.visit(`/v/${installation.videos[0]}`);
    await untilLoaded(page);
    await page.getByRole('status').getByText('garage does not answer').waitFor();
    await picture('machines-banner');
    await page.getByRole('link', { name: 'Open Machines' }).click();
  });

  it('everything still works without a second one of four machines', async () => {
    await installation.switchOff(A);
    assert.deepEqual(await works(), { plays: true, uploads: true });
    await installation.switchOn(A);
  });

  it('a dead machine can be removed, but no fewer machines than copies remain', async () => {
    await pick('garage', 'Remove for good');
    await page.getByRole('dialog').getByText('Still 3').waitFor();
    await picture('machines-remove');
    await page.getByRole('button', { name: 'Remove garage' }).click();
    await row('garage').waitFor({ state: 'detached', timeout: SETTLE_MS });
    await says([A, B, C], YES);
    assert.ok(await installation.plays());

    await pick(A, 'Remove for good');
    await page.getByText('This machine cannot be removed now').waitFor();
    assert.ok(await page.getByRole('button', { name: `Remove ${A}` }).isDisabled());
    await page.getByRole('button', { name: 'Keep it' }).click();
  });

  it('speaks German', async () => {
    await installation.switchOff(C);
    await page.evaluate(() => localStorage.setItem('language', 'de'));
    await page.reload();
    await page.getByText(`Videos würden weiter laufen, aber Hochladen ginge nicht. Prüfe zuerst ${C}.`).first().waitFor();
    await picture('machines-german');
    assert.deepEqual([session.pageErrors, session.foreignRequests], [[], []]);
  });
});

describe('a laptop', () => {
  async function withLaptop(flagsOf, check) {
    const installation = await Installation.create();
    let session;
    try {
      await installation.startWeb(...(await flagsOf(installation.dir)));
      session = await Session.open(installation.url);
      await check(session, session.page, installation);
      assert.deepEqual([session.pageErrors, session.foreignRequests], [[], []]);
    } finally {
      await session?.close();
      await installation.close();
    }
  }

  it('gets a simple page with its queue, where a missing backup is only advice', () =>
    withLaptop(
      () => ['--transcode-slots', '0'],
      async (session, page, installation) => {
        await session.visit('/machines');
        await page.getByRole('heading', { level: 1, name: 'Everything works' }).waitFor();
        await page.getByText('There is no backup yet').waitFor();
        assert.equal(await page.getByText('Safe to switch off?').count(), 0);
        assert.equal((await installation.doctor()).machines[0].switch_off.code, 'runs-website');
        await session.picture('machines-laptop');

        await installation.upload({ title: 'Sports day' });
        await page.getByRole('heading', { level: 1, name: 'No machine processes the waiting videos' }).waitFor();
        await page.getByRole('link', { name: 'Sports day' }).waitFor();
        await session.audit('a laptop with a queue');
      },
    ));

  it('with a cluster secret says what the page needs', () =>
    withLaptop(
      async (dir) => {
        await writeFile(path.join(dir, 'secret'), 'a'.repeat(64), { mode: 0o600 });
        return ['--cluster-secret-file', path.join(dir, 'secret')];
      },
      async (session, page) => {
        const refused = page.waitForResponse('**/api/v1/admin/health');
        await session.visit('/');
        assert.equal((await refused).status(), 401);
        await page.getByRole('link', { name: 'Machines' }).click();
        await page.getByRole('heading', { name: 'This page needs an account' }).waitFor();
      },
    ));
});
