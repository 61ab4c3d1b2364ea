/** A real Prometheus scrapes the processes of compose.yaml, with the shipped rules and their real durations. */

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from '../browser/support/fixtures.mjs';
import { freePort } from '../browser/support/free-port.mjs';
import { makeClip } from '../browser/support/installation.mjs';
import { playFrom, untilLoaded } from '../browser/support/playback.mjs';

const DEPLOY = path.join(import.meta.dirname, '../../../../deploy');
const HOST = '127.0.0.97';
const PATIENT = { timeout: 10 * 60_000, intervals: [2_000] };
const ALERT = 'alertname="TritonTubeViewersWaiting"';
/** A small part of the lowest quality. */
const SLOW_LINE = { offline: false, latency: 200, downloadThroughput: 3_000, uploadThroughput: 3_000 };

test('Prometheus shows the queue and the viewers of a cluster', async ({ installation, openSession }) => {
  const { targets, flags } = await startCluster(installation);
  const query = await startPrometheus(installation, targets);
  const valueOf = async (expression) => (await query(expression))[0] ?? NaN;
  const until = (expression) => expect.poll(() => query(expression), { ...PATIENT, message: expression }).not.toEqual([]);
  const first = await openSession();
  const second = await openSession({ origin: `http://${targets['web-2:8080']}` });
  const clip = path.join(installation.dir, 'clip.mp4');
  await makeClip(clip, { seconds: 240, size: '320x180' });
  const id = await first.upload({ title: 'Mitosis', visibility: 'public' }, clip);

  await test.step('without a worker, only the current leader reports runnable work', async () => {
    const [former, next] = ['web-1:8080', 'web-2:8080'].map((name) => `triton_runnable_work_seconds{instance="${targets[name]}"}`);
    await until(`${former} > 0 and on () ${next} == 0`);
    installation.signal('web', 'SIGSTOP');
    await until(`${next} > 0`);
    installation.signal('web', 'SIGCONT');
    await until(`${former} == 0`);
    await until('triton_oldest_runnable_job_seconds{queue="uploads"} > 10');
  });

  await test.step('a worker empties the queue', async () => {
    await installation.startMember('worker', targets['worker-1:8080'], 'worker', ...flags);
    await first.ready(id);
    await until('max(triton_runnable_work_seconds) + max(triton_oldest_runnable_job_seconds) == 0');
    await until(`sum(up) == ${Object.keys(targets).length}`);
  });

  await test.step('a viewer on a good line does not even make the alert pending', async () => {
    await watch(first, id);
    await until('sum(triton_player_played_seconds_total) > 90');
    await first.page.close();
    expect(await query(`count_over_time(ALERTS{${ALERT}}[1h])`)).toEqual([]);
    expect(await valueOf('sum(triton_player_waited_seconds_total)')).toBeLessThan(9);
  });

  await test.step('every query of the dashboard returns a number', async () => {
    const { panels } = JSON.parse(await readFile(path.join(DEPLOY, 'monitoring/dashboard.json'), 'utf8'));
    expect(panels).not.toEqual([]);
    for (const { expr } of panels.flatMap((panel) => panel.targets))
      expect.soft((await query(expr)).some(Number.isFinite), expr).toBe(true);
  });

  await test.step('a viewer on a slow line fires the alert', async () => {
    await watch(second, id);
    const network = await second.context.newCDPSession(second.page);
    await network.send('Network.enable');
    await network.send('Network.emulateNetworkConditions', SLOW_LINE);
    await until(`ALERTS{${ALERT}, alertstate="firing"}`);
    await second.page.close();
  });

  await test.step('the history on each web service has the viewers of both', async () => {
    await expect(async () => {
      for (const session of [first, second]) {
        const { periods } = await session.send('GET', '/admin/experience');
        const total = (field) => periods.reduce((sum, period) => sum + period[field], 0);
        expect(total('starts')).toBe(2);
        // Each series counts whole seconds.
        for (const name of ['played', 'waited']) {
          expect(Math.abs(total(`${name}_ms`) / 1000 - (await valueOf(`sum(triton_player_${name}_seconds_total)`)))).toBeLessThan(2);
        }
      }
    }).toPass();
  });
});

async function watch(session, id) {
  await session.visit(`/v/${id}`);
  await untilLoaded(session.page);
  await playFrom(session.page, 0);
}

async function reserveAddress() {
  return `${HOST}:${await freePort(HOST)}`;
}

/** Starts all but the worker. Returns the address for each name in compose.yaml, and the flags with which a process joins. */
async function startCluster(installation) {
  const etcd = await reserveAddress();
  const peer = `http://${await reserveAddress()}`;
  const clients = [`--listen-client-urls=http://${etcd}`, `--advertise-client-urls=http://${etcd}`];
  const peers = [`--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`, `--initial-cluster=default=${peer}`];
  await installation.startServer('etcd', [`--data-dir=${installation.dir}/etcd`, ...clients, ...peers], `http://${etcd}`, '/health');
  const targets = {};
  for (const number of [1, 2, 3, 4]) targets[`storage-${number}:8090`] = await installation.switchOn(`127.0.0.${number + 1}`);
  const nodes = Object.values(targets).map((address) => `http://${address}`);
  const flags = ['--metadata', `etcd://${etcd}`, '--storage', nodes.join()];
  await installation.startWeb(...flags, '--transcode-slots=0');
  targets['web-1:8080'] = new URL(installation.url).host;
  targets['web-2:8080'] = await installation.startMember('web-2', '127.0.0.1:0', ...flags, '--transcode-slots=0');
  targets['worker-1:8080'] = await reserveAddress();
  return { targets, flags };
}

/** Returns a function that gives the values of a query. */
async function startPrometheus(installation, targets) {
  let config = await readFile(path.join(DEPLOY, 'monitoring/prometheus.yml'), 'utf8');
  config = config.replace('../alerts.yml', path.join(DEPLOY, 'alerts.yml')).replaceAll(/[\w.-]+:\d+/g, (name) => {
    expect(Object.keys(targets)).toContain(name);
    return targets[name];
  });
  const file = path.join(installation.dir, 'prometheus.yml');
  // Prometheus needs the file, although the services ask for no token on their own machine.
  const token = path.join(installation.dir, 'metrics.token');
  await writeFile(token, 'unused');
  await writeFile(file, config.replace('/run/metrics/metrics.token', token));
  const address = await reserveAddress();
  const flags = [`--config.file=${file}`, `--storage.tsdb.path=${installation.dir}/prometheus`, `--web.listen-address=${address}`];
  await installation.startServer('prometheus', flags, `http://${address}`, '/-/ready');
  return async (query) => {
    const answer = await (await fetch(`http://${address}/api/v1/query?${new URLSearchParams({ query })}`)).json();
    expect(answer.error, query).toBeUndefined();
    return answer.data.result.map(({ value }) => Number(value[1]));
  };
}
