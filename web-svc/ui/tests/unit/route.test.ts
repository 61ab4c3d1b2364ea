import { describe, expect, it } from 'vitest';
import { activityPath, goLivePath, livePath, streamPath, collectionPath, cutPath, editPath, embedCollectionPath, guestCollectionPath, uploadPath, embedLinkPath, embedPath, guestPath, loginPath, parseRoute, parseStart, providerPath, safeNext, searchPath, videosPath, watchPath } from '../../src/utilities/routing/route';

describe('an address', () => {
  it('names its page', () => {
    expect(parseRoute('/', '')).toEqual({ page: 'home' });
    expect(parseRoute('/search', '?q=%20two+words')).toEqual({ page: 'search', q: 'two words' });
    expect(parseRoute('/search', '')).toEqual({ page: 'search', q: '' });
    expect(parseRoute('/videos', '')).toEqual({ page: 'videos' });
    expect(parseRoute('/upload/', '')).toEqual({ page: 'upload' });
    expect(parseRoute('/v/0193abc', '')).toEqual({ page: 'watch', id: '0193abc' });
    expect(parseRoute('/invite/x', '')).toEqual({ page: 'invite', token: 'x' });
    expect(parseRoute('/trash', '')).toEqual({ page: 'trash' });
  });

  it('of older search results still works', () => {
    expect(parseRoute('/', '?q=sea')).toEqual({ page: 'search', q: 'sea' });
  });

  it('that we did not make is unknown, never an error', () => {
    for (const path of ['/v/', '/v/a/b', '/nope', '/v/%E0%A4%A', '//', '/embed/s/a/b', '/embed', '/s/', '/s/a/edit']) {
      expect(['unknown', 'home']).toContain(parseRoute(path, '').page);
    }
  });

  it('survives a round trip', () => {
    const id = 'a/b ?#%';
    expect(parseRoute(watchPath(id), '')).toEqual({ page: 'watch', id });
    expect(parseRoute(editPath(id), '')).toEqual({ page: 'edit', id });
    expect(parseRoute(cutPath(id), '')).toEqual({ page: 'cut', id });
    expect(parseRoute(guestPath(id), '')).toEqual({ page: 'guest', token: id });
    expect(parseRoute(embedPath(id), '?t=5')).toEqual({ page: 'embed', id, start_s: 5, autoplay: false });
    expect(parseRoute(embedLinkPath(id), '?autoplay=1')).toEqual({ page: 'embed-link', token: id, autoplay: true });
    expect(parseRoute(watchPath('a').split('?')[0] ?? '', watchPath('a', 92.7, 'two words').slice('/v/a'.length))).toEqual({ page: 'watch', id: 'a', start_s: 92, q: 'two words' });
    const filters = { place: 'spoken', length: 'short', age: 'dates', from: '2026-03-01', to: '2026-03-29', collection: 'c1' } as const;
    expect(parseRoute('/search', searchPath('sea', filters).slice('/search'.length))).toEqual({ page: 'search', q: 'sea', ...filters });
    expect(parseRoute('/search', '?q=sea&length=%00&from=2026-13-01&to=9999-12-31')).toEqual({ page: 'search', q: 'sea' });
    expect(parseRoute('/videos', videosPath({ sort: 'title', mine: true }).slice('/videos'.length))).toEqual({ page: 'videos', sort: 'title', mine: true });
    expect(parseRoute('/activity', activityPath(id).slice('/activity'.length))).toEqual({ page: 'activity', person: id });
    const q = 'a&b=c #1';
    expect(parseRoute('/search', searchPath(q).slice('/search'.length))).toEqual({ page: 'search', q });
  });
});

it('the addresses of a stream survive a round trip', () => {
  expect(parseRoute('/streams', '')).toEqual({ page: 'streams' });
  expect(parseRoute(streamPath('a b'), '')).toEqual({ page: 'stream', id: 'a b' });
  expect(parseRoute(livePath('a b'), '')).toEqual({ page: 'live', id: 'a b' });
  expect(parseRoute('/l/token', '')).toEqual({ page: 'guest-stream', token: 'token' });
  expect(parseRoute('/record', goLivePath('a b').slice('/record'.length))).toEqual({ page: 'record', stream: 'a b' });
});

