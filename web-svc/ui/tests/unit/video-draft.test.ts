import { afterEach, expect, it, vi } from 'vitest';
import { session } from '../../src/api/session.svelte';
import { VideoDraft } from '../../src/app/upload-page/video-draft.svelte';

afterEach(() => vi.unstubAllGlobals());

async function signIn(id: string): Promise<void> {
  vi.stubGlobal('fetch', () => Response.json({ user: { id }, open: false, needs_setup: false, provider: null }));
  await session.load();
}

it('a new video is private, whatever the person chose for the last one', async () => {
  const saved = new Map<string, string>();
  vi.stubGlobal('localStorage', { getItem: (key: string) => saved.get(key) ?? null, setItem: (key: string, value: string) => saved.set(key, value) });
  await signIn('teacher');
  new VideoDraft('Lesson 1').change({ visibility: 'public' });
  expect(new VideoDraft('Lesson 2').details.visibility).toBe('private');
});
