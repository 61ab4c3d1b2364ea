import { afterEach, expect, it, vi } from 'vitest';
import { LiveUpload } from '../../src/app/record/live-upload.svelte';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

it('each piece is sent before any time passes, so that a crash loses at most one', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  const sent = [];
  vi.stubGlobal('fetch', async (_url, { method, body }) => {
    if (method === 'POST') return new Response(null, { status: 201, headers: { location: '/api/v1/uploads/0' } });
    sent.push(new TextDecoder().decode(body));
    return new Response(null, { status: 204 });
  });
  const upload = new LiveUpload({ metadata: () => ({ title: 'a' }), check: vi.fn(), onCreated: vi.fn() });
  await upload.create();

  for (const piece of ['one', 'two']) {
    upload.add(new Blob([piece]));
    await expect.poll(() => sent.at(-1)).toBe(piece);
  }
});
