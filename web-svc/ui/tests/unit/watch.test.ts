import { afterEach, describe, expect, it, vi } from 'vitest';
import { saveLocalPosition } from '../../src/api/library/local-positions';
import type { Video } from '../../src/api/video';
import { splitDescription } from '../../src/video/details/description-parts';
import { joinCues, lineEnd_s, type CueText } from '../../src/library/captions/transcript-lines';
import { isBegun, resumeAt_s } from '../../src/video/details/resume-point';

describe('a description', () => {
  const parts = (text: string, duration_ms: number | null = 600_000): string =>
    splitDescription(text, duration_ms)
      .map((part) => (part.url ? `[${part.url}]` : part.time_s !== undefined ? `<${part.time_s}>` : part.text))
      .join('');

  it.each([
    ['0:00 Intro\n1:24 The sea\n(02:05) End', '<0> Intro\n<84> The sea\n(<125>) End'],
    ['Beyond the end: 10:00, 1:00:00', 'Beyond the end: 10:00, 1:00:00'],
    ['Not times: 1:2, 4:60, 12:30:45:10, 2.10:30, 16:9', 'Not times: 1:2, 4:60, 12:30:45:10, 2.10:30, 16:9'],
    ['See https://example.org/a?t=1:20, or (http://example.org/b).', 'See [https://example.org/a?t=1:20], or ([http://example.org/b]).'],
    ['https://en.wikipedia.org/wiki/Sea_(water)', '[https://en.wikipedia.org/wiki/Sea_(water)]'],
    ['javascript:alert(1) <img src=x> data:text/html,1', 'javascript:alert(1) <img src=x> data:text/html,1'],
  ])('%j', (text, expected) => {
    expect(parts(text)).toBe(expected);
  });

  it('has no times to jump to before the length is known', () => {
    expect(parts('1:24 The sea', null)).toBe('1:24 The sea');
  });
});

describe('a transcript', () => {
  const lines = (...cues: [number, number, string][]): string[] =>
    joinCues(cues.map(([start_s, end_s, text]) => ({ start_s, end_s, text }))).map((line) => `${line.start_s} ${line.text}`);

  it('joins the parts of short sentences', () => {
    expect(lines([0, 2, 'The sun\nwarms'], [2, 4, 'the sea.'], [4, 6, 'Then it rains.'])).toEqual(['0 The sun warms the sea.', '4 Then it rains.']);
  });

  it('never joins over a pause, for long, or other speakers', () => {
    expect(lines([0, 2, 'One'], [4, 6, 'two'])).toHaveLength(2);
    expect(lines([0, 5, 'One'], [5, 10, 'two'])).toHaveLength(2);
    expect(lines([0, 2, '- Who is it?\n- Me'], [2, 4, 'and you'])).toEqual(['0 - Who is it?\n- Me', '2 and you']);
  });

  it('marks a line until the next one, or until people have read it', () => {
    const spoken = joinCues([[0, 4, 'One.'], [5, 7, 'Two.'], [30, 31, 'Three.']].map(([start_s, end_s, text]) => ({ start_s, end_s, text }) as CueText));
    expect(spoken.map((_, i) => lineEnd_s(spoken, i))).toEqual([5, 10, 34]);
  });

  it('drops empty and repeated cues', () => {
    expect(lines([0, 2, 'Hello'], [2, 3, ' '], [2, 4, 'Hello'])).toEqual(['0 Hello']);
  });
});

describe('a video continues', () => {
  const minutes = (count: number): number => count * 60_000;

  afterEach(() => vi.unstubAllGlobals());

  it('between its beginning and its end, as the server counts them', () => {
    expect([1_000, 3_000, 57_000, 58_000].map((position_ms) => isBegun(position_ms, minutes(1)))).toEqual([false, true, true, false]);
    expect(isBegun(minutes(1), minutes(120)), 'a minute of a film').toBe(true);
  });

  it('where the same person stopped, also if others use this browser', () => {
    const saved = new Map<string, string>();
    vi.stubGlobal('localStorage', { getItem: (key: string) => saved.get(key) ?? null, setItem: (key: string, value: string) => saved.set(key, value) });
    saveLocalPosition('a', minutes(5), minutes(10));
    const video = { id: 'a', duration_ms: minutes(10), position_ms: null } as Video;
    expect(resumeAt_s(video, true)).toBe(300);
    expect(resumeAt_s(video, false)).toBe(0);
    expect(resumeAt_s({ ...video, position_ms: minutes(2) }, false)).toBe(120);
  });
});
