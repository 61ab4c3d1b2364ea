/** Decides when descriptions are spoken, and pauses the video while one needs more time than it has. */

export interface Description {
  start_s: number;
  end_s: number;
  text: string;
}

export interface Speaker {
  /** Resolves with false if nobody could hear the text. */
  speak(text: string): Promise<boolean>;
  stop(): void;
}

export interface NarratorEvents {
  /** The current description, or null between two. `isSpoken` is false if people have to read it. */
  onText(text: string | null, isSpoken: boolean): void;
  /** True while the video waits for the voice. */
  onHold(isHeld: boolean): void;
}

type Media = Pick<HTMLMediaElement, 'currentTime' | 'duration' | 'paused' | 'seeking' | 'play' | 'pause' | 'addEventListener'>;

/** Browsers report the time four times a second. A pause has to come before the end, where the next video may start. */
const END_MARGIN_S = 0.6;
/** A video plays while its descriptions load, and may have passed the first ones. */
const CATCH_UP_S = 5;
/** A text that is not spoken stays long enough to be read. */
const READING_S_PER_CHARACTER = 0.07;

export class Narrator {
  readonly #media: Media;
  readonly #all: Description[];
  readonly #speaker: Speaker;
  readonly #events: NarratorEvents;
  readonly #closed = new AbortController();
  /** Those that had not ended at the last jump. */
  #descriptions: Description[] = [];
  /** The index of the next description. */
  #next = 0;
  #current: { description: Description; isSpeaking: boolean; shownUntil_s: number } | null = null;
  #isHeld = false;
  /** The number of `pause` events that the narrator has caused and not yet received. */
  #ownPauses = 0;

  /** `descriptions` are in the order of their beginnings. */
  constructor(media: Media, descriptions: Description[], speaker: Speaker, events: NarratorEvents) {
    this.#media = media;
    this.#all = descriptions;
    this.#speaker = speaker;
    this.#events = events;
    const on = (name: string, listener: () => void): void => media.addEventListener(name, listener, { signal: this.#closed.signal });
    on('timeupdate', () => this.#advance());
    on('playing', () => this.#advance());
    on('seeking', () => this.#restart());
    on('emptied', () => {
      // A new load discards the pending events.
      this.#ownPauses = 0;
      this.#restart();
    });
    on('pause', () => this.#onPause());
    // Somebody does not want to wait for the voice.
    on('play', () => this.#isHeld && !media.paused && this.#silence());
    this.#restart(media.paused ? 0 : CATCH_UP_S);
    this.#advance();
  }

  /** Stops the voice, and leaves a waiting video paused. The description is repeated when the video plays on. */
  interrupt(): void {
    if (!this.#current?.isSpeaking) return;
    this.#next -= 1;
    this.#silence();
  }

  /** A video that waits for the voice plays on. */
  close(): void {
    const wasHeld = this.#isHeld;
    this.#closed.abort();
    this.#silence();
    if (wasHeld) this.#play();
  }

  #onPause(): void {
    if (this.#ownPauses > 0) this.#ownPauses -= 1;
    else this.interrupt();
  }

  #restart(back_s = 0): void {
    this.#silence();
    this.#descriptions = this.#all.filter(({ end_s }) => end_s > this.#media.currentTime - back_s);
    this.#next = 0;
  }

  #advance(): void {
    const { paused, seeking, currentTime } = this.#media;
    if (paused || seeking) return;
    if (!this.#current?.isSpeaking) this.#beginNext();
    const current = this.#current;
    if (current?.isSpeaking && currentTime >= this.#deadline_s(current.description)) this.#hold();
    if (current && !current.isSpeaking && currentTime >= current.shownUntil_s) this.#silence();
  }

  #beginNext(): void {
    const description = this.#descriptions[this.#next];
    if (description && Math.min(description.start_s, this.#lastMoment_s) <= this.#media.currentTime) void this.#speak(description);
  }

  async #speak(description: Description): Promise<void> {
    const current = { description, isSpeaking: true, shownUntil_s: description.end_s };
    this.#current = current;
    this.#next += 1;
    this.#events.onText(description.text, true);
    const wasHeard = await this.#speaker.speak(description.text);
    if (this.#current !== current) return;
    current.isSpeaking = false;
    if (!wasHeard) {
      current.shownUntil_s = Math.max(description.end_s, this.#media.currentTime + description.text.length * READING_S_PER_CHARACTER);
      this.#events.onText(description.text, false);
    }
    // The event of a seek may not have arrived yet.
    if (!this.#isHeld || this.#media.seeking) return;
    // The next description may be due already.
    if (wasHeard) this.#beginNext();
    if (this.#current !== current && this.#media.currentTime >= this.#deadline_s(this.#current.description)) return;
    this.#setHeld(false);
    this.#play();
  }

  /** The voice has time until the description ends, the next one begins, or the video ends. */
  #deadline_s({ end_s }: Description): number {
    return Math.min(end_s, this.#descriptions[this.#next]?.start_s ?? Infinity, this.#lastMoment_s);
  }

  get #lastMoment_s(): number {
    return (this.#media.duration || Infinity) - END_MARGIN_S;
  }

  #hold(): void {
    this.#ownPauses += 1;
    this.#setHeld(true);
    this.#media.pause();
  }

  #silence(): void {
    if (this.#current?.isSpeaking) this.#speaker.stop();
    this.#current = null;
    this.#setHeld(false);
    this.#events.onText(null, true);
  }

  #setHeld(isHeld: boolean): void {
    this.#isHeld = isHeld;
    this.#events.onHold(isHeld);
  }

  #play(): void {
    // If the browser refuses, the viewer has the button.
    this.#media.play().catch(() => undefined);
  }
}

/** Joins descriptions that begin together. Without a voice, the second one would replace the first before anybody has read it. */
export function joinSimultaneous(descriptions: Description[]): Description[] {
  const byStart = new Map<number, Description>();
  for (const description of descriptions) {
    const { start_s, end_s, text } = description;
    const first = byStart.get(start_s);
    byStart.set(start_s, first ? { start_s, end_s: Math.max(first.end_s, end_s), text: `${first.text}\n${text}` } : description);
  }
  return [...byStart.values()];
}

/** The server repeats a cue on each side of a cut. Joins these parts, so that the text is spoken once. */
export function joinRepeated(descriptions: Description[]): Description[] {
  const joined: Description[] = [];
  for (const description of descriptions) {
    const last = joined.at(-1);
    if (last?.text === description.text && last.end_s === description.start_s) last.end_s = description.end_s;
    else joined.push({ ...description });
  }
  return joined;
}
