import { describe, expect, it } from 'vitest';
import { chapterAt, neighbourStart_s } from '../../src/video/player/chapters';
import { perform } from '../../src/video/player/controls/actions';
import { qualitiesOf, type VariantLike } from '../../src/video/player/controls/quality';
import { actionFor, belongsToControl, type PlayerAction } from '../../src/video/player/controls/shortcuts';
import { listed_s } from '../../src/video/player/growing-manifest';

const press = (key: string, mods = {}) => ({ key, altKey: false, ctrlKey: false, metaKey: false, ...mods });
const track = (id: number, width: number, height: number, bandwidth: number, more = {}): VariantLike => ({
  id, width, height, bandwidth, active: false, frameRate: 30, ...more,
});

describe('keys', () => {
  it('control the player', () => {
    expect(actionFor(press(' '))).toEqual({ do: 'toggle-play' });
    expect(actionFor(press('K'))).toEqual({ do: 'toggle-play' });
    expect(actionFor(press('j'))).toEqual({ do: 'seek-by', seconds: -10 });
    expect(actionFor(press('ArrowRight'))).toEqual({ do: 'seek-by', seconds: 5 });
    expect(actionFor(press('7'))).toEqual({ do: 'seek-to', share: 0.7 });
    expect(actionFor(press('?'))).toEqual({ do: 'help' });
    expect(actionFor(press(']'))).toEqual({ do: 'go-to-chapter', step: 1 });
  });

  it('with a modifier belong to the browser', () => {
    expect(actionFor(press('f', { ctrlKey: true }))).toBeNull();
    expect(actionFor(press('l', { metaKey: true }))).toBeNull();
    expect(actionFor(press('ArrowLeft', { altKey: true }))).toBeNull();
    expect(actionFor(press('[', { metaKey: true }))).toBeNull();
  });

  it('for chapters also work on keyboards that need Alt or AltGr for brackets', () => {
    expect(actionFor(press('[', { altKey: true }))).toEqual({ do: 'go-to-chapter', step: -1 });
    expect(actionFor(press('[', { altKey: true, ctrlKey: true }))).toEqual({ do: 'go-to-chapter', step: -1 });
    expect(actionFor(press('[', { ctrlKey: true }))).toBeNull();
  });

  it('go to the focused control where it needs them', () => {
    expect(belongsToControl('INPUT', 'search', '', 'k')).toBe(true);
    expect(belongsToControl('TEXTAREA', '', '', '?')).toBe(true);
    expect(belongsToControl('BUTTON', '', '', ' ')).toBe(true);
    expect(belongsToControl('BUTTON', '', '', 'm')).toBe(false);
    expect(belongsToControl('A', '', '', 'Enter')).toBe(true);
    expect(belongsToControl('A', '', '', ' ')).toBe(false);
    expect(belongsToControl('INPUT', 'range', '', 'ArrowUp')).toBe(true);
    expect(belongsToControl('INPUT', 'range', '', 'k')).toBe(false);
    for (const key of ['ArrowDown', 'f']) expect(belongsToControl('DIV', '', 'menuitemradio', key), key).toBe(true);
    expect(belongsToControl('DIV', '', '', ' ')).toBe(false);
  });
});

it('the word over the picture names what was done', () => {
  const media = { paused: true, muted: false };
  const controller = new EventTarget();
  controller.addEventListener('mediaplayrequest', () => (media.paused = false));
  controller.addEventListener('mediapauserequest', () => (media.paused = true));
  controller.addEventListener('mediamuterequest', () => (media.muted = true));
  const act = (action: PlayerAction): string | null => perform(action, media as HTMLVideoElement, controller as HTMLElement);
  expect(act({ do: 'toggle-play' })).toBe('Play');
  expect(act({ do: 'toggle-play' })).toBe('Pause');
  expect(act({ do: 'toggle-mute' })).toBe('Mute');
});

it('a growing video ends with its shortest track', () => {
  const node = (tagName: string, attributes: Record<string, string>, ...children: object[]) => ({ tagName, attributes, children, parent: null });
  const track = (timescale: string, d: string, r: string) =>
    node('AdaptationSet', {}, node('SegmentTemplate', { timescale }, node('SegmentTimeline', {}, node('S', { d, r }))));
  const captions = node('AdaptationSet', {}, node('BaseURL', {}));
  expect(listed_s(node('MPD', {}, track('30', '60', '4'), track('48000', '96000', '1'), captions))).toBe(4);
});

describe('chapters', () => {
  const chapters = [0, 60_000, 120_000].map((start_ms, i) => ({ start_ms, title: `Part ${i}` }));

  it('begin at their time', () => {
    expect(chapterAt(chapters, 59.9)?.title).toBe('Part 0');
    expect(chapterAt(chapters, 60)?.title).toBe('Part 1');
    expect(chapterAt([], 60)).toBeUndefined();
  });

  it('are reached by their keys', () => {
    expect(neighbourStart_s(chapters, 30, 1)).toBe(60);
    expect(neighbourStart_s(chapters, 130, 1)).toBeNull();
    expect(neighbourStart_s(chapters, 80, -1)).toBe(60);
    expect(neighbourStart_s(chapters, 61, -1)).toBe(0);
    expect(neighbourStart_s(chapters, 1, -1)).toBe(0);
    expect(neighbourStart_s([], 10, -1)).toBeNull();
  });
});

describe('the quality menu', () => {
  it('lists each size once, best first', () => {
    const qualities = qualitiesOf([track(1, 256, 144, 200), track(2, 1280, 720, 2_000), track(3, 640, 360, 700), track(4, 1280, 720, 2_500)]);
    expect(qualities.map((quality) => quality.label)).toEqual(['720p', '360p', '144p']);
    expect(qualities[0]?.trackId).toBe(4);
  });

  it('marks a size as playing when any of its tracks plays', () => {
    const both = [track(1, 640, 360, 900), track(2, 640, 360, 700, { active: true })];
    expect(qualitiesOf(both)[0]?.active).toBe(true);
    expect(qualitiesOf(both.reverse())[0]?.active).toBe(true);
  });

  it('names portrait clips by their short side and high frame rates by number', () => {
    const labels = qualitiesOf([track(1, 608, 1080, 900), track(2, 1280, 720, 700, { frameRate: 59.94 })]).map((one) => one.label);
    expect(labels).toEqual(['720p60', '608p']);
  });

  it('is empty for sound alone', () => {
    expect(qualitiesOf([{ id: 1, width: null, height: null, bandwidth: 96_000, active: true }])).toEqual([]);
  });
});
