import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { audioToChoose } from '../../src/video/player/descriptions/description-choice.svelte';
import { LocalSpeaker } from '../../src/video/player/descriptions/local-speaker';
import { joinRepeated, joinSimultaneous, Narrator, type Description } from '../../src/video/player/descriptions/narrator';

const STEP_MS = 250;
const DOOR = { start_s: 1, end_s: 3, text: 'A door opens.' };
const CAT = { start_s: 3, end_s: 5, text: 'A cat enters.' };
const LOCAL = { lang: 'en_GB', localService: true };

/** Like a media element, it sends its events later. */
class FakeMedia extends EventTarget {
  currentTime = 0;
  duration = 60;
  paused = false;
  seeking = false;
  muted = false;
  volume = 1;
  playbackRate = 1;

  async play(): Promise<void> {
    this.paused = false;
    this.send('play');
  }

  pause(): void {
    this.paused = true;
    this.send('pause');
  }

  seek(time_s: number): void {
    this.currentTime = time_s;
    this.send('seeking');
  }

  send(name: string): void {
    setTimeout(() => this.dispatchEvent(new Event(name)));
  }
}

class FakeSynthesizer {
  voices = [LOCAL];
  texts: string[] = [];
  speaking = false;
  pending = false;
  /** The time that each text takes. */
  speech_ms = 5_000;
  reportsEnd = true;
  #timer: ReturnType<typeof setTimeout> | undefined;

  getVoices = () => this.voices;

  speak(utterance: { text: string; onstart(): void; onend?(): void }): void {
    this.texts.push(utterance.text);
    this.speaking = true;
    utterance.onstart();
    this.#timer = setTimeout(() => {
      this.speaking = false;
      if (this.reportsEnd) utterance.onend?.();
    }, this.speech_ms);
  }

  cancel(): void {
    clearTimeout(this.#timer);
    this.speaking = false;
  }
}

let media: FakeMedia;
let synthesizer: FakeSynthesizer;
/** The text that people have to read. */
let shown: string | null;

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal('SpeechSynthesisUtterance', function (this: { text: string }, text: string) {
    this.text = text;
  });
  media = new FakeMedia();
  synthesizer = new FakeSynthesizer();
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

function narrate(...descriptions: Description[]): Narrator {
  const speaker = new LocalSpeaker(synthesizer as never, 'en', media);
  return new Narrator(media, descriptions, speaker, { onHold() {}, onText: (text, isSpoken) => (shown = isSpoken ? null : text) });
}

async function pass(seconds: number): Promise<void> {
  for (let passed_ms = 0; passed_ms < seconds * 1000; passed_ms += STEP_MS) {
    if (!media.paused) {
      media.currentTime += STEP_MS / 1000;
      media.send('timeupdate');
    }
    await vi.advanceTimersByTimeAsync(STEP_MS);
  }
}

describe('the video', () => {
  it('does not stop for a description that fits', async () => {
    synthesizer.speech_ms = 1_000;
    narrate(DOOR, CAT);
    await pass(6);
    expect(synthesizer.texts).toEqual([DOOR.text, CAT.text]);
    expect(media.currentTime).toBe(6);
  });

  it('waits at the end of a description for the voice, and then plays on', async () => {
    narrate(DOOR);
    await pass(5);
    expect(media).toMatchObject({ paused: true, currentTime: DOOR.end_s });
    await pass(1);
    expect(media.paused).toBe(false);
  });

  it('waits for both of two descriptions at the same time', async () => {
    narrate(DOOR, { ...DOOR, text: CAT.text });
    await pass(10);
    expect(synthesizer.texts).toEqual([DOOR.text, CAT.text]);
    expect(media).toMatchObject({ paused: true, currentTime: DOOR.end_s });
  });

  it('waits for a description that it has passed while the descriptions loaded', async () => {
    media.currentTime = 4;
    narrate(DOOR);
    await pass(1);
    expect(synthesizer.texts).toEqual([DOOR.text]);
    expect(media).toMatchObject({ paused: true, currentTime: 4 });
  });

  it('waits before its own end', async () => {
    media.duration = DOOR.end_s;
    narrate(DOOR);
    await pass(4);
    expect(media).toMatchObject({ paused: true, currentTime: 2.5 });
  });

  it('plays on if a voice ends without saying so', async () => {
    synthesizer.reportsEnd = false;
    narrate(DOOR);
    await pass(7);
    expect(media.paused).toBe(false);
  });

  it('plays on if a voice never ends', async () => {
    synthesizer.speech_ms = 1e9;
    narrate(DOOR);
    await pass(10);
    expect(media.paused).toBe(false);
    expect(synthesizer.speaking).toBe(false);
  });

  it('plays on if descriptions are turned off while it waits', async () => {
    const narrator = narrate(DOOR);
    await pass(4);
    narrator.close();
    expect(media.paused).toBe(false);
    expect(synthesizer.speaking).toBe(false);
  });
});

