import { blake3 } from '@noble/hashes/blake3.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import { beforeEach, expect, it, vi } from 'vitest';
import { sortIn } from '../../src/app/upload-page/queue/intake';
import { UploadItem } from '../../src/app/upload-page/upload-item.svelte';
import { ITEMS_MAX, UploadQueue } from '../../src/app/upload-page/upload-queue.svelte';
import { createUpload } from '../../src/video/file-sender/upload-request';
import { saveList, takeEarlierItems } from '../../src/app/upload-page/queue/saved-list';

vi.hoisted(() => vi.stubGlobal('addEventListener', () => undefined));
vi.mock('../../src/video/file-sender/upload-request', async (original) => ({ ...(await original<object>()), createUpload: vi.fn() }));

const PART_BYTES = 8 * 1024 * 1024;
const OWN = { id: 'old', title: 'Old', description: '', state: 'ready', visibility: 'private', can_manage: true, can_own: true };

let changes;

beforeEach(() => {
  changes = [];
  vi.stubGlobal('document', { hidden: true });
  vi.mocked(createUpload).mockResolvedValue({ id: 'new', unused_max_ms: 1000 });
});

/** The server has one video, whose file has these parts. */
function serve(video, ...parts) {
  const hashes = parts.map((part) => bytesToHex(blake3(Buffer.from(part))));
  vi.stubGlobal('fetch', async (request, { method }) => {
    if (typeof request === 'string') return Response.json(changes.push(method));
    const { part_hashes } = await request.json();
    return Response.json({ items: part_hashes.every((hash, index) => hash === hashes[index]) ? [video] : [] });
  });
}

const itemOf = (parts, collection = null) => UploadItem.of({ file: new File(parts, 'a.mp4'), captions: [], collection, folder: null });

it.each([
  ['an own video', {}, null, 'old'],
  ['a video in the chosen collection', { collection: 'trip' }, 'trip', 'old'],
  ['a video in another collection', { collection: 'party' }, 'trip', 'new'],
  ['the video of somebody else', { owner: 'Ben' }, null, 'new'],
  ['a hand-in', { hand_in: {} }, null, 'new'],
])('a file that is in %s', async (_, video, collection, id) => {
  serve({ ...OWN, ...video }, 'film');
  const item = itemOf(['film'], collection);
  await item.create();
  expect(item.id).toBe(id);
});

it('a file that differs only after its first part is uploaded', async () => {
  const start = new Uint8Array(PART_BYTES);
  serve(OWN, start, 'a');
  const item = itemOf([start, 'b']);
  await item.create();
  expect(item.id).toBe('new');
});

it('neither an early choice nor a cancellation changes the video that was there', async () => {
  serve(OWN, 'film');
  const item = itemOf(['film']);
  item.draft.change({ visibility: 'public' });
  await item.create();
  await item.draft.save();
  await item.discard();
  expect([item.wasThere, changes]).toEqual([true, []]);
});

it('a row takes only one of two files with its name and size', async () => {
  const videos = ['one', 'two'].map((content) => ({ file: new File([content], 'a.mp4'), captions: [] }));
  const { added, continued } = await sortIn([{ folder: null, videos }], [UploadItem.remembered('a.mp4', 3, null)], null);
  expect([added.length, continued.length]).toEqual([1, 1]);
});

it('unreadable files, and a choice that does not fit, stay in the list as failures', async () => {
  const queue = new UploadQueue();
  await queue.restore();
  queue.items = Array.from({ length: ITEMS_MAX }, (_, index) => UploadItem.remembered('old.mp4', index, 'id'));
  await queue.add({ files: [new File(['a'], 'a.mp4')], unreadable: ['Trip/locked.mp4'] });
  expect(queue.items.filter((item) => item.isRefused).map(({ name }) => name)).toEqual(['Trip/locked.mp4', 'A choice of 1 file']);
});

it('removing a row of another tab spares the video that has arrived since', async () => {
  const item = UploadItem.interrupted({ id: 'old', name: 'a.mp4', size_bytes: 3, person: null }, 0, { ...OWN, state: 'uploading' });
  vi.stubGlobal('fetch', async (_, { method = 'GET' }) => changes.push(method) && Response.json(OWN));
  await item.discard();
  expect(changes).toEqual(['GET']);
});

it('a clip from another day does not settle a missing row of its name and size', async () => {
  const row = Object.assign(UploadItem.remembered('a.mp4', 3, null), { modified_ms: 1000 });
  const fits = (lastModified) => row.canContinueWith(new File(['abc'], 'a.mp4', { lastModified }));
  expect([await fits(1000), await fits(2000), await fits(Date.now())]).toEqual([true, false, true]);
});

it('a video that failed is still a failure in the next visit', async () => {
  const failed = { ...OWN, state: 'failed' };
  vi.stubGlobal('fetch', async () => Response.json(failed));
  saveList([UploadItem.interrupted({ id: 'old', name: 'a.mp4', size_bytes: 3, person: null }, 3, failed)]);
  expect((await takeEarlierItems()).map(({ outcome }) => outcome)).toEqual(['failed']);
});
