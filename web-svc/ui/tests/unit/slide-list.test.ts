import { expect, it } from 'vitest';
import { slideAt, slidesUrl } from '../../src/video/slides/slide-list';

it('a slide is current only while the video shows it', () => {
  const slides = [2000, 6000, 20_000].map((start_ms) => ({ start_ms, end_ms: start_ms + 4000 }));
  expect([0, 2, 5.9, 5.99, 15, 24].map((time_s) => slideAt(slides, time_s))).toEqual([-1, 0, 0, 1, -1, 2]);
});

it.each(['', '/g/abc'])('the slides have the grant %j of the media', (grant) => {
  expect(slidesUrl({ id: 'a', playback: { hls: `${grant}/media/a/master.m3u8` } })).toBe(`${grant}/api/v1/videos/a/slides`);
});
