import { afterEach, expect, it, vi } from 'vitest';
import { RequestFailed } from '../../src/api/problem';
import type { Video } from '../../src/api/video';
import { UploadItem } from '../../src/app/upload-page/upload-item.svelte';
import { createUpload, sendFile } from '../../src/video/file-sender/upload-request';

vi.mock('../../src/video/file-sender/upload-request', async (original) => ({ ...(await original<object>()), createUpload: vi.fn(), sendFile: vi.fn() }));
vi.mock('../../src/app/upload-page/queue/copies', () => ({ findCopies: async () => [] }));

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

it('an upload of an earlier visit asks for its file if somebody deletes its video', async () => {
  const events = Object.assign(new EventTarget(), { close: () => undefined });
  vi.stubGlobal('document', new EventTarget());
  vi.stubGlobal('EventSource', function () {
    return events;
  });
  const upload = { id: 'a', name: 'a.mp4', size_bytes: 3, person: null };
  const item = UploadItem.interrupted(upload, 3, { id: 'a', title: 'A', description: '', state: 'processing', progress: 0 } as Video);
  expect(item.stage).toBe('received');
  events.dispatchEvent(new Event('deleted'));
  expect(item.stage).toBe('interrupted');
  expect(item.error?.what).toBe('The upload has expired, or somebody deleted it');

  // The queue sends waiting items until none is left.
  item.stage = 'waiting';
  await item.send();
  expect(item.stage).toBe('interrupted');
});

it('an upload starts again if it expired in the queue, but not if somebody deleted it', async () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  vi.mocked(createUpload).mockResolvedValue({ id: 'a', unused_max_ms: 24 * 3_600_000 });
  vi.mocked(sendFile).mockImplementation((_id, _file, events) => {
    events.onError(new RequestFailed({ type: 'about:blank', title: '', status: 404 }));
    return { pause: () => undefined, retryNow: () => undefined };
  });
  const item = UploadItem.of({ file: new File(['film'], 'a.mp4'), captions: [], collection: null, folder: null });
  await item.create();
  vi.setSystemTime(Date.now() + 25 * 3_600_000);
  await item.send();
  expect([item.stage, item.id, item.error]).toEqual(['waiting', null, null]);

  await item.send();
  expect(createUpload).toHaveBeenCalledTimes(2);
  expect(item.stage).toBe('stopped');
});
