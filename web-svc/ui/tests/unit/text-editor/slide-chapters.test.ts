import { expect, it } from 'vitest';
import { isChapterList, proposeChapters, withChapters } from '../../../src/library/captions/editor/model/slide-chapters';

/** Each slide is its text and its seconds. The first one appears a little late. */
function slides(...shown: [string, number][]) {
  let end_ms = 1_600;
  return shown.map(([text, seconds]) => ({ text, start_ms: end_ms, end_ms: (end_ms += seconds * 1000) }));
}

it('slides that build up, go on or only pass begin no chapter', () => {
  const shown = slides(['Rain\nOne', 10], ['RAIN\nOne\nTwo', 10], ['Seas', 1], ['Rain (2/2)', 9], ['| =', 10], ['3\nSnow', 10]);
  expect(proposeChapters(shown, 10_000)).toEqual({ list: '0:00 Rain\n0:41 Snow', leftOut: 0 });
});

it('a line above every slide is no title', () => {
  const shown = slides(...['Rain', 'Rain', 'Snow', 'Ice'].map((title) => [`Biology 7a\n${title}`, 10]));
  expect(proposeChapters(shown, 10_000).list).toBe('0:00 Rain\n0:21 Snow\n0:31 Ice');
});

it('one title makes no chapters', () => {
  expect(proposeChapters(slides(['Rain', 10], ['Rain', 10]), 10_000).list).toBeNull();
});

it('the shortest chapters are left out and counted if not all fit', () => {
  expect(proposeChapters(slides(['Rain', 10], ['Ice', 5], ['Snow', 10]), 20)).toEqual({ list: '0:00 Rain\n0:16 Snow', leftOut: 1 });
  const { list, leftOut } = proposeChapters(slides(...Array.from({ length: 230 }, (_, i) => [`Step ${i}`, 30])), 10_000);
  expect(leftOut).toBe(30);
  expect(isChapterList(list, Infinity)).toBe(true);
});

it.each(['0:00 A', '0:01 A\n0:05 B', '0:00 A\n0:09 B\n0:05 C', '0:00 A\nB', '0:00 A\n0:05', '0:00 A\n1:00 B'])(
  '%j is no list for a minute',
  (list) => {
    expect(isChapterList(list, 60_000)).toBe(false);
  },
);

it('the list replaces only the chapters of a description', () => {
  const chapters = [
    { start_ms: 0, title: 'Part 1 – Sea' },
    { start_ms: 64_500, title: 'Rain' },
  ];
  const description = 'Rain and more.\n00:00 Part 1\n- 0:00 Sea\n1:04.5 **Rain**\n\nThe quiz is at 1:04.';
  expect(withChapters({ description, chapters }, 'LIST')).toBe('Rain and more.\nLIST\n\nThe quiz is at 1:04.');
  expect(withChapters({ description: 'Hello', chapters: [] }, 'LIST')).toBe('Hello\n\nLIST');
});
