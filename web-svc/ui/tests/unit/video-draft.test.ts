import { afterEach, expect, it, vi } from 'vitest';
import { session } from '../../src/api/session.svelte';
import { VideoDraft } from '../../src/app/upload-page/video-draft.svelte';

afterEach(() => vi.unstubAllGlobals());

async function signIn(id: string): Promise<void> {
  vi.stubGlobal('fetch', () => Response.json({ user: { id }, open: false, needs_setup: false, provider: null }));
  await session.load();
}

it('a new video gets the audience that the same person chose last, also if others use this browser', async () => {
  const saved = new Map<string, string>();
  vi.stubGlobal('localStorage', { getItem: (key: string) => saved.get(key) ?? null, setItem: (key: string, value: string) => saved.set(key, value) });
  await signIn('teacher');
  new VideoDraft('Lesson 1').change({ visibility: 'public' });
  await signIn('pupil');
  expect(new VideoDraft('Homework').details.visibility).toBe('internal');
  await signIn('teacher');
  expect(new VideoDraft('Lesson 2').details.visibility).toBe('public');
});
