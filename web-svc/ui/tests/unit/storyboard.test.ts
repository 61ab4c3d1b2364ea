import { expect, it } from 'vitest';
import { readFrames, spreadFrames } from '../../src/video/cards/storyboard';

const clock = (s: number): string => `01:00:${String(s).padStart(2, '0')}.500`;
const cues = Array.from({ length: 20 }, (_, i) => `\n${clock(i)} --> ${clock(i + 1)}\n1/storyboard.jpg#xywh=${i * 160},0,160,90\n`);
const base = new URL('http://host.test/media/a/storyboard.vtt');
const frames = readFrames(`WEBVTT\n${cues.join('')}`, base);

it('a storyboard names the time, the image and the place of each frame', () => {
  expect(frames).toHaveLength(20);
  expect(frames[2]).toEqual({ start_s: 3602.5, image: 'http://host.test/media/a/1/storyboard.jpg', x: 320, y: 0, width: 160, height: 90 });
});

it('a preview shows frames from the whole video', () => {
  expect(spreadFrames(frames, 4).map(({ x }) => x / 160)).toEqual([0, 5, 10, 15]);
});

it('a preview of a short video shows each frame once, and none without frames', () => {
  expect(spreadFrames(frames.slice(0, 2), 4)).toHaveLength(2);
  expect(spreadFrames(readFrames('WEBVTT\n', base), 4)).toEqual([]);
});
