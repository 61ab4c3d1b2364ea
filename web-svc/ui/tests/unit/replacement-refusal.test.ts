import { expect, it } from 'vitest';
import type { Video } from '../../src/api/video';
import { replacementRefusal } from '../../src/library/replace/refusal';

const refusalOf = (fields: object) => replacementRefusal({ state: 'ready', files: { replacement: null, former: [] }, ...fields } as Video);

it.each(['uploading', 'queued', 'processing'])('a video that is %s gets no other file', (state) => {
  expect(refusalOf({ state })).toMatch(/when the video has been processed/);
});

it.each(['ready', 'failed'])('a video that is %s can get another file', (state) => {
  expect(refusalOf({ state })).toBeNull();
});

it('ten former files are the limit', () => {
  const withFormer = (length: number) => refusalOf({ files: { replacement: null, former: Array.from({ length }) } });
  expect(withFormer(9)).toBeNull();
  expect(withFormer(10)).toMatch(/10 former files/);
});
