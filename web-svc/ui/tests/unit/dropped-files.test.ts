import { describe, expect, it } from 'vitest';
import { mayBeVideo, takeDropped } from '../../src/video/file-sender/dropped-files';
import { hashStart, isSameFile } from '../../src/video/file-sender/unfinished-uploads';

describe('files of a dropped folder', () => {
  it('are uploaded if they may be videos', () => {
    for (const name of ['00012.MTS', 'a.mkv', 'b.mpeg', 'voice.m4a', '🎬.mp4']) expect(mayBeVideo(name), name).toBe(true);
  });

  it('are left out if they are documents or notes of the system', () => {
    for (const name of ['Thumbs.db', 'notes.txt', 'photo.jpg', '._clip.mkv']) expect(mayBeVideo(name), name).toBe(false);
  });

  it('are uploaded even if others cannot be read, which are named', async () => {
    const fail = (_: unknown, reject: (error: Error) => void): void => reject(new Error('no permission'));
    const file = (name: string) => ({ isFile: true, name, file: (resolve: (file: File) => void) => resolve(new File([], name)) });
    const folder = (...batches: object[][]) => ({
      name: 'Trip',
      createReader: () => ({ readEntries: (resolve: (entries: object[]) => void) => resolve(batches.shift() ?? []) }),
    });
    const locked = { isFile: true, name: 'locked.mp4', file: fail };
    const lockedFolder = { name: 'Locked', createReader: () => ({ readEntries: fail }) };
    const dropped = folder([file('a.mp4'), locked, { ...locked, name: '.locked' }], [lockedFolder, folder([file('b.mp4')])]);
    const items = [{ kind: 'file', webkitGetAsEntry: () => dropped }];
    const { files, unreadable } = await takeDropped({ items } as unknown as DataTransfer)();
    expect(files.map(({ name }) => name)).toEqual(['a.mp4', 'b.mp4']);
    expect(unreadable).toEqual(['Trip/locked.mp4', 'Trip/Locked']);
  });
});

it('a file is recognised by its content, whatever its name and date', async () => {
  const upload = { name: 'IMG_1.mov', size_bytes: 3, start_hash: await hashStart(new File(['abc'], 'IMG_1.mov', { lastModified: 7 })) };
  expect(await isSameFile(new File(['abc'], 'film.mov', { lastModified: 8 }), upload)).toBe(true);
  expect(await isSameFile(new File(['abd'], 'IMG_1.mov', { lastModified: 7 }), upload)).toBe(false);
  const earlier = { name: 'IMG_1.mov', size_bytes: 3 };
  expect(await isSameFile(new File(['abd'], 'IMG_1.mov'), earlier), 'earlier versions kept no hash').toBe(true);
  expect(await isSameFile(new File(['abd'], 'IMG_2.mov'), earlier)).toBe(false);
});
