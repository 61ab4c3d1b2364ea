/** The Machines page with real storage nodes. The tests read its answers, switch machines off, and check what happens. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { test as base, expect } from './support/fixtures.mjs';
import { untilLoaded } from './support/playback.mjs';

const [A, B, C, D, E] = ['127.0.0.2', '127.0.0.3', '127.0.0.4', '127.0.0.5', '127.0.0.6'];
const YES = /Yes\s*At least two other machines have each of its videos/;
const STOPS_PLAYING = /No\s*Videos would stop playing/;
/** Moves and repairs take longer than a step of the page. */
const SETTLED = { timeout: 120_000 };

const test = base.extend({
  /** Starts a cluster of these machines with one video, and opens its Machines page. */
  openCluster: async ({ installation, openSession }, use) => {
    await use(async (hosts) => {
      const addresses = await Promise.all(hosts.map((host) => installation.switchOn(host)));
      await installation.startCluster(addresses.map((address) => `http://${address}`));
      expect(await installation.uploads()).toBe(true);
      const session = await openSession();
      await session.visit('/machines');
      return new Cluster(installation, session);
    });
  },
});

test('a cluster grows from one machine to three', async ({ installation, openCluster }) => {
  const cluster = await openCluster([A]);
  const { session, page } = cluster;

  await test.step('one machine must stay on, and nothing plays without it', async () => {
    await cluster.expectAnswer([A], STOPS_PLAYING);
    expect(await installation.plays()).toBe(true);
    await installation.switchOff(A);
    await cluster.expectService({ plays: false, uploads: false });
    await cluster.bringBack(A);
  });

  await test.step('adding a machine shows the plan first, and changes nothing until then', async () => {
    await cluster.expectAnswer([A], STOPS_PLAYING);
    await cluster.planAddition(B);
    await expect(page.getByRole('dialog').getByText('2 instead of 1')).toBeVisible();
    expect(await cluster.nodes()).toHaveLength(1);
    await cluster.picture('machines-add');
    await session.audit('the plan for a new machine');
    await page.getByRole('button', { name: `Add ${B}` }).click();
  });

  await test.step('without one of two machines, videos play and uploads fail', async () => {
    await cluster.expectAnswer([A, B], /No\s*Videos would still play, but uploads would fail/);
    await installation.switchOff(A);
    await cluster.expectService({ plays: true, uploads: false });
    await cluster.expectAnswer([B], STOPS_PLAYING);
    await installation.switchOff(B);
    expect(await installation.plays()).toBe(false);
    await cluster.bringBack(A, B);
  });

  await test.step('three machines make every video safe', async () => {
    await cluster.add(C);
    await cluster.expectAnswer([A, B, C], YES);
    await expect(page.getByRole('heading', { level: 1 })).toContainText('Every video is safe', SETTLED);
    await expect.poll(() => installation.doctor()).toMatchObject({ code: 0 });
  });
});

test('a cluster of three machines loses some of them', async ({ installation, openCluster }) => {
  const cluster = await openCluster([A, B, C]);
  const { page } = cluster;

  await test.step('one machine may be off, but not two', async () => {
    await cluster.expectAnswer([A, B, C], YES);
    await installation.switchOff(A);
    await cluster.expectService({ plays: true, uploads: true });
    await cluster.expectAnswer([B, C], /Not now\s*Videos would still play, but uploads would fail\. First check 127\.0\.0\.2/);
    await installation.switchOff(B);
    await cluster.expectService({ plays: true, uploads: false });
  });

  await test.step('a machine that was off counts again only with the videos that it has missed', async () => {
    await cluster.bringBack(A, B);
    await cluster.expectAnswer([C], YES);
    await Promise.all([B, C].map((host) => installation.switchOff(host)));
    expect(await installation.plays()).toBe(true);
  });

  await test.step('the page speaks German', async () => {
    await installation.switchOn(B);
    await page.evaluate(() => localStorage.setItem('language', 'de'));
    await page.reload();
    const answer = page.getByText(`Videos würden weiter laufen, aber Hochladen ginge nicht. Prüfe zuerst ${C}.`);
    await expect(answer.first()).toBeVisible(SETTLED);
    await cluster.picture('machines-german');
  });
});

