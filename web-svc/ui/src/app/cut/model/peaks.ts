/** Reads the waveform of a video: its height in a range, and the silence at its ends. */

import type { Waveform } from '../../../api/library/editing';
import { clamp } from './parts';

/** Peaks are square roots of amplitudes, so this share is 21 dB below the loud parts. */
const SILENT_SHARE = 0.3;
/** Below -56 dB, everything is silence. Above -30 dB, nothing is. */
const SILENT_LIMITS = [10, 45] as const;
/** Shorter sounds are clicks, such as the one that starts a recording. */
const SOUND_MIN_MS = 120;
/** Words begin and end softly. */
const MARGIN_MS = 400;

/** The highest peak in a range, or 0 if its pieces have not arrived. */
export function highestPeak(pieces: Waveform[], from_ms: number, to_ms: number): number {
  let highest = 0;
  for (const { start_ms, interval_ms, peaks } of pieces) {
    const end = Math.min(peaks.length, Math.ceil((to_ms - start_ms) / interval_ms));
    for (let i = Math.max(0, Math.floor((from_ms - start_ms) / interval_ms)); i < end; i += 1) {
      highest = Math.max(highest, peaks[i] ?? 0);
    }
  }
  return highest;
}

/** The level that only one peak in a hundred exceeds. */
export function loudLevel(pieces: Waveform[]): number {
  const peaks = Uint8Array.from(pieces.flatMap((piece) => piece.peaks)).sort();
  return peaks[Math.floor(peaks.length * 0.99)] ?? 0;
}

/** The time from shortly before the first sound until shortly after the last one. Null if everything is silent. */
export function findSound(pieces: Waveform[]): { start_ms: number; end_ms: number } | null {
  const silent = clamp(loudLevel(pieces) * SILENT_SHARE, ...SILENT_LIMITS);
  let first_ms: number | null = null;
  let last_ms = 0;
  let since_ms: number | null = null;
  for (const { start_ms, interval_ms, peaks } of pieces) {
    for (const [i, peak] of peaks.entries()) {
      const at_ms = start_ms + i * interval_ms;
      since_ms = peak > silent ? (since_ms ?? at_ms) : null;
      if (since_ms === null || at_ms + interval_ms - since_ms < SOUND_MIN_MS) continue;
      first_ms ??= since_ms;
      last_ms = at_ms + interval_ms;
    }
  }
  return first_ms === null ? null : { start_ms: Math.max(0, first_ms - MARGIN_MS), end_ms: last_ms + MARGIN_MS };
}
