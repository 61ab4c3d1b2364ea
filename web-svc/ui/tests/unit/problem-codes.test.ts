import { readFileSync } from 'node:fs';
import { afterEach, expect, it, vi } from 'vitest';
import { request } from '../../src/api/client';
import { explain, parseProblem, RequestFailed } from '../../src/api/problem';
import { CODE_TEXTS } from '../../src/api/problem-codes';

afterEach(() => vi.unstubAllGlobals());

function told(code: string, detail: string) {
  const body = JSON.stringify({ type: 'urn:tritontube:problem:conflict', title: 'Conflict', code, detail });
  return explain(new RequestFailed(parseProblem(409, 'application/problem+json', body)));
}

it('the code chooses the text, whatever the message says', () => {
  expect(told('last-administrator', 'Other words.').what).toBe('This is the only administrator');
  expect(told('conflict', 'This is the only administrator.').what).toBe('Conflict');
});

it('a code of a later release shows the message of the server', () => {
  expect(told('constructor', 'Something new.').why).toBe('Something new.');
});

it('the server has every code for which the page has a text', () => {
  const reference = readFileSync('../../docs/reference/errors.md', 'utf8');
  expect([...CODE_TEXTS.keys()].filter((code) => !reference.includes(`\n| \`${code}\` |`))).toEqual([]);
});

it.each([new TypeError('New words'), new DOMException('Late', 'TimeoutError')])(
  'a body that breaks off counts as no answer: %s',
  async (cause) => {
    const body = new ReadableStream({ pull: (stream) => stream.error(cause) });
    vi.stubGlobal('fetch', () => Promise.resolve(new Response(body)));
    const response = await request('/api/v1/site', {});
    await expect(response.json()).rejects.toMatchObject({ problem: { status: 0 } });
  },
);
