/** A web service and storage nodes as real processes, which a test can switch off and on. */

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { cp, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

const PROGRAMS = process.env.TRITON_PROGRAMS ?? path.join(import.meta.dirname, '../../../../target/debug');
const DEADLINE_MS = 120_000;
const run = promisify(execFile);

/** Repeats `check` until it returns true. */
export async function eventually(what, check) {
  const end = Date.now() + DEADLINE_MS;
  while (!(await check())) {
    assert.ok(Date.now() < end, `${what}: not within ${DEADLINE_MS} ms`);
    await sleep(100);
  }
}

/** The path of a file that prepare.mjs makes. */
export function prepared(name) {
  assert.ok(process.env.TRITON_PREPARED, 'run this file with scripts/browser.sh');
  return path.join(process.env.TRITON_PREPARED, name);
}

/** The default size is the smallest usual one with two qualities. Few frames save time in the encoder and in the browser. */
export async function makeClip(file, { seconds, size = '512x288', fps = 10, hasSound = true }) {
  const sources = [`testsrc2=size=${size}:rate=${fps}`, ...(hasSound ? ['sine'] : [])].flatMap((source) => ['-f', 'lavfi', '-i', source]);
  await run('ffmpeg', ['-v', 'error', ...sources, '-t', String(seconds), '-preset', 'ultrafast', file]);
}

export class Installation {
  #processes = new Map();
  #addresses = new Map();
  /** The ids of all videos whose upload has succeeded. */
  videos = [];
  /** Further environment variables of the processes. */
  variables = { TRITON_X264_PRESET: 'ultrafast' };

  static async create() {
    const installation = new Installation();
    installation.dir = await mkdtemp(path.join(tmpdir(), 'triton-installation-'));
    installation.dataDir = path.join(installation.dir, 'web');
    return installation;
  }

  /** A running web service without videos. */
  static async start(...flags) {
    const installation = await Installation.create();
    await installation.startWeb(...flags);
    return installation;
  }

  /** A running web service with a ready video of the long clip, which gets these details. */
  static async startWithVideo(details) {
    const installation = await Installation.create();
    await cp(prepared('data'), installation.dataDir, { recursive: true });
    try {
      await installation.startWeb();
      const videos = `${installation.url}/api/v1/videos`;
      const [{ id }] = (await (await fetch(videos)).json()).items;
      const headers = { 'content-type': 'application/json' };
      const answer = await fetch(`${videos}/${id}`, { method: 'PATCH', headers, body: JSON.stringify(details) });
      assert.ok(answer.ok, await answer.text());
      installation.videos.push(id);
      return installation;
    } catch (error) {
      await installation.close();
      throw error;
    }
  }

  async startWeb(...flags) {
    const own = ['--listen', '127.0.0.1:0', '--node-listen', '127.0.0.1:0', '--data-dir', this.dataDir];
    this.url = `http://${await this.#start('web', 'web-svc', [...own, ...flags])}`;
    await eventually('the web service is ready', async () => (await fetch(`${this.url}/readyz`)).ok);
  }

  /** Starts the web service with these storage nodes. It has no cache, so everything that plays comes from them. */
  startCluster(urls) {
    return this.startWeb('--storage', urls.join(), '--cache-bytes', '0', '--repair-interval-seconds', '1', '--reclaim-grace-seconds', '1');
  }

  /** Starts the storage node on the machine with this loopback address, or starts it again. Returns its address. */
  switchOn(host) {
    return this.#start(host, 'storage-svc', ['--listen', this.#addresses.get(host) ?? `${host}:0`, path.join(this.dir, host)]);
  }

  /** Ends a process, by default without a warning, like a power cut. */
  async switchOff(name, signal = 'SIGKILL') {
    const child = this.#processes.get(name);
    this.#processes.delete(name);
    if (child.kill(signal)) await once(child, 'exit');
  }

  /** Uploads a clip, and returns the response. */
  async upload(fields, clip = prepared('short.mp4')) {
    const body = new FormData();
    for (const [name, value] of Object.entries(fields)) body.set(name, value);
    body.set('file', new Blob([await readFile(clip)]), 'clip.mp4');
    return fetch(`${this.url}/api/v1/videos`, { method: 'POST', body });
  }

  /** Returns true if a new video is accepted, after it has become ready. */
  async uploads(clip) {
    const answer = await this.upload({ title: 'Summer concert' }, clip);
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
    // The log is gone with the folder, and its errors can explain a failed test.
    const log = await readFile(path.join(this.dir, 'web.log'), 'utf8').catch(() => '');
    for (const line of log.match(/^.*"ERROR".*$/gm)?.slice(-5) ?? []) console.log(line);
    await rm(this.dir, { recursive: true, force: true, maxRetries: 10 });
  }

  async #start(name, program, flags) {
    const logFile = path.join(this.dir, `${name}.log`);
    const log = openSync(logFile, 'a');
    // With these variables, web-svc takes 127.0.0.2, 127.0.0.3 and so on for other machines, downloads no speech model, and reads no slides.
    const env = {
      PATH: process.env.PATH,
      TRITON_TEST_LOOPBACK_MACHINES: '1',
      TRITON_SPEECH_MODEL: 'off',
      TRITON_SLIDES: 'off',
      ...this.variables,
    };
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
