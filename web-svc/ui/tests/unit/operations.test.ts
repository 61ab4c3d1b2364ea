import { afterEach, expect, it, vi } from 'vitest';
import { changeUser, endSession, listUsers } from '../../src/api/accounts/accounts';
import { getSession, signIn } from '../../src/api/accounts/signing-in';
import { isAborted, whenSignedOut } from '../../src/api/client';
import { listComments } from '../../src/api/library/comments';
import { api } from '../../src/api/operations';
import { RequestFailed } from '../../src/api/problem';

afterEach(() => vi.unstubAllGlobals());

function answerWith(body, status = 200) {
  const requests = [];
  vi.stubGlobal('fetch', async (prepared, init) => {
    requests.push(new Request(prepared, init));
    return Response.json(body, { status });
  });
  return requests;
}

it('a call escapes its path, sends JSON and returns the body of the response', async () => {
  const requests = answerWith({ name: 'ada' });
  expect(await changeUser('a/b', { role: 'admin' })).toEqual({ name: 'ada' });
  const [sent] = requests;
  expect([sent.method, new URL(sent.url).pathname]).toEqual(['PATCH', '/api/v1/users/a%2Fb']);
  expect(sent.headers.get('content-type')).toBe('application/json');
  expect(await sent.json()).toEqual({ role: 'admin' });
});

it('an empty search for people sends no query', async () => {
  const requests = answerWith({ items: [] });
  await listUsers();
  await listUsers('a&b');
  expect(requests.map(({ url }) => new URL(url).search)).toEqual(['', '?q=a%26b']);
});

it('a refused call throws the problem, and reports that nobody is signed in', async () => {
  const onSignedOut = vi.fn();
  whenSignedOut(onSignedOut);
  answerWith({ title: 'Sign in', instance: 'request-1' }, 401);
  const error = await listUsers().catch((thrown) => thrown);
  expect(error).toBeInstanceOf(RequestFailed);
  expect(error.problem).toMatchObject({ status: 401, title: 'Sign in', instance: 'request-1' });
  expect(onSignedOut).toHaveBeenCalledOnce();
});

it('ending a session succeeds if it has already ended', async () => {
  answerWith({}, 404);
  await expect(endSession('a')).resolves.toBeUndefined();
});

it('a call without a response fails with the status 0', async () => {
  vi.stubGlobal('fetch', () => Promise.reject(new TypeError('Failed to fetch')));
  await expect(getSession()).rejects.toMatchObject({ problem: { status: 0 } });
});

it('a call fails if the expected body is missing', async () => {
  vi.stubGlobal('fetch', async () => new Response(''));
  await expect(getSession()).rejects.toThrow('is empty');
});

it('the caller can abort a call', async () => {
  vi.stubGlobal('fetch', (_, { signal }) => new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason))));
  const stop = new AbortController();
  const call = api.GET('/api/v1/session', { signal: stop.signal });
  stop.abort();
  await expect(call).rejects.toSatisfy(isAborted);
});

it('an unchanged discussion is not loaded again', async () => {
  const page = { items: [{ text: 'Hello' }] };
  vi.stubGlobal('fetch', async () => Response.json(page, { headers: { etag: '"1"' } }));
  await listComments('video', {});
  vi.stubGlobal('fetch', async ({ headers }) => new Response(null, { status: headers.get('if-none-match') === '"1"' ? 304 : 500 }));
  expect(await listComments('video', {})).toEqual(page);
});

it('a sign-in is repeated while the server is busy', async () => {
  const refusals = [Response.json({ busy: true }, { status: 503 })];
  vi.stubGlobal('setTimeout', (action) => action());
  vi.stubGlobal('fetch', async (prepared) => {
    const { name } = await prepared.json();
    return refusals.pop() ?? Response.json({ user: { name } });
  });
  expect(await signIn('ada', 'secret')).toEqual({ user: { name: 'ada' } });
});

it('a sign-in is not repeated if the server is broken', async () => {
  const requests = answerWith({}, 503);
  await expect(signIn('ada', 'secret')).rejects.toBeInstanceOf(RequestFailed);
  expect(requests).toHaveLength(1);
});
