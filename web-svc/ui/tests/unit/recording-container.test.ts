import { afterEach, expect, it, vi } from 'vitest';
import { chooseType } from '../../src/app/record/container';

afterEach(() => vi.unstubAllGlobals());

it.each([
  ['Apple Computer, Inc.', /mp4|webm/, 'video/mp4'],
  ['Apple Computer, Inc.', /webm/, 'video/webm;codecs=vp8'],
  ['Google Inc.', /mp4|webm/, 'video/webm;codecs=vp8'],
])('a browser of %s that offers %s records %s', (vendor, offered, expected) => {
  vi.stubGlobal('navigator', { vendor });
  vi.stubGlobal('MediaRecorder', { isTypeSupported: (type: string) => offered.test(type) });
  expect(chooseType({ getAudioTracks: () => [] } as unknown as MediaStream)).toBe(expected);
});
