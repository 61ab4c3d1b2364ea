/** The languages of automatic captions, and the merge of corrections with a newer version. */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { CaptionVersion } from '../../src/api/client';
import { SPOKEN_LANGUAGES } from '../../src/api/captions/transcription';
import { isUnsaved, mergeDraft, newDraft, type Draft } from '../../src/library/captions/caption-draft';
import { readTexts, replaceTexts } from '../../src/library/captions/caption-texts';

/** Each cue is its second and its text. The file ends without a line break. */
function version(...cues: [number, string][]): CaptionVersion {
  const blocks = cues.map(([second, text]) => `00:0${second}.000 --> 00:09.000\n${text}`);
  return { file: ['WEBVTT', ...blocks].join('\n\n') } as CaptionVersion;
}

function saved({ file, texts }: Draft): string[] {
  return readTexts(replaceTexts(file, texts)).map(({ start_ms, text }) => `${start_ms / 1000} ${text}`);
}

it('the page offers the languages that the server transcribes', () => {
  const { components } = JSON.parse(readFileSync('../../openapi/web.json', 'utf8'));
  expect(SPOKEN_LANGUAGES).toEqual(components.schemas.NewTranscription.properties.language.enum);
});

it('a merge keeps the corrections of both people, and new cues', () => {
  const draft = { ...newDraft(version([2, 'a'], [3, 'b'], [4, 'c'])), texts: ['mine', 'b', ''] };
  const merged = mergeDraft(draft, version([1, 'new'], [2, 'a'], [3, 'theirs'], [4, 'c'], [5, 'newer']));
  expect(saved(merged)).toEqual(['1 new', '2 mine', '3 theirs', '5 newer']);
  expect(merged.theirs).toEqual({});
});

it('a cue that both have corrected keeps the typed text, and names the other one', () => {
  const merged = mergeDraft({ ...newDraft(version([1, 'a'])), texts: ['mine'] }, version([1, 'theirs']));
  expect([saved(merged), Object.values(merged.theirs)]).toEqual([['1 mine'], ['theirs']]);
  expect(isUnsaved({ ...merged, texts: ['a'] }), 'the first text differs from theirs, too').toBe(true);
  expect(saved(mergeDraft(merged, version([1, 'theirs'], [2, 'new'])))).toEqual(['1 mine', '2 new']);
});

it('a corrected cue that the newer version lacks comes back at its time', () => {
  const draft = { ...newDraft(version([2, 'a'], [2, 'b'], [4, 'c'])), texts: ['a', 'mine', 'last'] };
  expect(saved(mergeDraft(draft, version([1, 'x'], [3, 'y'])))).toEqual(['1 x', '2 a', '2 mine', '3 y', '4 last']);
});
