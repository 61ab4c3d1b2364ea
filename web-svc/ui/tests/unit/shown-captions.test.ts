import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Caption } from '../../src/api/video';
import { CaptionChoice, LIVE_LANGUAGE, liveCaption } from '../../src/video/player/captions/captions.svelte';
import { CaptionStyle } from '../../src/video/player/captions/caption-style.svelte';
import { rowsOf, type CueSettings } from '../../src/video/player/captions/cue-layout';
import { LiveText, segmentToShow } from '../../src/video/player/live/live-captions';

afterEach(() => vi.unstubAllGlobals());

/** Returns the function that gets the values which the page stores. */
function store(value: string) {
  const setItem = vi.fn();
  vi.stubGlobal('localStorage', { getItem: () => value, setItem });
  return setItem;
}

describe('a cue', () => {
  function cue(settings: Partial<CueSettings>): CueSettings {
    return { text: 'Hi', vertical: '', line: 'auto', snapToLines: true, position: 'auto', size: 100, align: 'center', ...settings };
  }

  it('comes before those that are lower in the picture', () => {
    const cues = [cue({}), cue({ line: -3 }), cue({ line: 40, snapToLines: false }), cue({ line: 0 })];
    expect(rowsOf(cues).map((row) => row.cue.line)).toEqual([0, 40, -3, 'auto']);
  });

  it.each<[Partial<CueSettings>, number, number]>([
    [{}, 0, 100],
    [{ size: 50 }, 25, 50],
    [{ position: 20 }, 0, 40],
    [{ position: 10, align: 'start' }, 10, 90],
    [{ position: 90, align: 'start', text: '<v Dana>שלום' }, 0, 90],
    [{ position: 90, size: 30, positionAlign: 'line-right' }, 60, 30],
  ])('with %o begins at %d and has a width of %d', (settings, start, size) => {
    expect(rowsOf([cue(settings)])).toMatchObject([{ start, size }]);
  });
});

it('an unknown choice in the stored style counts as the default', () => {
  // Only the colour has this choice.
  store('yellow');
  expect(new CaptionStyle().properties).toEqual([['--caption-colour', '#ffff00']]);
});

describe('live captions', () => {
  const GERMAN: Caption = { ...liveCaption(), language: 'de', label: null };

  it('stand in for any language, and those of the recording follow them', () => {
    store('fr');
    const choice = new CaptionChoice();
    choice.offer([liveCaption()]);
    expect(choice.shown?.language).toBe(LIVE_LANGUAGE);
    choice.offer([]);
    choice.offer([GERMAN]);
    expect(choice.shown?.language).toBe('de');
  });

  it('can be picked beside others, and leave the remembered language alone', () => {
    const setItem = store('de');
    const choice = new CaptionChoice();
    choice.offer([GERMAN, liveCaption()]);
    choice.choose(LIVE_LANGUAGE);
    expect(choice.shown?.language).toBe(LIVE_LANGUAGE);
    expect(setItem).toHaveBeenLastCalledWith(expect.any(String), 'de');
  });

  it('are the track of the playlist where the browser plays HLS itself', () => {
    store('fr');
    const track = { kind: 'subtitles', language: 'und', mode: 'disabled' };
    const choice = new CaptionChoice();
    choice.attach({ textTracks: Object.assign([track], { addEventListener() {} }) } as never);
    choice.offer([liveCaption()]);
    expect(track.mode).toBe('showing');
  });

  it.each([
    ['the newest buffered segment at the edge', 18.5, 19.98, 10],
    ['about three seconds after the playing segment further back', 4.5, 20, 5],
    ['no segment outside of the buffer', 30, 20, null],
  ])('come from %s', (_, currentTime, end_s, segment) => {
    expect(segmentToShow({ currentTime, buffered: { length: 1, start: () => 0, end: () => end_s } }, 2)).toBe(segment);
  });

  /** Visits the segments in turn. Segment 2 fails, and segment 3 is silent. */
  async function visit(...segments: number[]): Promise<{ requested: number[]; texts: string[] }> {
    const requested: number[] = [];
    const texts: string[] = [];
    async function load(segment: number): Promise<string> {
      requested.push(segment);
      if (segment === 2) throw new Error('no answer');
      return segment === 3 ? 'WEBVTT\n' : `WEBVTT\n\n00:01.000 --> 00:02.000\nPart\n${segment}\n\n`;
    }
    const liveText = new LiveText(load, (text) => text === texts.at(-1) || texts.push(text));
    for (const segment of segments) {
      liveText.moveTo(segment);
      await new Promise((resolve) => setTimeout(resolve));
    }
    return { requested, texts };
  }

  it('request each segment once', async () => {
    expect((await visit(1, 1, 2, 2, 1)).requested).toEqual([1, 2]);
  });

  it('leave no gap while a segment loads or after it has failed', async () => {
    expect((await visit(1, 2, 4, 5)).texts).toEqual(['', 'Part\n1', 'Part\n4', 'Part\n5']);
  });

  it('disappear in silence and after a jump', async () => {
    expect((await visit(1, 3, 4, 50)).texts).toEqual(['', 'Part\n1', '', 'Part\n4', '', 'Part\n50']);
  });
});
