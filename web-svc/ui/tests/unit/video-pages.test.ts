import { describe, expect, it, vi } from 'vitest';
import { listVideos } from '../../src/api/client';
import type { Video, VideoState } from '../../src/api/video';
import { appendPage, refreshShown } from '../../src/video/lists/video-pages';

function video(id: string, state: VideoState = 'ready'): Video {
  return {
    id, state, title: id, description: '', playable: state === 'ready', progress: 0, renditions: [], captions: [],
    visibility: 'public', can_manage: true, owner: null, shared_with: null, download: null, deleted_at: null, chapters: [], position_ms: null, created_at: '2026-11-23T12:00:00Z', original_bytes: 1,
  };
}
const ids = (items: Video[]): string => items.map((item) => item.id).join('');
const list = (names: string): Video[] => [...names].map((name) => video(name));

it('the next page follows the ones shown, without repeating a video that moved', () => {
  expect(ids(appendPage(list('abc'), { items: list('cde'), next_cursor: null }, ({ id }) => id))).toBe('abcde');
});

it('a server that refuses to list all videos still lists the public ones', async () => {
  const page = { items: list('a'), next_cursor: null };
  const answer = (url: string): Response => (url.includes('all=true') ? new Response(null, { status: 401 }) : new Response(JSON.stringify(page)));
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(answer(url)));
  expect(await listVideos({ all: true, limit: 24 })).toEqual(page);
  vi.unstubAllGlobals();
});

describe('a refresh', () => {
  it('changes videos in their place, removes deleted ones, and keeps what was loaded beyond', () => {
    const shown = [video('b', 'processing'), ...list('cdefg')];
    const refreshed = refreshShown(shown, { items: list('bd'), next_cursor: 'after-d' });
    expect(ids(refreshed)).toBe('bdefg');
    expect(refreshed[0]?.state).toBe('ready');
  });

  it('does not move what somebody reads when there are new videos', () => {
    expect(ids(refreshShown(list('bcd'), { items: list('abc'), next_cursor: 'after-c' }))).toBe('bcd');
    expect(ids(refreshShown(list('xyz'), { items: list('abc'), next_cursor: 'after-c' }))).toBe('xyz');
  });

  it('that is the whole list removes everything that is gone', () => {
    expect(ids(refreshShown(list('abc'), { items: list('b'), next_cursor: null }))).toBe('b');
  });
});
