/** A web service and storage nodes as real processes, which a test can switch off and on. */

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

const PROGRAMS = process.env.TRITON_PROGRAMS ?? path.join(import.meta.dirname, '../../../../target/debug');
const DEADLINE_MS = 120_000;
const run = promisify(execFile);

/** Repeats `check` until it returns true. */
async function eventually(what, check) {
  const end = Date.now() + DEADLINE_MS;
  while (!(await check())) {
    assert.ok(Date.now() < end, `${what}: not within ${DEADLINE_MS} ms`);
    await sleep(100);
  }
}

export class Installation {
  #processes = new Map();
  #addresses = new Map();
  /** The ids of all videos whose upload has succeeded. */
  videos = [];
  /** Further environment variables of the processes. */
  variables = {};

  static async create() {
    const installation = new Installation();
    installation.dir = await mkdtemp(path.join(tmpdir(), 'triton-machines-'));
    installation.clip = path.join(installation.dir, 'clip.mp4');
    await run('ffmpeg', ['-v', 'error', '-f', 'lavfi', '-i', 'testsrc2=size=160x90:rate=10:duration=2', installation.clip]);
    return installation;
  }

  /** Starts the web service. It has no cache, so everything that plays comes from the nodes. */
  async startWeb(...flags) {
    const quick = ['--repair-interval-seconds', '1', '--reclaim-grace-seconds', '1', '--x264-preset', 'ultrafast'];
    const own = ['--listen', '127.0.0.1:0', '--data-dir', path.join(this.dir, 'web'), '--cache-bytes', '0'];
    this.url = `http://${await this.#start('web', 'web-svc', [...own, ...quick, ...flags])}`;
  }

  /** Starts the storage node on the machine with this loopback address, or starts it again. Returns its address. */
  switchOn(host) {
    return this.#start(host, 'storage-svc', ['--listen', this.#addresses.get(host) ?? `${host}:0`, path.join(this.dir, host)]);
  }

  /** Ends a process without a warning, like a power cut. */
  async switchOff(name) {
    const child = this.#processes.get(name);
    this.#processes.delete(name);
    if (child.kill('SIGKILL')) await once(child, 'exit');
  }

  /** Uploads the clip, and returns the response. */
  async upload(title) {
    const body = new FormData();
    body.set('title', title);
    body.set('file', new Blob([await readFile(this.clip)]), 'clip.mp4');
    return fetch(`${this.url}/api/v1/videos`, { method: 'POST', body });
  }

  /** Returns true if a new video is accepted, after it has become ready. */
  async uploads() {
    const answer = await this.upload('Summer concert');
    if (answer.status === 503) return false;
    assert.equal(answer.status, 202, await answer.clone().text());
    const { id } = await answer.json();
    await eventually('the video is ready', async () => (await (await fetch(`${this.url}/api/v1/videos/${id}`)).json()).state === 'ready');
    this.videos.push(id);
    return true;
  }

  /** Returns true if every segment of every video arrives. */
  async plays() {
    assert.ok(this.videos.length > 0, 'there is nothing to play');
    const results = await Promise.all(this.videos.map((id) => arrives(`${this.url}/media/${id}/master.m3u8`)));
    return results.every(Boolean);
  }

  /** The exit code and the verdicts of `tritonctl doctor`. */
  async doctor() {
    const result = await run(path.join(PROGRAMS, 'tritonctl'), ['--server', this.url, '--json', 'doctor']).catch((failure) => failure);
    return { code: result.code ?? 0, ...JSON.parse(result.stdout) };
  }

  async close() {
    await Promise.all([...this.#processes.keys()].map((name) => this.switchOff(name)));
    await rm(this.dir, { recursive: true, force: true, maxRetries: 10 });
  }

  async #start(name, program, flags) {
    const logFile = path.join(this.dir, `${name}.log`);
    const log = openSync(logFile, 'a');
    // With these variables, web-svc takes 127.0.0.2, 127.0.0.3 and so on for other machines, and downloads no speech model.
    const env = { PATH: process.env.PATH, TRITON_TEST_LOOPBACK_MACHINES: '1', TRITON_SPEECH_MODEL: 'off', ...this.variables };
    const child = spawn(path.join(PROGRAMS, program), flags, { env, stdio: ['ignore', 'pipe', log] });
    closeSync(log);
    this.#processes.set(name, child);
    for await (const line of createInterface({ input: child.stdout })) {
      const address = /listens on http:\/\/(\S+:\d+)/.exec(line)?.[1];
      if (!address) continue;
      this.#addresses.set(name, address);
      return address;
    }
    assert.fail(`${program} did not start: ${await readFile(logFile, 'utf8')}`);
  }
}

/** Loads a file, and everything that it refers to if it is a playlist. */
async function arrives(url) {
  const answer = await fetch(url);
  const text = await answer.text();
  if (!answer.ok || !text.startsWith('#EXTM3U')) return answer.ok;
  const parts = [...text.matchAll(/^[^#\n].*$|(?<=URI=")[^"]+/gm)].map(([part]) => new URL(part, url));
  assert.ok(parts.length > 0, `${url} is empty`);
  return (await Promise.all(parts.map(arrives))).every(Boolean);
}
