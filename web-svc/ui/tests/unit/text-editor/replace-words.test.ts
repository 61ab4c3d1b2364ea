import { expect, it } from 'vitest';
import { findWords, replaceWords, type Search } from '../../../src/library/captions/editor/model/replace-words';

const search = (words: string, options: Partial<Search> = {}): Search => ({ words, matchesCase: false, wholeWords: true, ...options });

it.each([
  ['only whole words', 'Ann cannot|Anné, ann’s', search('Ann'), 'Jo', 'Jo cannot|Anné, Jo’s'],
  ['parts of words on request', 'Zelkern', search('Zel', { wholeWords: false }), 'Zell', 'Zellkern'],
  ['one case on request', 'Bill pays the bill', search('Bill', { matchesCase: true }), 'Phil', 'Phil pays the bill'],
  ['the first word of a sentence with a capital', 'Sell, a sell', search('sell'), 'cell', 'Cell, a cell'],
  ['signs as they are typed', 'C++ or CCC (a.b)', search('C++'), '$& $1', '$& $1 or CCC (a.b)'],
  ['both kinds of apostrophes', "O'Neil", search('O’Neil'), 'Neal', 'Neal'],
  ['in scripts without spaces', '我是王名老师', search('王名'), '王明', '我是王明老师'],
  ['a name in two lines', 'by Mary|Curry, Mary\nCurry', search('Mary Curry'), 'Marie Curie', 'by Marie|Curie, Marie\nCurie'],
  ['two words in two lines by one', 'the my|toe sis begins|now', search('my toe sis'), 'mitosis', 'the mitosis|begins|now'],
  ['a word by nothing', 'so um yes|um', search('um'), '', 'so yes|'],
  ['nothing without a search', 'a b', search(' '), 'x', 'a b'],
])('replaces %s', (_, texts, wanted, replacement, expected) => {
  expect(replaceWords(texts.split('|'), wanted, replacement).texts).toEqual(expected.split('|'));
});

it('finds the lines that a replacement changes', () => {
  const texts = ['no', 'by Mary', 'Curry', 'Mary', 'Mary Curry'];
  expect(findWords(texts, search('mary curry'))).toEqual({ count: 2, indexes: new Set([1, 2, 4]) });
});

it('finds similar lines for half of a word without its accent', () => {
  expect(findWords(['no', 'Schrödinger'], search('schrod'))).toEqual({ count: 0, indexes: new Set([1]) });
});