test('a fourth machine joins, dies, and is removed', async ({ installation, openCluster }) => {
  const cluster = await openCluster([A, B, C]);
  const { session, page } = cluster;

  await test.step('a change that somebody stages after the plan is not applied, and can be discarded', async () => {
    await cluster.planAddition(D);
    const [node] = await cluster.nodes();
    await session.send('PATCH', `/admin/nodes/${node.id}`, { weight: 300 });
    await page.getByRole('button', { name: `Add ${D}` }).click();
    await expect(page.getByText('The machines have changed meanwhile')).toBeVisible();
    await page.keyboard.press('Escape');
    const discard = page.getByRole('button', { name: 'Discard them' });
    await discard.click();
    await expect(discard).toHaveCount(0);
    expect(await session.send('GET', '/admin/rebalance')).toMatchObject({ phase: 'stable', staged: [] });
    await installation.switchOff(D);
  });

  await test.step('a move can be paused, and a machine can get a name', async () => {
    // The move waits for the new machine. Otherwise it could end before the click.
    const applyWithoutIt = (route) => installation.switchOff(D).then(() => route.continue());
    await page.route('**/rebalance/apply', applyWithoutIt, { times: 1 });
    await cluster.add(D);
    await page.getByRole('button', { name: 'Pause' }).click();
    await expect(page.getByRole('button', { name: 'Resume' })).toBeVisible();
    await installation.switchOn(D);
    await cluster.pick(D, 'Name and details');
    await page.getByRole('textbox', { name: 'Name' }).fill('garage');
    await page.getByRole('button', { name: 'Save' }).click();
    await expect(page.getByRole('heading', { name: 'Moving videos to garage' })).toBeVisible();
    await cluster.expectAnswer([A, B, C, 'garage'], /Not now\s*Videos are moving/);
    await expect(page.getByText('The move of videos is paused.')).toBeVisible(SETTLED);
    await cluster.picture('machines-move');
    await page.getByRole('button', { name: 'Resume' }).click();
  });

  await test.step('a running machine whose forced removal is staged is not called silent', async () => {
    await cluster.expectAnswer([A, B, C, 'garage'], YES);
    const node = (await cluster.nodes()).find(({ url }) => url.includes(A));
    await session.send('DELETE', `/admin/nodes/${node.id}?force=true`);
    await expect(page.getByText(`${A} answers, but is marked as down`)).toBeVisible();
    await expect(page.getByText(/does not answer|No answer/)).toHaveCount(0);
    await cluster.picture('machines-marked');
    await page.getByRole('button', { name: 'Discard them' }).click();
  });

  await test.step('one of four machines may be off; the page, the banner and doctor then say the same', async () => {
    await cluster.expectAnswer([A, B, C, 'garage'], YES);
    await cluster.picture('machines');
    await installation.switchOff(D);
    await expect(page.getByRole('heading', { level: 1 })).toContainText('garage does not answer', SETTLED);
    const oneCopy = /Not now\s*Everything would still work, but some videos would have only one copy\. First check garage/;
    await cluster.expectAnswer([A, B, C], oneCopy);
    await cluster.picture('machines-trouble');
    await session.audit('a machine is away');

    await expect.poll(() => installation.doctor()).toMatchObject({ code: 1, summary: { text: 'garage does not answer.' } });
    await session.visit(`/v/${installation.videos[0]}`);
    await untilLoaded(page);
    await expect(page.getByRole('status').getByText('garage does not answer')).toBeVisible();
    await cluster.picture('machines-banner');
    await page.getByRole('link', { name: 'Open Machines' }).click();
  });

  await test.step('everything still works without a second one of four machines', async () => {
    await installation.switchOff(A);
    await cluster.expectService({ plays: true, uploads: true });
    await cluster.bringBack(A);
  });

  await test.step('a dead machine can be removed, but no fewer machines than copies remain', async () => {
    await cluster.pick('garage', 'Remove for good');
    await expect(page.getByRole('dialog').getByText('Still 3')).toBeVisible();
    await cluster.picture('machines-remove');
    await page.getByRole('button', { name: 'Remove garage' }).click();
    await cluster.expectAnswer([A, B, C], YES);
    await expect(cluster.row('garage')).toHaveCount(0, SETTLED);
    expect(await installation.plays()).toBe(true);

    await cluster.pick(A, 'Remove for good');
    await expect(page.getByText('This machine cannot be removed now')).toBeVisible();
    await expect(page.getByRole('button', { name: `Remove ${A}` })).toBeDisabled();
    await page.getByRole('button', { name: 'Keep it' }).click();
  });
});

