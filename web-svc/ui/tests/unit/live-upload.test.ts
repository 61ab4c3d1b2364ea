import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { noAnswer } from '../../src/api/problem';
import { LiveUpload } from '../../src/app/record/live-upload.svelte';

/** The uploads of a small tus server. */
let uploads;
/** Decides about each request: `pass`, `lose-request`, `lose-answer`, `break` after half of the body, or a status. */
let network;
let quota_bytes;
let isSignedOut;

async function serve(url, { method = 'GET', headers, body }, isBroken) {
  const answer = (status, more = {}) => new Response(null, { status, headers: more });
  if (method === 'POST') return answer(201, { location: `/api/v1/uploads/${uploads.push({ text: '', len: null, requests: 0 }) - 1}` });
  const upload = uploads[url.replace('/download', '').split('/').pop()];
  if (isSignedOut) return answer(method === 'GET' ? 404 : 401);
  if (upload.isGone) return answer(404);
  if (url.endsWith('/download')) {
    const [first, last] = headers.range.match(/\d+/g).map(Number);
    const range = { 'content-range': `bytes ${first}-${last}/${upload.text.length}` };
    return new Response(upload.text.slice(first, last + 1), { status: 206, headers: range });
  }
  if (method === 'GET') return Response.json({ state: upload.len === upload.text.length ? 'ready' : 'uploading' });
  if (method === 'DELETE') {
    upload.isGone = true;
    return answer(204);
  }
  if (method === 'HEAD') {
    return answer(200, { 'upload-offset': upload.text.length, ...(upload.len === null ? {} : { 'upload-length': upload.len }) });
  }
  upload.requests += 1;
  const text = new TextDecoder().decode(body);
  if (Number(headers['upload-offset']) !== upload.text.length) return answer(409);
  if (upload.text.length + text.length > quota_bytes) return answer(507);
  if (upload.text.length + text.length > (upload.len ?? Infinity)) return answer(413);
  if (headers['upload-length']) upload.len = Number(headers['upload-length']);
  upload.text += isBroken ? text.slice(0, text.length / 2) : text;
  return answer(204);
}

