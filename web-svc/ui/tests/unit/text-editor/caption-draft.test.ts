import { describe, expect, it } from 'vitest';
import type { CaptionVersion } from '../../../src/api/library/captions-and-poster';
import { readTexts, type TimedText } from '../../../src/library/captions/caption-texts';
import { newDescription } from '../../../src/library/captions/descriptions/slide-draft';
import {
  addLines,
  changeLines,
  fileOf,
  hasChangedTexts,
  hasDisputes,
  linesOf,
  mergeDraft,
  newDraft,
  type Draft,
} from '../../../src/library/captions/editor/model/caption-draft';
import { formatTime, parseTime, withStart } from '../../../src/library/captions/editor/model/line-times';

/** Each cue is its second and its text. The file ends without a line break. */
function version(...cues: [number, string][]): CaptionVersion {
  const blocks = cues.map(([second, text]) => `00:0${second}.000 --> 00:0${second + 1}.000\n${text}`);
  return { file: cues.length > 0 ? ['WEBVTT', ...blocks].join('\n\n') : '' } as CaptionVersion;
}

function edited(start: CaptionVersion, changes: Record<string, Partial<TimedText>>): Draft {
  return changeLines(newDraft(start), Object.entries(changes));
}

const saved = (draft: Draft): string[] => readTexts(fileOf(draft)).map(({ start_ms, text }) => `${start_ms / 1000} ${text}`);
const MOVED = { start_ms: 5_000, end_ms: 6_000 };

describe('lines', () => {
  it('make a new file, in which a text cannot become a cue or a tag', () => {
    const draft = addLines(newDraft(version()), [newDescription(3_723_000, 'a <b> &\n\n00:01.000 --> 00:02.000')]);
    expect(fileOf(draft)).toBe('WEBVTT\n\n01:02:03.000 --> 01:02:04.000\na &lt;b&gt; &amp;\n00:01.000 --&gt; 00:02.000\n');
  });

  it('are no change while they have no text, or their former one', () => {
    expect(hasChangedTexts(addLines(newDraft(version()), [newDescription(0, ' ')]))).toBe(false);
    const draft = edited(version([1, 'a']), { '1000 1': { text: 'b' } });
    expect(hasChangedTexts(changeLines(draft, [['1000 1', { text: 'a' }]]))).toBe(false);
  });

  it('are saved in the order of their times', () => {
    const draft = edited(version([1, 'moved'], [2, 'removed'], [4, 'kept']), { '1000 1': MOVED, '2000 1': { text: '' } });
    expect(saved(addLines(draft, [newDescription(3_000, 'added')]))).toEqual(['3 added', '4 kept', '5 moved']);
  });

  it('keep their settings and tags when they move', () => {
    const file = 'WEBVTT\n\nNOTE mine\n\nfirst\n00:01.000 --> 00:04.500 line:0\n<i>Rain</i>\n';
    const draft = edited({ file } as CaptionVersion, { '1000 1': MOVED });
    expect(fileOf(draft)).toBe(file.replace('00:01.000 --> 00:04.500', '00:00:05.000 --> 00:00:06.000'));
  });
});

describe('a merge', () => {
  it('keeps the corrections of both people, and new cues', () => {
    const draft = edited(version([2, 'a'], [3, 'b'], [4, 'c']), { '2000 1': { text: 'mine' }, '4000 1': { text: '' } });
    const merged = mergeDraft(draft, version([1, 'new'], [2, 'a'], [3, 'theirs'], [4, 'c'], [5, 'newer']));
    expect(saved(merged)).toEqual(['1 new', '2 mine', '3 theirs', '5 newer']);
    expect(hasDisputes(merged)).toBe(false);
  });

  it('keeps the typed text of a cue that both have corrected, and names the other one', () => {
    const merged = mergeDraft(edited(version([1, 'a']), { '1000 1': { text: 'mine' } }), version([1, 'theirs']));
    expect(linesOf(merged)).toMatchObject([{ text: 'mine', theirs: 'theirs' }]);
    expect(saved(changeLines(merged, [['1000 1', { text: 'a' }]]))).toEqual(['1 a']);
    expect(saved(mergeDraft(merged, version([1, 'theirs'], [2, 'new'])))).toEqual(['1 mine', '2 new']);
  });

  it('brings a corrected cue back at its time', () => {
    const draft = edited(version([2, 'a'], [2, 'b'], [4, 'c']), { '2000 2': { text: 'mine' }, '4000 1': { text: 'last' } });
    expect(saved(mergeDraft(draft, version([1, 'x'], [3, 'y'])))).toEqual(['1 x', '2 mine', '3 y', '4 last']);
  });

  it('keeps the added lines of both people, and equal ones only once', () => {
    const draft = addLines(newDraft(version()), [newDescription(1_000, 'same'), newDescription(2_000, 'mine')]);
    const merged = mergeDraft(draft, version([1, 'same'], [2, 'theirs']));
    expect(saved(addLines(merged, [newDescription(3_000, 'next')]))).toEqual(['1 same', '2 theirs', '2 mine', '3 next']);
  });

  it('takes the time of one person and the text of the other', () => {
    expect(saved(mergeDraft(edited(version([1, 'a']), { '1000 1': MOVED }), version([1, 'theirs'])))).toEqual(['5 theirs']);
  });

  it('keeps a cue that one person moves and the other removes, with a note', () => {
    const merged = mergeDraft(edited(version([1, 'a'], [2, 'b']), { '1000 1': MOVED }), version([2, 'b']));
    expect(saved(merged)).toEqual(['2 b', '5 a']);
    expect(linesOf(merged)[0].theirs).toBe('');
  });

  it('has nothing left to save if only the answer was lost', () => {
    const changes = { '1000 1': MOVED, '2000 1': { text: '' }, '3000 1': { text: 'mine' } };
    const draft = addLines(edited(version([1, 'a'], [2, 'b'], [3, 'c']), changes), [newDescription(0, 'new')]);
    expect(hasChangedTexts(mergeDraft(draft, { file: fileOf(draft) } as CaptionVersion))).toBe(false);
  });
});

describe('times', () => {
  it('are shown and read to the millisecond', () => {
    const times_ms = [0, 59_999, 90_050, 3_723_500];
    expect(times_ms.map(formatTime)).toEqual(['0:00', '0:59.999', '1:30.05', '1:02:03.5']);
    expect(times_ms.map(formatTime).map(parseTime)).toEqual(times_ms);
    expect(['1:30,25', '4.52', '130', '-1:00', ''].map(parseTime)).toEqual([90_250, 292_000, null, null, null]);
  });

  it('never end before they start', () => {
    const line = { ...MOVED, text: '' };
    expect(withStart(line, 4_000, 'captions')).toEqual({ start_ms: 4_000 });
    expect(withStart(line, 6_000, 'captions')).toEqual({ start_ms: 6_000, end_ms: 7_000 });
    expect(withStart(line, 4_000, 'descriptions')).toEqual({ start_ms: 4_000, end_ms: 5_000 });
  });
});
