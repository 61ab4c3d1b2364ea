/** Speaks with a voice of this device. Other voices would send the text to the browser's maker. */

import { regionalLocale } from '../../../utilities/format';
import type { Speaker } from './narrator';
import { chooseVoice, type VoiceChoice } from './voice-choice';

/** Some voices never report their end, so the speaker also asks. */
const CHECK_MS = 1_000;
/** Others claim to speak for ever. These limits leave time for slow voices. */
const PATIENCE_MS = 5_000;
const PATIENCE_MS_PER_CHARACTER = 200;

type Synthesizer = Pick<SpeechSynthesis, 'getVoices' | 'speak' | 'cancel' | 'speaking' | 'pending'>;
type Sound = Pick<HTMLMediaElement, 'muted' | 'volume' | 'playbackRate'>;

export class LocalSpeaker implements Speaker {
  readonly #synthesizer: Synthesizer | undefined;
  readonly #language: string;
  readonly #sound: Sound;
  /** Ends the current text. It also keeps the utterance, which Chromium would otherwise collect before its last event. */
  #finish: ((wasHeard: boolean) => void) | null = null;

  /** The voice follows the volume and the speed of `sound`. */
  constructor(synthesizer: Synthesizer | undefined, language: string, sound: Sound) {
    this.#synthesizer = synthesizer;
    this.#language = language;
    this.#sound = sound;
    // Browsers begin to list their voices at the first call.
    synthesizer?.getVoices();
  }

  get voice(): VoiceChoice | undefined {
    return chooseVoice(this.#synthesizer?.getVoices() ?? [], this.#language, regionalLocale());
  }

  speak(text: string): Promise<boolean> {
    const synthesizer = this.#synthesizer;
    const { voice } = this;
    const { muted, volume, playbackRate } = this.#sound;
    if (!synthesizer || !voice || muted || volume === 0) return Promise.resolve(false);
    // The rate is 0 while the player waits for data.
    const rate = playbackRate || 1;
    const utterance = Object.assign(new SpeechSynthesisUtterance(text), { ...voice, volume, rate });

    return new Promise((resolve) => {
      let hasBegun = false;
      const finish = (wasHeard: boolean): void => {
        clearInterval(check);
        clearTimeout(limit);
        utterance.onend = utterance.onerror = null;
        this.#finish = null;
        resolve(wasHeard);
      };
      const check = setInterval(() => synthesizer.speaking || synthesizer.pending || finish(hasBegun), CHECK_MS);
      const limit = setTimeout(() => this.stop(), PATIENCE_MS + (text.length * PATIENCE_MS_PER_CHARACTER) / rate);
      utterance.onstart = () => (hasBegun = true);
      utterance.onend = () => finish(true);
      utterance.onerror = () => finish(false);
      this.#finish = finish;
      synthesizer.speak(utterance);
    });
  }

  stop(): void {
    this.#finish?.(false);
    this.#synthesizer?.cancel();
  }
}