describe('a viewer', () => {
  it('who pauses stops the voice, and hears the description again', async () => {
    narrate(DOOR);
    await pass(2);
    media.pause();
    await pass(1);
    expect(synthesizer.speaking).toBe(false);
    await media.play();
    await pass(1);
    expect(synthesizer.texts).toEqual([DOOR.text, DOOR.text]);
  });

  it('who pauses a waiting video keeps it paused', async () => {
    const narrator = narrate(DOOR);
    await pass(4);
    narrator.interrupt();
    await pass(20);
    expect(media.paused).toBe(true);
  });

  it('who seeks in a waiting video keeps it paused', async () => {
    narrate(DOOR);
    await pass(4);
    media.seek(30);
    await pass(20);
    expect(media).toMatchObject({ paused: true, currentTime: 30 });
  });

  it('who jumps over a description does not hear it', async () => {
    narrate(DOOR, CAT);
    media.seek(3.5);
    await pass(1);
    expect(synthesizer.texts).toEqual([CAT.text]);
  });

  it('who plays a waiting video skips the rest of the description', async () => {
    narrate(DOOR);
    await pass(4);
    await media.play();
    await pass(1);
    expect(media.paused).toBe(false);
    expect(synthesizer.speaking).toBe(false);
  });
});

it.each([
  ['the voice is on another host', () => (synthesizer.voices = [{ ...LOCAL, localService: false }])],
  ['the voice has another language', () => (synthesizer.voices = [{ ...LOCAL, lang: 'de-DE' }])],
  ['the sound is off', () => (media.muted = true)],
])('the text is shown and not spoken if %s', async (_, arrange) => {
  arrange();
  narrate(DOOR);
  await pass(2);
  expect(shown).toBe(DOOR.text);
  await pass(2);
  expect(shown).toBeNull();
  expect(synthesizer.texts).toEqual([]);
  expect(media.currentTime).toBe(4);
});

it('the described audio track in the same language is chosen', () => {
  const track = (language: string, roles: string[], active = false) => ({ language, roles, active, label: null });
  const tracks = [track('en', ['description']), track('de', ['main'], true), track('de', ['description'])];
  expect(audioToChoose(tracks, true)).toBe(2);
  expect(audioToChoose(tracks, false)).toBeNull();
});

it('descriptions that begin together become one', () => {
  const title = { start_s: 0, end_s: 2, text: 'Evaporation.' };
  const photo = { start_s: 0, end_s: 1, text: 'The sun over the sea.' };
  const later = { start_s: 1, end_s: 2, text: 'A cloud.' };
  expect(joinSimultaneous([title, photo, later])).toEqual([{ ...title, text: 'Evaporation.\nThe sun over the sea.' }, later]);
});

it('joins the parts of a description that spans a cut, but not a later repetition', () => {
  const later = { ...DOOR, start_s: 9, end_s: 10 };
  expect(joinRepeated([DOOR, { ...DOOR, start_s: 3, end_s: 4 }, later])).toEqual([{ ...DOOR, end_s: 4 }, later]);
});
