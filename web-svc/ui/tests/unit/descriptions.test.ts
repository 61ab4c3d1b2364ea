import { describe, expect, it } from 'vitest';
import type { Caption } from '../../src/api/video';
import type { TimedText } from '../../src/library/captions/caption-texts';
import { DRAFT_CHARS_MAX, draftFromSlides, spokenCaptions } from '../../src/library/captions/descriptions/slide-draft';

function timed(start_s: number, end_s: number, text: string): TimedText {
  return { start_ms: start_s * 1000, end_ms: end_s * 1000, text };
}

function listed(texts: TimedText[]): string[] {
  return texts.map(({ start_ms, text }) => `${start_ms / 1000} ${text}`);
}

describe('a draft from the slides', () => {
  const drafted = (slides: TimedText[], speech: TimedText[] = [], described_ms: number[] = []): string[] =>
    listed(draftFromSlides(slides, speech, described_ms));

  it('has one text at the start of each slide', () => {
    expect(drafted([timed(0, 10, 'Clouds\nWhy does it rain?'), timed(10, 20, 'Rivers')])).toEqual([
      '0 Clouds. Why does it rain?',
      '10 Rivers.',
    ]);
  });

  it('leaves out a line that is mostly spoken, also in other forms', () => {
    const slide = timed(0, 10, 'Cold air makes tiny DROPLETS\nDew point: 12 °C');
    expect(drafted([slide], [timed(1, 3, 'The cold air'), timed(3, 5, 'is making a droplet.')])).toEqual(['0 Dew point: 12 °C.']);
  });

  it('keeps a line of which only the short words are spoken', () => {
    expect(drafted([timed(0, 10, 'The end of the Pleistocene')], [timed(1, 3, 'At the end of it')])).toHaveLength(1);
  });

  it('keeps a line that is spoken only during other slides', () => {
    expect(drafted([timed(10, 20, 'Rivers')], [timed(2, 8, 'Rivers'), timed(20, 22, 'Rivers')])).toEqual(['10 Rivers.']);
  });

  it('has no text for a slide that the speaker names as it appears', () => {
    expect(drafted([timed(10, 20, 'Rivers')], [timed(9, 9.8, 'Now, rivers.')])).toEqual([]);
  });

  it('leaves out the lines of the slide before', () => {
    const slides = [timed(0, 10, 'Step 1\nBiology, class 7'), timed(10, 20, 'Step 2\nBiology class 7')];
    expect(drafted(slides)[1]).toBe('10 Step 2.');
  });

  it('leaves out bullets, page numbers and stray signs', () => {
    expect(drafted([timed(0, 10, '• Ice\ne Snow\n-5 degrees\n| =\nx\n3 / 12')])).toEqual(['0 Ice. Snow. -5 degrees.']);
  });

  it('joins a sentence that goes on in the next line', () => {
    expect(drafted([timed(0, 10, 'Water rises\nas vapour')])).toEqual(['0 Water rises as vapour.']);
  });

  it('ends a long slide after a whole line', () => {
    const line = `Line ${'word '.repeat(15)}end`;
    expect(drafted([timed(0, 10, `${line}\n${line}\n${line}`)])).toEqual([`0 ${line}. ${line}.`]);
  });

  it('ends a long line after a whole word', () => {
    const [{ text }] = draftFromSlides([timed(0, 10, 'evaporation '.repeat(40))], [], []);
    expect(text).toMatch(/^(evaporation )+evaporation…$/);
    expect(text.length).toBeLessThanOrEqual(DRAFT_CHARS_MAX);
  });

  it('skips only the slides that have a description', () => {
    const slides = [timed(0, 10, 'Clouds'), timed(10, 20, 'Rivers'), timed(20, 30, 'Seas')];
    expect(drafted(slides, [], [9_500, 25_000])).toEqual(['0 Clouds.']);
  });

  it('compares with automatic captions rather than with a translation', () => {
    const captions = [{ language: 'en' }, { language: 'de', automatic: true }] as Caption[];
    expect(spokenCaptions(captions, 'en')?.language).toBe('de');
  });
});
