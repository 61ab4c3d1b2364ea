/** Loads the captions of a broadcast, one segment at a time, and picks the text for the position of the player. */

/** A segment has the words of some seconds earlier, so a later one fits the picture better. */
const AHEAD_S = 3;
/** While a segment loads, or if it has failed, the text of one this much earlier stays on the screen. */
const BEHIND_SEGMENTS_MAX = 5;
const KEPT_SEGMENTS_MAX = 10_000;

/** Returns the number of the segment to show, or null while the position is not buffered. */
export function segmentToShow(
  { currentTime, buffered }: Pick<HTMLMediaElement, 'currentTime' | 'buffered'>,
  segment_s: number,
): number | null {
  for (let index = 0; index < buffered.length; index++) {
    if (currentTime < buffered.start(index) || currentTime > buffered.end(index)) continue;
    const playing = Math.floor(currentTime / segment_s) + 1;
    // The audio of a segment ends a little before or after its video.
    const newest = Math.max(1, Math.round(buffered.end(index) / segment_s));
    return Math.min(playing + Math.round(AHEAD_S / segment_s), newest);
  }
  return null;
}

export class LiveText {
  readonly #load: (segment: number) => Promise<string>;
  readonly #show: (text: string) => void;
  /** Null for segments that are loading or have failed. */
  readonly #texts = new Map<number, string | null>();
  #wanted = 0;

  /** `load` returns the WebVTT file of a segment. `show` gets the text of a cue, which is empty for silence. */
  constructor(load: (segment: number) => Promise<string>, show: (text: string) => void) {
    this.#load = load;
    this.#show = show;
  }

  moveTo(segment: number): void {
    this.#wanted = segment;
    if (!this.#texts.has(segment)) void this.#request(segment);
    this.#showLatest();
  }

  async #request(segment: number): Promise<void> {
    if (this.#texts.size >= KEPT_SEGMENTS_MAX) this.#texts.delete(this.#texts.keys().next().value ?? 0);
    this.#texts.set(segment, null);
    // The next segment repeats most of the words, so a failure needs no retry.
    this.#texts.set(segment, await this.#load(segment).then(cueTextOf, () => null));
    this.#showLatest();
  }

  #showLatest(): void {
    const candidates = Array.from({ length: BEHIND_SEGMENTS_MAX + 1 }, (_, behind) => this.#texts.get(this.#wanted - behind));
    this.#show(candidates.find((text) => typeof text === 'string') ?? '');
  }
}

function cueTextOf(file: string): string {
  return /-->.*\n((?:.+\n?)*)/.exec(file)?.[1]?.trimEnd() ?? '';
}
