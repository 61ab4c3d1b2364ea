/** Tells the kinds of a player's errors apart. */

import shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';

export interface Failure {
  kind: 'network' | 'browser';
  /** Names the cause for a bug report. */
  detail: string;
  /** The server does not know the address, or does not know it any more. New addresses may help. */
  isMissing: boolean;
}

export function failureOf(error: unknown): Failure {
  const code = typeof error === 'object' && error !== null && 'code' in error ? Number(error.code) : 0;
  const kind = isAboutNetwork(error) ? 'network' : 'browser';
  return { kind, detail: code ? String(code) : String(error), isMissing: isAboutMissing(error) };
}

/** The server is full, and has asked the player to wait. */
export function isBusy(error: unknown): boolean {
  return error instanceof shaka.util.Error && isAboutManifest(error) && String(error.data[2]).includes('"busy":true');
}

/** Another video was opened, or the page has gone. */
export function isInterrupted(error: unknown): boolean {
  return error instanceof shaka.util.Error && error.code === shaka.util.Error.Code.LOAD_INTERRUPTED;
}

export function isAboutNetwork(error: unknown): boolean {
  return error instanceof shaka.util.Error && error.category === shaka.util.Error.Category.NETWORK;
}

/** Shaka retries these by itself and reports them for the record. */
export function isRecoverable(error: unknown): boolean {
  return error instanceof shaka.util.Error && error.severity === shaka.util.Error.Severity.RECOVERABLE;
}

/** A browser that plays HLS itself does not say why it failed, so this may always be the reason. */
export function isAboutMissing(error: unknown): boolean {
  if (!(error instanceof shaka.util.Error)) return error instanceof MediaError;
  return error.code === shaka.util.Error.Code.BAD_HTTP_STATUS && error.data[1] === 404;
}

/** While a video grows, shaka would ask for a missing manifest for ever. */
export function isAboutManifest(error: unknown): boolean {
  return error instanceof shaka.util.Error && error.data[4] === shaka.net.NetworkingEngine.RequestType.MANIFEST;
}
