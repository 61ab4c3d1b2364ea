import { describe, expect, it } from 'vitest';
import { frameHeight_px } from '../../src/app/course/frame-height';
import { chooseVoice } from '../../src/video/player/descriptions/voice-choice';
import { handlersOf, positionOf, register } from '../../src/video/player/device/media-session';

describe('the lock screen', () => {
  const PLAYER = { isPlaying: true, time_s: 20.04, rate: 1.5 };

  it('gets no position that makes a browser throw', () => {
    expect(positionOf(PLAYER, 20)).toEqual({ duration: 20, position: 20, playbackRate: 1.5 });
    for (const total_s of [NaN, Infinity, 0]) expect(positionOf(PLAYER, total_s)).toBeUndefined();
  });

  it('does not pause a playing video with Play, and jumps without chapters', () => {
    const actions = [];
    const handlers = handlersOf(PLAYER, { isLive: false, hasChapters: false }, (action) => actions.push(action));
    handlers.play({});
    handlers.previoustrack({});
    handlers.seekto({ seekTime: 0 });
    expect(actions).toEqual([
      { do: 'seek-by', seconds: -10 },
      { do: 'seek-to-time', time_s: 0 },
    ]);
  });

  it('cannot seek in a live video', () => {
    expect(Object.keys(handlersOf(PLAYER, { isLive: true, hasChapters: true }, () => undefined))).toEqual(['play', 'pause']);
  });

  it('works if the browser does not know one action', () => {
    const known = {};
    function setActionHandler(action, handler) {
      if (action === 'seekto') throw new TypeError('unknown action');
      known[action] = handler;
    }
    const play = () => undefined;
    const remove = register({ setActionHandler }, { seekto: play, play });
    expect(known).toEqual({ play });
    remove();
    expect(known).toEqual({ play: null });
  });
});

describe('the voice', () => {
  const voice = (lang: string, others = {}) => ({ lang, localService: true, default: false, ...others });
  const APPLE = ['de-DE', 'en-AU', 'en-GB'].map((lang) => voice(lang, { default: true }));

  it('is the choice of the system if every voice claims to be the default', () => {
    expect(chooseVoice(APPLE, 'en', 'en-GB')).toEqual({ lang: 'en-GB' });
    expect(chooseVoice(APPLE, 'fr', 'en-GB')).toBeUndefined();
  });

  it('is named if the system could choose one on another host', () => {
    expect(chooseVoice([voice('de-DE', { localService: false, default: true }), ...APPLE], 'de', 'de').voice).toBe(APPLE[0]);
  });

  it.each([
    ['eng-US-f000', 'en'],
    ['deu-DEU-default', 'de'],
    ['fr_FR', 'fr'],
  ])('%s of Android speaks %s', (written, language) => {
    expect(chooseVoice([voice(''), voice('ita-IT-f00'), voice(written)], language, 'es').voice.lang).toBe(written);
  });
});

it('the frame of a course fits a turned phone only while it has a player', () => {
  const phone = { width: 360, height: 800 };
  expect(frameHeight_px(760, phone, true)).toBeLessThan(360);
  expect(frameHeight_px(760, phone, false)).toBeGreaterThan(600);
  expect(frameHeight_px(360, phone, true)).toBe(600);
  expect(frameHeight_px(760, { width: 1366, height: 768 }, true)).toBeGreaterThan(600);
});
