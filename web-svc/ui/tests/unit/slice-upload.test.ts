import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SliceUpload } from '../../src/app/record/slice-upload.svelte';

vi.mock('../../src/api/library/broadcasts', async (original) => ({
  ...(await original<object>()),
  beginBroadcast: () => Promise.resolve({ id: 'v' }),
}));

/** The last part of each request's path, with its body. */
let requests: string[];
/** The statuses of the next answers. 0 loses the answer. */
let answers: number[];
let upload: SliceUpload;
const events = {
  metadata: () => ({}),
  check: vi.fn(),
  onCreated: vi.fn(),
  onDone: vi.fn(),
  onRefused: vi.fn(),
  onUnreadable: vi.fn(),
  onDiscarded: vi.fn(),
};

beforeEach(async () => {
  vi.clearAllMocks();
  vi.useFakeTimers({ toFake: ['performance'] });
  [requests, answers] = [[], []];
  vi.stubGlobal('fetch', (url: string, { body }: { body?: ArrayBuffer }) => {
    requests.push(`${url.split('/').pop()} ${new TextDecoder().decode(body)}`.trim());
    const status = answers.shift() ?? 204;
    return status ? Promise.resolve(new Response(null, { status })) : Promise.reject(new TypeError('offline'));
  });
  upload = new SliceUpload(events, {});
  await upload.create();
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function pass(time_ms: number): Promise<void> {
  for (let passed_ms = 0; passed_ms < time_ms; passed_ms += 250) {
    for (let turn = 0; turn < 10; turn += 1) await new Promise((resolve) => setImmediate(resolve));
    vi.advanceTimersByTime(250);
    upload.tick();
  }
}

it('a slice that was tried never changes, and the pieces after it are merged', async () => {
  answers = [0, 503, 429];
  for (const text of ['a', 'b', '', 'c']) {
    upload.add(new Blob([text]));
    await pass(500);
  }
  upload.finish();
  await pass(4000);
  expect(requests).toEqual(['0 a', '0 a', '0 a', '0 a', '1 bc', 'end']);
  expect(events.onDone).toHaveBeenCalledExactlyOnceWith('v');
});

it('a backlog leaves in slices of a limited size, at most three per second', async () => {
  upload.add(new Blob([new Uint8Array(9 * 1024 * 1024)]));
  await pass(1000);
  expect(requests.length).toBeLessThanOrEqual(3);
  await pass(5000);
  expect(upload.sent_bytes).toBe(9 * 1024 * 1024);
  expect(Math.max(...requests.map(({ length }) => length))).toBeLessThan(4 * 1024 * 1024);
});

it('after the end of the broadcast, nothing more is sent, and the tab keeps everything', async () => {
  answers = [204, 409];
  for (const text of ['a', 'b', 'c']) {
    upload.add(new Blob([text]));
    await pass(1500);
  }
  expect(requests).toEqual(['0 a', '1 b']);
  expect(events.onRefused).toHaveBeenCalledExactlyOnceWith(expect.anything(), 'v');
  expect(await (await upload.file()).text()).toBe('abc');
});
