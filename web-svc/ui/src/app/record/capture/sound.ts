/** Mixes the microphone with the sound of a shared screen, and measures the microphone's level. */

/** The meter is empty at this level. */
const SILENCE_DB = -60;

export class Sound {
  /** The track to record, or null without any sound. */
  readonly track: MediaStreamTrack | null;

  readonly #context = new AudioContext();
  readonly #analyser = new AnalyserNode(this.#context, { fftSize: 4096 });
  /** Some browsers remove nodes to which nothing refers. */
  readonly #inputs: AudioNode[];

  constructor(microphone: MediaStreamTrack | undefined, screen: MediaStreamTrack | undefined) {
    const tracks = [microphone, screen].filter((track) => track !== undefined);
    this.#inputs = tracks.map((track) => this.#context.createMediaStreamSource(new MediaStream([track])));
    if (microphone) this.#inputs[0]?.connect(this.#analyser);
    this.track = tracks.length > 1 ? this.#mix() : (tracks[0] ?? null);
  }

  /** The microphone's peak in the last tenth of a second, from 0 to 1. */
  level(): number {
    const samples = new Float32Array(this.#analyser.fftSize);
    this.#analyser.getFloatTimeDomainData(samples);
    const peak = samples.reduce((highest, sample) => Math.max(highest, Math.abs(sample)), 0);
    return Math.min(1, Math.max(0, 1 - (20 * Math.log10(peak)) / SILENCE_DB));
  }

  /** Call it during a click. Some browsers process no sound before one. */
  wake(): void {
    void this.#context.resume();
  }

  close(): void {
    void this.#context.close();
  }

  #mix(): MediaStreamTrack | null {
    const mixed = this.#context.createMediaStreamDestination();
    for (const input of this.#inputs) input.connect(mixed);
    return mixed.stream.getAudioTracks()[0] ?? null;
  }
}