test('two nodes turn out to be disks of one machine', async ({ installation, openCluster }) => {
  const cluster = await openCluster([A, B, C, D, E]);
  const { session, page } = cluster;

  await test.step('the page lists the disks under their machine', async () => {
    await Promise.all([D, E].map((host) => installation.switchOff(host, 'SIGTERM')));
    installation.variables.TRITON_MACHINE = 'garage';
    await cluster.bringBack(D, E);
    await expect(page.getByRole('list', { name: 'Disks of garage' }).getByRole('listitem')).toHaveCount(2);
    await expect(page.getByRole('button', { name: 'Spread the copies' })).toBeVisible();
    await cluster.picture('machines-disks');
    await session.audit('a machine with two disks');
  });

  await test.step('after spreading the copies, any machine may fail', async () => {
    await page.getByRole('button', { name: 'Spread the copies' }).click();
    await expect(page.getByRole('dialog').getByText(/fullest disk then \d+%/)).toBeVisible();
    await cluster.picture('machines-spread');
    await page.getByRole('button', { name: 'Start the move' }).click();
    await cluster.expectAnswer(['garage'], YES);
    await expect(page.getByText('Any one machine may fail, and the others have room for its copies.')).toBeVisible(SETTLED);
  });

  await test.step('removing the machine removes both nodes', async () => {
    await cluster.pick('garage', 'Remove for good');
    await page.getByRole('button', { name: 'Remove garage' }).click();
    await expect.poll(() => cluster.nodes(), SETTLED).toHaveLength(3);
  });
});

test('a laptop gets a simple page with its queue, where a missing backup is only advice', async ({ installation, openSession }) => {
  await installation.startWeb('--transcode-slots', '0');
  const session = await openSession();
  const { page } = session;
  await session.visit('/machines');
  await expect(page.getByRole('heading', { level: 1 })).toContainText('Everything works');
  await expect(page.getByText('There is no backup yet')).toBeVisible();
  await expect(page.getByText('Safe to switch off?')).toHaveCount(0);
  expect((await installation.doctor()).machines[0].switch_off.code).toBe('runs-website');
  await session.picture('machines-laptop');

  await session.upload({ title: 'Sports day' });
  await expect(page.getByRole('heading', { level: 1 })).toContainText('No machine processes the waiting videos');
  await expect(page.getByRole('link', { name: 'Sports day' })).toBeVisible();
  await session.audit('a laptop with a queue');
});

test('a laptop with a cluster secret says what the page needs', async ({ installation, openSession }) => {
  const secret = path.join(installation.dir, 'secret');
  await writeFile(secret, 'a'.repeat(64), { mode: 0o600 });
  await installation.startWeb('--cluster-secret-file', secret);
  const session = await openSession();
  const { page } = session;
  const refused = page.waitForResponse('**/api/v1/admin/health');
  await session.visit('/');
  expect((await refused).status()).toBe(401);
  await page.getByRole('link', { name: 'Administration' }).click();
  await page.getByRole('link', { name: 'Machines' }).click();
  await expect(page.getByRole('heading', { name: 'This page needs an account' })).toBeVisible();
});

/** The storage nodes of an installation, as its administrator sees them on the Machines page. */
class Cluster {
  constructor(installation, session) {
    this.installation = installation;
    this.session = session;
    this.page = session.page;
  }

  row(name) {
    return this.page.getByRole('listitem').filter({ has: this.page.getByRole('button', { name: `More: ${name}` }) });
  }

  async nodes() {
    return (await this.session.send('GET', '/admin/nodes')).items;
  }

  /** Waits until the page gives this answer to "Safe to switch off?" for all of these machines. */
  async expectAnswer(names, answer) {
    for (const name of names) await expect(this.row(name)).toContainText(answer, SETTLED);
  }

  /** Tries to play all videos and to upload another one. There is no second try, because the page's answer holds at once. */
  async expectService({ plays, uploads }) {
    expect(await this.installation.plays(), 'the videos play').toBe(plays);
    expect(await this.installation.uploads(), 'an upload succeeds').toBe(uploads);
  }

  /** Switches these machines on, and waits until the web service has noticed that. */
  async bringBack(...hosts) {
    const addresses = await Promise.all(hosts.map((host) => this.installation.switchOn(host)));
    const returned = addresses.map((address) => expect.objectContaining({ url: expect.stringContaining(address), health: 'up' }));
    await expect.poll(() => this.nodes()).toEqual(expect.arrayContaining(returned));
  }

  async planAddition(host) {
    const address = await this.installation.switchOn(host);
    await this.page.getByRole('button', { name: 'Add a machine' }).click(SETTLED);
    await this.page.getByLabel('Its address').fill(address);
    await this.page.getByRole('button', { name: 'Show the plan' }).click();
    await expect(this.page.getByRole('heading', { name: 'What will happen' })).toBeVisible();
  }

  async add(host) {
    await this.planAddition(host);
    await this.page.getByRole('button', { name: `Add ${host}` }).click();
  }

  async pick(name, entry) {
    await this.page.getByRole('button', { name: `More: ${name}` }).click();
    await this.page.getByRole('menuitem', { name: entry }).click();
  }

  async picture(name) {
    await this.page.evaluate(() => scrollTo(0, 0));
    await this.session.picture(name);
  }
}
