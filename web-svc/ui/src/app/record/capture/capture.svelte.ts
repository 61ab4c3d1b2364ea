/** The chosen devices, and the one stream that the page previews and records. */

import { explain, type Explanation } from '../../../api/problem';
import { readChoice, saveChoice } from '../../../utilities/storage';
import { withCameraInset, type Combined } from './camera-inset';
import { canShareScreen, DeviceError, openDevice, openScreen, type Device } from './devices';
import { Sound } from './sound';

export const SOURCES = ['screen', 'camera', 'both'] as const;
export type Source = (typeof SOURCES)[number];

/** In place of a microphone's id. */
export const NO_MICROPHONE = 'none';

export class Capture {
  source: Source = $state(startingSource());
  /** Empty ids stand for the default devices. */
  ids = $state({ camera: readChoice('record camera') ?? '', microphone: readChoice('record microphone') ?? '' });
  /** Browsers name the devices only after a permission. */
  known: MediaDeviceInfo[] = $state.raw([]);
  /** Null until all chosen devices are open. */
  stream: MediaStream | null = $state.raw(null);
  sound: Sound | null = $state.raw(null);
  isOpening: boolean = $state(false);
  error: Explanation | null = $state.raw(null);

  #opened: Partial<Record<Device, MediaStream>> = {};
  #combined: Combined | null = null;
  /** Grows with each change, so that an answer to an earlier question of the browser is dropped. */
  #attempt = 0;
  readonly #onLost: (device: Device) => void;

  /** `onLost` is called if a device is unplugged, or if the person ends the sharing of the screen. */
  constructor(onLost: (device: Device) => void) {
    this.#onLost = onLost;
  }

  chooseSource(source: Source): void {
    this.source = source;
    saveChoice('record source', source);
    this.#applyChoice();
  }

  /** Begins the preview without a click. The person has not chosen the camera, so later visits do not remember it. */
  openCamera(): void {
    if (this.stream || this.isOpening) return;
    this.release('screen');
    this.source = 'camera';
    void this.open();
  }

  chooseDevice(device: 'camera' | 'microphone', id: string): void {
    this.ids[device] = id;
    saveChoice(`record ${device}`, id);
    this.#applyChoice(device);
  }

  /** Opens the devices that are still missing. Call it during a click. */
  async open(): Promise<void> {
    this.#disconnect();
    const attempt = this.#attempt;
    this.isOpening = true;
    this.error = null;
    try {
      for (const device of this.#needed()) {
        const stream = this.#opened[device] ?? (await (device === 'screen' ? openScreen() : openDevice(device, this.ids[device])));
        if (attempt !== this.#attempt) return stopTracks(stream);
        this.#keep(device, stream);
      }
      await this.#connect(attempt);
    } catch (error) {
      if (attempt === this.#attempt) this.error = error instanceof DeviceError ? error.explanation : explain(error);
    }
    if (attempt === this.#attempt) this.isOpening = false;
    await this.listDevices();
  }

  /** A still screen sends few frames, but a broadcast must not wait for them. This replaces the stream with one that repeats them. */
  async repeatFrames(): Promise<void> {
    const [attempt, screen] = [this.#attempt, this.#opened.screen?.getVideoTracks()[0]];
    if (!screen || !this.stream || this.#combined) return;
    const combined = await withCameraInset(screen, null);
    if (attempt !== this.#attempt) return combined.close();
    this.#combined = combined;
    this.stream = new MediaStream([combined.track, ...this.stream.getAudioTracks()]);
  }

  async listDevices(): Promise<void> {
    const devices = await navigator.mediaDevices.enumerateDevices().catch(() => []);
    this.known = devices.filter((device) => device.deviceId && device.label);
  }

  /** Switches one device off, which also ends the stream. */
  release(device: Device): void {
    this.#disconnect();
    stopTracks(this.#opened[device]);
    this.#opened[device] = undefined;
  }

  close(): void {
    for (const device of ['screen', 'camera', 'microphone'] as const) this.release(device);
    this.error = null;
  }

  /** The browser asks its questions only after the person has begun with the preview. */
  #applyChoice(replaced?: Device): void {
    const hasBegun = this.isOpening || Object.values(this.#opened).some(Boolean);
    if (replaced) this.release(replaced);
    for (const device of ['screen', 'camera'] as const) if (!this.#needed().includes(device)) this.release(device);
    this.error = null;
    if (hasBegun) void this.open();
  }

  /** The screen is first, because the click that allows sharing it expires. */
  #needed(): Device[] {
    const pictures: Device[] = this.source === 'both' ? ['screen', 'camera'] : [this.source];
    return this.ids.microphone === NO_MICROPHONE ? pictures : [...pictures, 'microphone'];
  }

  #keep(device: Device, stream: MediaStream): void {
    this.#opened[device] = stream;
    const [track] = device === 'microphone' ? stream.getAudioTracks() : stream.getVideoTracks();
    if (!track) return;
    track.onended = () => this.#onLost(device);
    if (device !== 'screen') this.ids[device] = track.getSettings().deviceId ?? '';
  }

  async #connect(attempt: number): Promise<void> {
    const { screen, camera, microphone } = this.#opened;
    const [back, front] = [screen?.getVideoTracks()[0], camera?.getVideoTracks()[0]];
    const combined = back && front ? await withCameraInset(back, front) : null;
    if (attempt !== this.#attempt) return combined?.close();
    this.#combined = combined;
    this.sound = new Sound(microphone?.getAudioTracks()[0], screen?.getAudioTracks()[0]);
    this.stream = new MediaStream([combined?.track ?? back ?? front, this.sound.track].flatMap((track) => track ?? []));
  }

  #disconnect(): void {
    this.#attempt += 1;
    this.#combined?.close();
    this.sound?.close();
    this.#combined = this.sound = this.stream = null;
    this.isOpening = false;
  }
}

function startingSource(): Source {
  return canShareScreen() ? (SOURCES.find((source) => source === readChoice('record source')) ?? 'screen') : 'camera';
}

function stopTracks(stream: MediaStream | undefined): void {
  for (const track of stream?.getTracks() ?? []) track.stop();
}
