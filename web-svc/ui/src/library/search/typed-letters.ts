/**
 * Replaces letters by those that people type, by the rules of the server (`crates/metadata/src/store/typed_letters.rs`):
 * "елка" is found in "Ёлка", and "strasse" in "Straße".
 */

/** Letters that are not composed of a letter and an accent, and what people type instead. */
const LETTERS = new Map([
  ['ß', 'ss'],
  ['æ', 'ae'],
  ['œ', 'oe'],
  ['ø', 'o'],
  ['ł', 'l'],
  ['đ', 'd'],
  ['ð', 'd'],
  ['þ', 'th'],
  ['ħ', 'h'],
  ['ı', 'i'],
  ['ə', 'e'],
  ['ς', 'σ'],
  ['ґ', 'г'],
  ['\u{640}', ''],
  ['\u{671}', '\u{627}'],
  ['\u{649}', '\u{64a}'],
  ['\u{6cc}', '\u{64a}'],
  ['\u{6a9}', '\u{643}'],
  ['\u{629}', '\u{647}'],
]);
const REPLACED = new RegExp(`[${[...LETTERS.keys()].join('')}]`, 'gu');
/** Letters that people also write as two letters. */
const SPELLED_OUT = new Map([
  ['ä', 'ae'],
  ['ö', 'oe'],
  ['ü', 'ue'],
  ['å', 'aa'],
  ['ø', 'oe'],
]);
const SPELLED = new RegExp(`[${[...SPELLED_OUT.keys()].join('')}]`, 'gu');

/** Like `typedLetters`, but "Köln" becomes "koeln". */
export function spelledLetters(text: string): string {
  return typedLetters(text.toLowerCase().normalize('NFC').replace(SPELLED, (letter) => SPELLED_OUT.get(letter) ?? letter));
}

/** The text in lower case and without accents. */
export function typedLetters(text: string): string {
  // Cyrillic keyboards have the letter й, so its accent stays.
  const letters = text.normalize('NFKD').toLowerCase().replace(/и\u0306/g, 'й').replace(/\p{M}/gu, '');
  return letters.replace(REPLACED, (letter) => LETTERS.get(letter) ?? letter);
}
