import { expect, it } from 'vitest';
import serverTypes from '../../../../crates/api/src/rest/viewing.rs?raw';
import { isTooLong } from '../../src/api/library/watching';
import { hitsOf } from '../../src/library/search/hits';
import { markMatched } from '../../src/library/search/marked-words';

const shown = (parts) => parts.map(({ text, isMatch }) => (isMatch ? `[${text}]` : text)).join('');
const hits = (q, matched_words, sentences, chapters = []) => hitsOf({ video: { id: 'a', chapters }, sentences, matched_words }, q);
const slide = (text, words) => hits('', words, [{ source: 'slide', start_ms: 6500, text, picture: '/p.jpg' }])[0];

it.each([
  ['[Layers], players and a [layer]’s name', ['Layers', 'layer']],
  ['[Wi]-[Fi] in [Ko\u0308ln]', ['Wi', 'Fi', 'Ko\u0308ln']],
  ['東京[タワー]の[夜]景', ['タワ', 'ワー', '夜']],
  ['[iPhone]撮影タワー[2024]年', ['iPhone', '2024']],
  ['😀 nothing', undefined],
])('the matched words are marked: %s', (expected, words) => {
  expect(shown(markMatched(expected.replace(/[[\]]/g, ''), words))).toBe(expected);
});

it.each([
  ['move layer', '/v/a?t=6&q=move+layer'],
  ['how do I move a lyaer?', '/v/a?t=6&q=layers'],
])('%j opens the transcript with words that it finds', (q, path) => {
  expect(hits(q, ['Move', 'layers'], [{ start_ms: 6500, text: 'Move the layers.' }])).toMatchObject([{ source: 'speech', path }]);
});

it('a sentence and a chapter at 0:00 open there', () => {
  const found = hits('', ['Welcome'], [{ start_ms: 0, text: 'Welcome.' }], [{ title: 'Welcome', start_ms: 0 }]);
  expect(found.map(({ path }) => new URL(path, 'http://here.invalid').searchParams.get('t'))).toEqual(['0', '0']);
});

it('only the chapter that matches best gets a link', () => {
  const chapters = ['Welcome', 'Layers', 'Layers in groups'].map((title, i) => ({ title, start_ms: i * 60_000 }));
  expect(hits('', ['Layers', 'groups'], [], chapters)).toMatchObject([{ source: 'chapter', path: '/v/a?t=120' }]);
  expect(hits('', ['brush'], [], chapters)).toEqual([]);
});

it('a slide has its picture, and opens when it is on the screen', () => {
  expect(slide('Rain', ['Rain'])).toMatchObject({ picture: '/p.jpg', path: '/v/a?t=7', parts: [{ text: 'Rain', isMatch: true }] });
});

it('a long slide shows the stretch with the most words', () => {
  const filler = 'word '.repeat(60);
  expect(shown(slide(`rain ${filler}rain and snow ${filler}`, ['rain', 'snow']).parts)).toMatch(
    /^… (word ){6}\[rain\] and \[snow\] (word ){23}…$/,
  );
  expect(shown(slide(filler, []).parts)).toBe(`${'word '.repeat(32)}…`);
  expect(shown(slide(`${'山'.repeat(300)}東京`, ['東京']).parts)).toMatch(/^… 山{1,30}\[東京\]$/);
});

it('a question has the same limit as on the server', () => {
  const max = Number(/QUESTION_CHARS_MAX: \w+ = (\d+)/.exec(serverTypes)[1]);
  expect([max, max + 1].map((count) => isTooLong('😀'.repeat(count)))).toEqual([false, true]);
});
