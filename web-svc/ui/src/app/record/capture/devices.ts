/** Opens the screen, the camera and the microphone, and says what is missing if that fails. */

import type { Explanation } from '../../../api/problem';
import { m } from '../../../paraglide/messages';

export type Device = 'screen' | 'camera' | 'microphone';

export const FRAMES_PER_S = 30;

/** Only Chrome and Edge have these. */
interface ChromeWindow {
  CaptureController?: new () => { setFocusBehavior?(behavior: 'no-focus-change'): void };
  document: { featurePolicy?: { allowsFeature(name: string): boolean } };
}

export class DeviceError extends Error {
  readonly explanation: Explanation;

  constructor(device: Device, cause: unknown) {
    super(`cannot open the ${device}`, { cause });
    this.explanation = explainDevice(device, cause);
  }
}

/** The reason why this page cannot record at all, or null. */
export function findObstacle(): Explanation | null {
  if (!isSecureContext) return explanation(m.record_needs_https(), m.record_needs_https_hint());
  const isSupported = 'MediaRecorder' in window && 'mediaDevices' in navigator;
  return isSupported ? null : explanation(m.record_unsupported(), m.record_unsupported_hint());
}

/** Browsers on phones cannot do this. */
export function canShareScreen(): boolean {
  return typeof navigator.mediaDevices?.getDisplayMedia === 'function';
}

/** Call it during a click. The stream has an audio track if the person shares the sound, too. */
export async function openScreen(): Promise<MediaStream> {
  const { CaptureController } = window as ChromeWindow;
  const controller = CaptureController && new CaptureController();
  const video = { width: { max: 1920 }, height: { max: 1080 }, frameRate: { ideal: FRAMES_PER_S, max: FRAMES_PER_S } };
  const options = { video, audio: true, controller, surfaceSwitching: 'include' };
  const stream = await opening('screen', () => navigator.mediaDevices.getDisplayMedia(options));
  try {
    // Otherwise, the shared window covers the button that starts the recording.
    controller?.setFocusBehavior?.('no-focus-change');
  } catch {
    // A whole screen has no focus.
  }
  return stream;
}

/** An empty id, or one of a device that is gone, opens the default device. */
export function openDevice(device: 'camera' | 'microphone', id: string): Promise<MediaStream> {
  const open = (choice: MediaTrackConstraints): Promise<MediaStream> => {
    const video = { width: 1280, height: 720, frameRate: FRAMES_PER_S, ...choice };
    return navigator.mediaDevices.getUserMedia(device === 'camera' ? { video } : { audio: choice });
  };
  return opening(device, async () => {
    try {
      // Browsers may ignore an id that is not exact.
      return await open(id ? { deviceId: { exact: id } } : {});
    } catch (error) {
      if (id && ['OverconstrainedError', 'NotFoundError'].includes(nameOf(error))) return open({});
      throw error;
    }
  });
}

async function opening(device: Device, open: () => Promise<MediaStream>): Promise<MediaStream> {
  try {
    return await open();
  } catch (error) {
    throw new DeviceError(device, error);
  }
}

/** Returns true if a header is known to forbid the device. */
function isForbidden(device: Device): boolean {
  const { featurePolicy } = (window as ChromeWindow).document;
  return featurePolicy?.allowsFeature(device === 'screen' ? 'display-capture' : device) === false;
}

function explainDevice(device: Device, error: unknown): Explanation {
  const denied = { screen: m.record_screen_denied, camera: m.record_camera_denied, microphone: m.record_microphone_denied }[device]();
  if (isForbidden(device)) return explanation(denied, m.record_policy_hint());
  if (device === 'screen') return explanation(denied, m.record_screen_denied_hint());
  const isCamera = device === 'camera';
  switch (nameOf(error)) {
    case 'NotAllowedError':
    case 'SecurityError':
      return explanation(denied, m.record_denied_hint());
    case 'NotFoundError':
    case 'OverconstrainedError':
      return isCamera
        ? explanation(m.record_camera_missing(), m.record_camera_missing_hint())
        : explanation(m.record_microphone_missing(), m.record_microphone_missing_hint());
    default:
      return explanation(isCamera ? m.record_camera_busy() : m.record_microphone_busy(), m.record_busy_hint());
  }
}

/** In Firefox, not all of these errors are instances of `Error`. */
function nameOf(error: unknown): string {
  return typeof error === 'object' && error !== null && 'name' in error ? String(error.name) : '';
}

export function explanation(what: string, todo: string): Explanation {
  return { what, why: null, todo, reference: null };
}
