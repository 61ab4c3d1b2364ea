/** A web service and storage nodes as real processes, which a test can switch off and on. */

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { mkdtemp, readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { expect } from '@playwright/test';

const ROOT = path.join(import.meta.dirname, '../../../../..');
const PROGRAMS = process.env.TRITON_PROGRAMS ?? path.join(ROOT, 'target/debug');
const run = promisify(execFile);

/** The time limit for work of the server that includes an encode. */
export const ENCODING_MS = 180_000;
/** The number of videos that `startWithShortVideos` can offer. */
export const SHORT_VIDEOS = 5;

/** The path of a file that prepare.setup.mjs makes. Tests must not change it. */
export function prepared(name) {
  return path.join(ROOT, 'test-output/prepared', name);
}

/** The paths of the prepared site with these videos and people. */
export function preparedSite(videos, people) {
  const dataDir = prepared([videos, ...people.map(({ name }) => name)].join('+'));
  return { dataDir, accountsFile: `${dataDir}.json` };
}

/** A data folder has 2,000 subfolders. Node's own functions need over a second of processor time to copy and remove them. */
export function copyFolder(from, to) {
  return run('cp', ['-RT', from, to]);
}

export function removeFolder(folder) {
  // A child of a killed process may still write a file. Beside other tests, a single attempt can take many seconds.
  return expect(() => run('rm', ['-rf', folder])).toPass();
}

/** The default size is the smallest usual one with two qualities. Few frames save time in the encoder and in the browser. */
export async function makeClip(file, { seconds, size = '512x288', fps = 10, hasSound = true, gop = 250 }) {
  const sources = [`testsrc2=size=${size}:rate=${fps}`, ...(hasSound ? ['sine'] : [])].flatMap((source) => ['-f', 'lavfi', '-i', source]);
  await run('ffmpeg', ['-v', 'error', '-y', ...sources, '-t', String(seconds), '-preset', 'ultrafast', '-g', String(gop), file]);
}

export class Installation {
  #processes = new Map();
  #addresses = new Map();
  #people = [];
  /** The name, the id and the cookies of each prepared account. The first one is the administrator. */
  #accounts = [];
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

  /**
   * Lets the web service start with the prepared accounts and sessions of `ADMIN`, and then of `ADA` and `BEN`, in this order.
   * An account gets the further details of its person, such as `groups`.
   */
  withAccounts(...people) {
    this.#people = people;
    return this;
  }

  /** The cookies that sign a browser in to the prepared account of this person. */
  cookiesOf({ name }) {
    const account = this.#accounts.find((one) => one.name === name);
    assert.ok(account, `the web service has not started with the account of ${name}`);
    return account.cookies;
  }

  /** The same cookies, for a request from outside a browser. */
  cookieHeaderOf(person) {
    return this.cookiesOf(person)
      .map(({ name, value }) => `${name}=${value}`)
      .join('; ');
  }

  /** Starts the web service, or starts it again on another port. */
  async startWeb(...flags) {
    if (this.#people.length > 0 && !this.url) await this.#startWithCopy('no-videos', [], flags);
    else await this.#startWeb(flags);
  }

  /** Starts the web service with a ready video of the long clip, which gets these details. Returns its id. */
  async startWithVideo(details, ...flags) {
    const [id] = await this.#startWithCopy('long-video', [details], flags);
    return id;
  }

  /** Starts the web service with a ready video of the short clip for each of these details. Returns their ids, the oldest first. */
  startWithShortVideos(details, ...flags) {
    return this.#startWithCopy('short-videos', details, flags);
  }

  /** Moves the clock of the web service. A restart sets it back. */
  pass(seconds) {
    return this.#tellClock(`pass ${seconds}`);
  }

  /** Runs a round of the web service's background work with this name, and waits for its end. */
  round(name) {
    return this.#tellClock(`round ${name}`);
  }

  /** Starts the web service with these storage nodes. It has no cache, so everything that plays comes from them. */
  startCluster(urls) {
    return this.startWeb('--storage', urls.join(), '--cache-bytes', '0', '--repair-interval-seconds', '1', '--reclaim-grace-seconds', '1');
  }

  /** Starts the storage node on the machine with this loopback address, or starts it again. Returns its address. */
  switchOn(host) {
    return this.#start(host, 'storage-svc', ['--listen', this.#addresses.get(host) ?? `${host}:0`, path.join(this.dir, host)]);
  }

  /** Starts a further web service or a worker of a cluster. Returns its address. */
  startMember(name, listen, ...flags) {
    return this.#start(name, 'web-svc', [...flags, '--listen', listen, '--data-dir', path.join(this.dir, name)]);
  }

  /** Sends a signal that does not end the process. */
  signal(name, signal) {
    this.#processes.get(name).kill(signal);
  }

  /** Starts another project's server, and waits until this origin answers. */
  async startServer(program, flags, origin, healthPath = '/healthz') {
    const log = openSync(path.join(this.dir, `${program}.log`), 'a');
    const env = { PATH: process.env.PATH, HOME: this.dir };
    this.#processes.set(program, spawn(program, flags, { env, stdio: ['ignore', log, log] }));
    closeSync(log);
    await expect(async () => expect((await fetch(origin + healthPath)).status).toBe(200)).toPass();
  }

  /** Ends a process, by default without a warning, like a power cut. */
  async switchOff(name, signal = 'SIGKILL') {
    const child = this.#processes.get(name);
    this.#processes.delete(name);
    if (child.kill(signal)) await once(child, 'exit');
  }

  /** Uploads a clip, and returns the response. Outside of a collection, it is public unless the fields say otherwise. */
  async upload(fields, clip = prepared('short.mp4')) {
    const body = new FormData();
    if (!fields.collection) body.set('visibility', 'public');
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
    const isReady = async () => expect((await this.#send('GET', `/videos/${id}`)).state).toBe('ready');
    await expect(isReady).toPass({ timeout: ENCODING_MS });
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
    await removeFolder(this.dir);
  }

  async #startWeb(flags) {
    const own = ['--listen', '127.0.0.1:0', '--node-listen', '127.0.0.1:0', '--data-dir', this.dataDir];
    this.url = `http://${await this.#start('web', 'web-svc', [...own, ...flags])}`;
    await expect(async () => expect((await fetch(`${this.url}/readyz`)).status).toBe(200)).toPass({ timeout: ENCODING_MS });
  }

  async #startWithCopy(videos, details, flags) {
    const site = preparedSite(videos, this.#people);
    this.#accounts = JSON.parse(await readFile(site.accountsFile, 'utf8'));
    await copyFolder(site.dataDir, this.dataDir);
    await this.#startWeb(flags);
    for (const [place, { display_name, role, groups }] of this.#people.entries()) {
      if (display_name || role || groups) await this.#send('PATCH', `/users/${this.#accounts[place].id}`, { display_name, role, groups });
    }
    const ids = (await this.#send('GET', '/videos')).items.map(({ id }) => id).reverse();
    assert.ok(details.length <= ids.length, `there are only ${ids.length} prepared videos`);
    for (const id of ids.splice(details.length)) await this.#send('DELETE', `/videos/${id}?now=true`);
    for (const [place, id] of ids.entries()) await this.#send('PATCH', `/videos/${id}`, details[place]);
    this.videos.push(...ids);
    return ids;
  }

  /** Calls the API as the prepared administrator, or without signing in if there is none. */
  async #send(method, address, data) {
    const headers = data ? { 'content-type': 'application/json' } : {};
    const [admin] = this.#accounts;
    if (admin) headers.cookie = this.cookieHeaderOf(admin);
    const answer = await fetch(`${this.url}/api/v1${address}`, { method, headers, body: JSON.stringify(data) });
    const body = await answer.text();
    assert.ok(answer.ok, `${method} ${address} answered ${answer.status}: ${body}`);
    return body && JSON.parse(body);
  }

  async #tellClock(line) {
    const socket = connect(this.#clockSocket('web'));
    socket.write(`${line}\n`);
    assert.equal(await text(socket), 'done', line);
  }

  #clockSocket(name) {
    return path.join(this.dir, `${name}.clock`);
  }

  async #start(name, program, flags) {
    const logFile = path.join(this.dir, `${name}.log`);
    const log = openSync(logFile, 'a');
    // With these variables, web-svc takes 127.0.0.2, 127.0.0.3 and so on for other machines, downloads no speech model, and reads no slides.
    const env = {
      PATH: process.env.PATH,
      TRITON_TEST_ONE_PRIORITY: '1',
      TRITON_TEST_LOOPBACK_MACHINES: '1',
      TRITON_TEST_CLOCK: this.#clockSocket(name),
      TRITON_SPEECH_MODEL: 'off',
      TRITON_SLIDES: 'off',
      // Otherwise, OpenSSL reads all certificates of the system for each HTTP client.
      SSL_CERT_FILE: '/dev/null',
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
  const body = await answer.text();
  if (!answer.ok || !body.startsWith('#EXTM3U')) return answer.ok;
  const parts = [...body.matchAll(/^[^#\n].*$|(?<=URI=")[^"]+/gm)].map(([part]) => new URL(part, url));
  assert.ok(parts.length > 0, `${url} is empty`);
  return (await Promise.all(parts.map(arrives))).every(Boolean);
}