beforeEach(() => {
  [uploads, network, quota_bytes, isSignedOut] = [[], () => 'pass', Infinity, false];
  vi.useFakeTimers({ toFake: ['performance'] });
  vi.stubGlobal('fetch', async (url, init) => {
    const fate = network();
    if (typeof fate === 'number') return new Response(null, { status: fate });
    const answer = fate === 'lose-request' ? null : await serve(url, init, fate === 'break');
    if (fate !== 'pass') throw new TypeError('no connection');
    return answer;
  });
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

async function begin(kept_bytes_max = Infinity) {
  const events = {
    metadata: () => ({ title: 'a' }),
    check: vi.fn(),
    onCreated: vi.fn(),
    onDone: vi.fn(),
    onRefused: vi.fn(),
    onUnreadable: vi.fn(),
    onDiscarded: vi.fn(),
  };
  const upload = new LiveUpload(events, kept_bytes_max);
  await upload.create();
  const wait = async (seconds) => {
    for (let second = 0; second < seconds; second += 1) {
      vi.advanceTimersByTime(1_000);
      upload.tick();
      await new Promise(setImmediate);
    }
  };
  const add = async (text) => {
    upload.add(new Blob([text]));
    await wait(3);
  };
  return { upload, events, wait, add };
}

it('every byte arrives once and in order, whichever requests fail', async () => {
  for (let seed = 1; seed <= 30; seed += 1) {
    [uploads, network] = [[], () => 'pass'];
    const { upload, events, wait, add } = await begin();
    let state = seed;
    const fates = ['pass', 'pass', 'pass', 'lose-request', 'lose-answer', 'break', 503, 401];
    network = () => fates[((state = (state * 48_271) % 2_147_483_647) >> 4) % fates.length];
    const pieces = Array.from({ length: 12 }, (_, index) => `piece ${index};`);
    for (const piece of pieces) await add(piece);
    upload.finish();
    await wait(200);
    const text = pieces.join('');
    expect([uploads, events.onDone.mock.calls], `seed ${seed}`).toMatchObject([[{ text, len: text.length }], [['0']]]);
  }
});

it('a later upload gets no bytes if it fails the check', async () => {
  const { events, wait, add } = await begin();
  await add('one ');
  uploads[0].len = 4;
  events.check.mockRejectedValueOnce(noAnswer());
  await add('two');
  await wait(20);
  expect(uploads.map(({ text }) => text)).toEqual(['one ', '', 'one two']);
});

it('a pause sends an empty chunk every ten seconds', async () => {
  const { wait } = await begin();
  await wait(65);
  expect(uploads).toEqual([{ text: '', len: null, requests: expect.toBeOneOf([5, 6]) }]);
});

it('a full quota ends the video with the bytes that fit, and the page keeps all of them', async () => {
  const { upload, events, wait, add } = await begin();
  quota_bytes = 6;
  await add('fits');
  await add(' no more');
  await wait(5);
  expect(uploads).toMatchObject([{ text: 'fits', len: 4 }]);
  expect(events.onRefused.mock.calls).toMatchObject([[{ problem: { status: 507 } }, '0']]);
  expect(await (await upload.file()).text()).toBe('fits no more');
});

it.each([
  ['finished it while the computer slept', 'one ', 'pass', (first) => (first.len = 4)],
  ['removed it because nothing had arrived', '', 'lose-request', (first) => (first.isGone = true)],
])('the whole recording goes into a new upload if the server has %s', async (_, beginning, fate, end) => {
  const { upload, events, wait, add } = await begin();
  await add(beginning);
  end(uploads[0]);
  network = () => fate;
  await add('two');
  network = () => 'pass';
  upload.finish();
  await wait(10);
  expect([uploads[1].text, upload.earlierIds, events.onDone.mock.calls]).toEqual([`${beginning}two`, ['0'], [['1']]]);
});

it('a video that somebody has deleted is not uploaded again', async () => {
  const { events, wait, add } = await begin();
  await add('one');
  uploads[0].isGone = true;
  await add('two');
  await wait(5);
  expect(uploads).toHaveLength(1);
  expect(events.onRefused.mock.calls).toMatchObject([[{ problem: { status: 404 } }, null]]);
});

it('discarding waits for the connection and for a session', async () => {
  const { upload, events, wait, add } = await begin();
  await add('secret');
  network = () => 'lose-request';
  upload.discard();
  await wait(30);
  [network, isSignedOut] = [() => 'pass', true];
  await wait(5);
  expect(events.onDiscarded).not.toHaveBeenCalled();
  isSignedOut = false;
  await wait(5);
  expect([uploads[0].isGone, events.onDiscarded.mock.calls.length]).toEqual([true, 1]);
});

const HEADER = 'h'.repeat(4096);
const unreadable = () => Object.assign(new Blob(['lost']), { arrayBuffer: () => Promise.reject(new Error('NotReadableError')) });

/** The tab has dropped `one two `, still has `three `, and could not send `four five`. */
async function beginLongOutage() {
  const begun = await begin(6);
  for (const piece of [HEADER, 'one ', 'two ', 'three ']) await begun.add(piece);
  network = () => 'lose-request';
  for (const piece of ['four ', 'five']) await begun.add(piece);
  uploads[0].len = uploads[0].text.length;
  return begun;
}

it('the tab drops old pieces, but neither the header nor unsent ones', async () => {
  const { upload } = await beginLongOutage();
  expect(await (await upload.file()).text()).toBe(`${HEADER}three four five`);
});

it('without space for further blobs, the file still has the unsent pieces', async () => {
  const { upload } = await beginLongOutage();
  vi.spyOn(Blob.prototype, 'slice').mockImplementationOnce(unreadable);
  expect(await (await upload.file()).text()).toBe(`${HEADER}four five`);
});

it('a new upload gets the dropped pieces from the server, whichever request fails', async () => {
  for (let failing = 1; failing <= 8; failing += 1) {
    [uploads, network] = [[], () => 'pass'];
    const { upload, events, wait } = await beginLongOutage();
    let count = 0;
    network = () => ((count += 1) === failing ? 'lose-request' : 'pass');
    upload.finish();
    await wait(60);
    expect([uploads[1].text, events.onDone.mock.calls]).toEqual([`${HEADER}one two three four five`, [['1']]]);
  }
});

it('a beginning whose file was replaced is neither copied nor deleted', async () => {
  const { upload, events, wait } = await beginLongOutage();
  network = () => 'pass';
  events.onCreated.mockImplementationOnce(() => (uploads[0].text = `${HEADER}other`));
  upload.finish();
  await wait(30);
  expect([uploads[1].text, uploads[0].isGone, events.onRefused.mock.calls.length]).toEqual([HEADER, undefined, 1]);
});

it.each(['pass', 'lose-request'])('an unreadable piece ends the recording at once, and keeps those before it: %s', async (fate) => {
  const { upload, events, wait, add } = await begin();
  network = () => fate;
  await add('one');
  upload.add(unreadable());
  await add('two');
  await add('three');
  expect(events.onUnreadable.mock.calls).toHaveLength(1);
  expect(await (await upload.file()).text()).toBe('one');
  network = () => 'pass';
  await wait(10);
  expect([uploads, events.onDone.mock.calls]).toMatchObject([[{ text: 'one', len: 3 }], [['0']]]);
});