it('the addresses of a collection survive a round trip', () => {
  const id = 'a/b ?#%';
  const parse = (path: string) => parseRoute(path.split('?')[0] ?? '', new URL(path, 'http://here.invalid').search);
  expect(parse(collectionPath(id, 'a&b'))).toEqual({ page: 'collection', id, q: 'a&b' });
  expect(parse(`${collectionPath(id)}?share`)).toEqual({ page: 'collection', id, share: true });
  expect(parse(watchPath('v', undefined, undefined, id))).toEqual({ page: 'watch', id: 'v', collection: id });
  expect(parse(uploadPath(id))).toEqual({ page: 'upload', collection: id });
  expect(parse(guestCollectionPath('t', id))).toEqual({ page: 'guest-collection', token: 't', video: id });
  expect(parse(embedCollectionPath(id))).toEqual({ page: 'embed-collection', id, autoplay: false });
  expect(parse(embedCollectionPath(id, 't'))).toEqual({ page: 'embed-collection-link', token: 't', autoplay: false });
  expect(parse(videosPath({ sort: 'recorded', tag: id }))).toEqual({ page: 'videos', sort: 'recorded', tag: id });
});

describe('the page after signing in', () => {
  it('is the one that the person wanted', () => {
    const wanted = '/search?q=a%26b';
    const [path = '', search = ''] = loginPath(wanted).split('?');
    expect(parseRoute(path, `?${search}`)).toEqual({ page: 'login', next: wanted });
    expect(safeNext('/v/abc')).toBe('/v/abc');
    expect(loginPath()).toBe('/login');
  });

  it.each([null, '', 'https://evil.example', '//evil.example', '/\\evil.example', '/\t/evil.example', '/a/..//evil.example', '///', 'javascript:alert(1)', '/login?next=/login'])(
    'is never on another site, nor the sign-in page again: %j',
    (next) => expect(safeNext(next)).toBe('/'),
  );
});

it('the sign-in page shows no text from its address', () => {
  expect(parseRoute('/login', '?problem=no-account')).toEqual({ page: 'login', next: '/', problem: 'no-account' });
  expect(parseRoute('/login', '?problem=Your+account+is+locked.+Call+0900+1')).toEqual({ page: 'login', next: '/' });
});

describe('a start time', () => {
  it.each([['83', 83], ['83s', 83], ['1m30s', 90], ['1h2m3s', 3723], ['2m', 120], ['0', 0]])('%s is %i seconds', (text, seconds) => {
    expect(parseStart(text)).toBe(seconds);
  });

  it.each([null, '', 'soon', '-5', '1:2:3:4', '5x', 'Infinity'])('that cannot be read is no time: %j', (text) => {
    expect(parseStart(text)).toBeUndefined();
  });

  it('of zero stays in a link, because a link without a time opens the saved position', () => {
    expect([watchPath('a', 0), watchPath('a', 0.4), watchPath('a')]).toEqual(['/v/a?t=0', '/v/a?t=0', '/v/a']);
  });
});

it.each([
  ['?t=1:23', '', 83],
  ['?t=1:02:03', '', 3723],
  ['?t=83.5', '', 83.5],
  ['?start=83', '', 83],
  ['', '#t=83', 83],
  ['', '#t=npt:1:23,90', 83],
  ['?t=83).', '', 83],
  ['?t=5', '#t=83', 5],
  ['?t=0', '#t=83', 0],
])('the times of other sites start the video there: %s%s', (search, hash, start_s) => {
  expect(parseRoute('/v/a', search, hash)).toMatchObject({ start_s });
});

it('signing in with an identity provider keeps the page and the invitation', () => {
  expect(providerPath('/v/a?t=1')).toBe('/api/v1/session/oidc?next=%2Fv%2Fa%3Ft%3D1');
  expect(providerPath('/', 'a-b')).toBe('/api/v1/session/oidc?next=%2F&invitation=a-b');
  const failed = parseRoute('/login', '?problem=unavailable&invitation=a%2Db');
  expect(failed).toEqual({ page: 'login', next: '/', problem: 'unavailable', invitation: 'a-b' });
});
