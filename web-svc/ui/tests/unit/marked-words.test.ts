import { expect, it } from 'vitest';
import serverLetters from '../../../../crates/metadata/src/store/typed_letters.rs?raw';
import serverRules from '../../../../crates/metadata/src/store/word_forms.rs?raw';
import { markWords, textFilter } from '../../src/library/search/marked-words';
import pageLetters from '../../src/library/search/typed-letters.ts?raw';
import { wordForms } from '../../src/library/search/word-forms';
import pageRules from '../../src/library/search/word-forms.ts?raw';

const marked = (text: string, q: string): string => markWords(text, q).map((part) => (part.isMatch ? `[${part.text}]` : part.text)).join('');

it.each([
  ['The sun warms the sea, and evaporation begins.', 'sea evapo', 'The sun warms the [sea], and [evaporation] begins.'],
  ['Searching the sea', 'sea', '[Searching] the [sea]'],
  ['Searching the sea', 'sea the', 'Searching [the] [sea]'],
  ['A CAFÉ and a café', 'cafe', 'A [CAFÉ] and a [café]'],
  ['Das Café in Ångström', 'angstrom', 'Das Café in [Ångström]'],
  ['Die Straße nach Łódź', 'strasse lodz', 'Die [Straße] nach [Łódź]'],
  ['ΤΑΞΙΔΙ στην Ελλάδα', 'ταξίδι ελλαδα', '[ΤΑΞΙΔΙ] στην [Ελλάδα]'],
  ['Моя ёлка и мой чай', 'елка мой', 'Моя [ёлка] и [мой] чай'],
  ['東京タワーの夜景', 'タワー', '東京[タワー]の夜景'],
  ['iPhone撮影2024年', 'iphone 2024', '[iPhone]撮影[2024]年'],
  ['A replica explains it', 'explained replicas', 'A [replica] [explains] it'],
  ['Das Haus neben den Häusern und Hausaufgaben', 'häuser', 'Das [Haus] neben den [Häusern] und Hausaufgaben'],
  ['Das Wi-Fi geht’s per Email', 'wifi gehts e-mail', 'Das [Wi-Fi] [geht’s] per [Email]'],
  ['Köln, Koeln und Ko\u0308ln', 'koeln', '[Köln], [Koeln] und [Ko\u0308ln]'],
  ['Köln, Koeln und Koln', 'köln', '[Köln], [Koeln] und [Koln]'],
  ['Ein Pot für 3.5', 'poet 35', 'Ein Pot für 3.5'],
  ['ﬁnal relay', 'final', '[ﬁnal] relay'],
  ['C++ (really?)', 'c++ .*', '[C]++ (really?)'],
  ['Why H₂O is bent', 'h2o', 'Why [H₂O] is bent'],
  ['المتحف والمدرسة', 'مدرسة', 'المتحف [والمدرسة]'],
  ['nothing here', '', 'nothing here'],
])('%j with the search %j', (text, q, expected) => {
  expect(marked(text, q)).toBe(expected);
});

it('no text is lost', () => {
  const text = '😀 Straße, İstanbul & e\u0301te\u0301 😀';
  for (const q of ['strasse', 'i', 'ete', '😀', 's i']) expect(markWords(text, q).map((part) => part.text).join('')).toBe(text);
});

it.each([
  ['The sea, and a replica', 'replicas sea', true],
  ['Search for a replica', 'sea replica', false],
  ['Search for a replica', 'replica sea', true],
  ['iPhone撮影', 'iphone 撮影', true],
  ['The sea', ' ', false],
])('%j is found with the search %j: %j', (text, q, expected) => {
  expect(textFilter(q)(text)).toBe(expected);
});

it('words that run on into the next line are found once', () => {
  const isMatch = textFilter('schwarze Meer');
  expect(isMatch('es geht um das schwarze', 'Meer und Flüsse')).toBe(true);
  expect(isMatch('schwarze Zahlen', 'Meer und Flüsse')).toBe(false);
  expect(isMatch('das schwarze', 'Meer, das schwarze Meer')).toBe(false);
});

// The server's test of `word_forms.rs` has the same words.
it.each([
  'replica replicas',
  'explain explains explained explaining',
  'make makes making',
  'use used using',
  'study studies studied studying',
  'plan plans planned planning',
  'video videos',
  'zelle zellen',
  'haus hauser hausern',
  'regel regeln',
  'schulerin schulerinnen',
  'thema themen',
  'مدرسه المدرسه والمدرسه بالمدرسه للمدرسه ومدرسه',
  'ספר הספר והספר וספר',
])('the forms %s find each other', (forms) => {
  for (const word of forms.split(' ')) expect(wordForms(word)).toEqual(expect.arrayContaining(forms.split(' ')));
});

it.each(['notes not', 'thing the', 'under und', 'king ke', 'haus hausarbeit', 'حر بحر'])('%s are different words', (words) => {
  const [word = '', other = ''] = words.split(' ');
  expect(wordForms(word)).not.toContain(other);
  expect(wordForms(other)).not.toContain(word);
});

it('replaces the same letters as the server', () => {
  const lettersOf = (code: string): string[][] => [...code.matchAll(/'([^']+)', ['"]([^'"]*)['"][\])]/g)].map((found) => found.slice(1));
  expect(lettersOf(pageLetters).length).toBeGreaterThan(15);
  expect(lettersOf(pageLetters)).toEqual(lettersOf(serverLetters));
});

it('has the same rules as the server', () => {
  const rulesOf = (code: string, text: RegExp): (string | undefined)[] => {
    const rules = code.slice(code.indexOf('const ENDINGS'), code.indexOf(' The possible'));
    return [...rules.matchAll(text)].map((found) => found[1]);
  };
  const ours = rulesOf(pageRules, /'([^']*)'/g);
  expect(ours.length).toBeGreaterThan(50);
  expect(ours).toEqual(rulesOf(serverRules, /"([^"]*)"/g));
});
