/** A draft that the browser has kept, and the server's changes meanwhile. */

import { beforeEach, expect, it, vi } from 'vitest';
import { TextEditing } from '../../../src/library/captions/editor/model/text-editing.svelte';

const { stored } = vi.hoisted(() => ({ stored: new Map<string, string>() }));
vi.mock('../../../src/api/offline/kept-work', () => ({
  keep: (key: string, value: unknown) => Boolean(stored.set(key, JSON.stringify(value))),
  readKept: (key: string) => JSON.parse(stored.get(key) ?? 'null'),
}));

const TRACK = { id: 'a', of: 'captions', language: 'en' } as const;
const FILE = 'WEBVTT\n\n00:05.000 --> 00:06.000\nfirst\n\n00:07.000 --> 00:08.000\nsecond\n';

let server: { file: string; generation: number; uncut?: string };
let sent: string[];

function answer(url: string, { method }: RequestInit): Response {
  if (method) sent.push(`${method} ${url}`);
  if (url.includes('/uncut/')) return new Response(server.uncut, { status: server.uncut ? 200 : 409 });
  if (url === '/en.vtt') return new Response(server.file);
  const captions = [{ language: 'en', url: '/en.vtt', etag: server.file }];
  return Response.json({ id: 'a', description: '', chapters: [], captions, playback: { generation: server.generation } });
}

beforeEach(async () => {
  server = { file: FILE, generation: 1 };
  sent = [];
  stored.clear();
  vi.stubGlobal('fetch', answer);
  const editing = await TextEditing.open(TRACK);
  editing.change('5000 1', { text: 'mine' });
  editing.flush();
});

it('the draft holds only the changed lines, and comes back', async () => {
  expect(JSON.parse([...stored.values()][0]).edits).toHaveLength(1);
  expect(await TextEditing.open(TRACK)).toMatchObject({ isRestored: true, news: null, lines: [{ text: 'mine' }, { text: 'second' }] });
});

it('every visit warns if another line has changed since', async () => {
  server.file = FILE.replace('second', 'theirs');
  (await TextEditing.open(TRACK)).flush();
  expect((await TextEditing.open(TRACK)).news).toContain('has changed since');
});

it('the editor warns if the video has another file', async () => {
  server.generation = 2;
  expect((await TextEditing.open(TRACK)).news).toContain('has been replaced');
});

it('after a cut, the draft is saved with the times that it has', async () => {
  server = { file: FILE.replace('00:05', '00:01'), generation: 2, uncut: FILE };
  const editing = await TextEditing.open(TRACK);
  expect(editing.lines).toHaveLength(2);
  await editing.save();
  expect(sent).toEqual([expect.stringMatching(/^PUT .*generation=1$/)]);
});

it('a draft that the server has already is forgotten', async () => {
  server.file = FILE.replace('first', 'mine');
  expect(await TextEditing.open(TRACK)).toMatchObject({ isRestored: false, news: null });
  expect([...stored.values()]).toEqual(['null']);
});

it('chapters alone leave the captions as they are', async () => {
  stored.clear();
  const editing = await TextEditing.open(TRACK);
  editing.draft = { ...editing.draft, chapters: '0:00 A\n0:05 B' };
  await editing.save();
  expect(sent).toEqual(['PATCH /api/v1/videos/a?generation=1']);
});
