import { beforeEach, expect, it, vi } from 'vitest';
import { keep, keptKeys } from '../../src/api/offline/kept-work';
import { deliverReports, sendReport } from '../../src/api/offline/reports';
import { session } from '../../src/api/session.svelte';

let cookie, status, received;

beforeEach(async () => {
  cookie = 'ada';
  status = 503;
  received = [];
  vi.useFakeTimers({ toFake: ['Date'] });
  vi.stubGlobal('dispatchEvent', () => true);
  vi.stubGlobal('fetch', async (request) => {
    const url = request.url ?? request;
    if (url.endsWith('/session')) return Response.json({ user: { id: cookie } });
    if (url.endsWith('/videos/a')) return Response.json({ playback: { played: '/g/fresh/media/a/played' } });
    if (status === 204) received.push(url);
    return new Response(null, { status });
  });
  await session.load();
  for (const key of keptKeys('')) keep(key, null);
});

async function failToSend(url, name = undefined) {
  await expect(sendReport({ url, method: 'POST', body: {} }, name)).rejects.toThrow();
}

async function deliver() {
  status = 204;
  await deliverReports();
  return received;
}

it('a report that failed arrives later, and once', async () => {
  await failToSend('/attend');
  await deliver();
  expect(await deliver()).toEqual(['/attend']);
});

it('a refused report is not sent again', async () => {
  status = 409;
  await failToSend('/attend');
  expect(await deliver()).toEqual([]);
});

it('a report waits while another tab has signed somebody else in', async () => {
  await failToSend('/attend');
  cookie = 'ben';
  expect(await deliver()).toEqual([]);
  cookie = 'ada';
  expect(await deliver()).toEqual(['/attend']);
});

it('only the last position is kept', async () => {
  await failToSend('/first', 'position');
  await failToSend('/second', 'position');
  expect(await deliver()).toEqual(['/second']);
});

it('a late report gets a fresh grant, and keeps its version', async () => {
  await failToSend('/g/expired/media/a/played?generation=2');
  expect(await deliver()).toEqual(['/g/fresh/media/a/played?generation=2']);
});

it('a report expires after 30 days', async () => {
  await failToSend('/attend');
  vi.setSystemTime(Date.now() + 30 * 24 * 3_600_000);
  expect(await deliver()).toEqual([]);
});

it.each([
  ['waits for the next sign-in if the session has ended', undefined, ['/attend']],
  ['is dropped if the video is gone', 'ada', []],
])('attendance that gets a 404 %s', async (_, signedIn, expected) => {
  status = 404;
  cookie = signedIn;
  await expect(sendReport({ url: '/attend', method: 'POST', body: {}, isRepeatable: true })).rejects.toThrow();
  await deliverReports();
  cookie = 'ada';
  expect(await deliver()).toEqual(expected);
});
