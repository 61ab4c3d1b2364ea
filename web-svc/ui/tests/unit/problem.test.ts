import { afterEach, describe, expect, it } from 'vitest';
import { isAborted, request } from '../../src/api/client';
import { captionWarnings } from '../../src/api/captions/caption-warnings';
import type { Caption, Video } from '../../src/api/video';
import { translation } from '../../src/utilities/translation.svelte';
import { explain, explainFailure, noAnswer, parseProblem, RequestFailed } from '../../src/api/problem';

const PROBLEM = 'application/problem+json';

describe('a problem document', () => {
  it('is told as what happened, why, what to do and which request', () => {
    const body = JSON.stringify({ type: '/problems/not-a-video', title: 'Not a video', status: 422, detail: 'It holds text.', instance: 'req-7' });
    const told = explain(new RequestFailed(parseProblem(422, PROBLEM, body)));
    expect(told).toEqual({
      what: 'Not a video',
      why: 'It holds text.',
      todo: 'Choose another file, or check that this one plays on your computer.',
      reference: 'req-7',
    });
  });

  it('does not say the same thing twice', () => {
    const body = JSON.stringify({ title: 'Too large', detail: 'Too large' });
    expect(explain(new RequestFailed(parseProblem(413, PROBLEM, body))).why).toBeNull();
  });
});

describe('an answer that is no problem document', () => {
  const cases: [string, string | null, string][] = [
    ['a page of a proxy', 'text/html', '<h1>413 Request Entity Too Large</h1>'],
    ['an empty body', null, ''],
    ['broken JSON', PROBLEM, '{"title":'],
    ['JSON of another shape', 'application/json', '[1, 2]'],
    ['fields of the wrong type', PROBLEM, '{"title": 7, "detail": {}}'],
  ];
  it.each(cases)('%s still explains itself by its status', (_name, type, body) => {
    const problem = parseProblem(413, type, body);
    expect(problem.title).toBe('The file is too large for this server');
    expect(problem.status).toBe(413);
    expect(problem.detail).toBeUndefined();
  });

  it('trusts the status line, not the body', () => {
    expect(parseProblem(503, PROBLEM, '{"title":"x","status":200}').status).toBe(503);
  });

  it('of an unknown kind has words too', () => {
    expect(parseProblem(599, null, '').title).toBe('The server failed');
    expect(parseProblem(418, null, '').title).toBe('The request was refused');
  });
});

it('no answer at all sends people to their connection', () => {
  expect(explain(noAnswer()).todo).toBe('Check your connection.');
});

it('an error of the page itself is not blamed on the server', () => {
  expect(explain(new TypeError('x is undefined')).what).toContain('this page');
});

describe('on a German page', () => {
  const inGerman = <T>(read: () => T): T => {
    translation.language = 'de';
    return read();
  };
  afterEach(() => {
    translation.language = 'en';
  });

  it('a problem has no English words', () => {
    const refused = { type: 'urn:tritontube:problem:unprocessable', title: 'The content cannot be accepted', status: 422, detail: 'Line 6: no.' };
    expect(inGerman(() => explain(new RequestFailed(refused)))).toEqual({
      what: 'Das lässt sich so nicht speichern',
      why: null,
      todo: 'Ändere deine Angaben und versuche es noch einmal.',
      reference: null,
    });
  });

  it('a failed video has a German reason, if the server names the cause', () => {
    const failed = { reason: 'Neither video nor audio could be decoded.', cause: 'file' } as Video;
    expect(explainFailure(failed)).toBe(failed.reason);
    expect(inGerman(() => explainFailure(failed))).toBe('Die Datei ist beschädigt, oder dieser Server kann ihr Format nicht lesen.');
    expect(inGerman(() => explainFailure({ ...failed, cause: null }))).toBeNull();
  });

  it('warnings about captions are German', () => {
    const added = { warnings: ['Line 6 was left out: no.'], warning_details: [{ kind: 'line-omitted', line: 6 }] } as Caption;
    expect(captionWarnings(added)).toEqual(added.warnings);
    expect(inGerman(() => captionWarnings(added))).toEqual(['Zeile 6 fehlt, weil ihre Zeiten fehlen oder falsch sind.']);
    const late = { warning_details: [{ kind: 'line-omitted', line: 9, reason: 'after-the-end' }] } as Caption;
    expect(inGerman(() => captionWarnings(late))[0]).toContain('Zeile 9 und alle späteren beginnen nach dem Ende');
  });
});

it('requests are answered and can be aborted in browsers from before 2024', async () => {
  const any = Object.getOwnPropertyDescriptor(AbortSignal, 'any') ?? {};
  Reflect.deleteProperty(AbortSignal, 'any');
  try {
    const { signal } = new AbortController();
    expect(await (await request('data:,answer', { signal })).text()).toBe('answer');
    expect(await request('data:,answer', { signal: AbortSignal.abort() }).catch(isAborted)).toBe(true);
  } finally {
    Object.defineProperty(AbortSignal, 'any', any);
  }
});
