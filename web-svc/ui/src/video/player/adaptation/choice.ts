/** Decides which quality to load next, and when to give up a slow download. Pure. */

import type { Progress } from './download';

/** One quality of a video. */
export interface Rung {
  /** The expected bit rates of the video and the audio. */
  video_bps: number;
  audio_bps: number;
}

export interface Situation {
  line_bps: number;
  /** The speed of playback. */
  speed: number;
  buffered_s: number;
  segment_s: number;
}

/**
 * The share of the line that a quality may take, by the number of buffered segments. With an empty buffer, somebody waits
 * for the picture. Then the rest of the line fills the buffer for the next drop. A long buffer can pay for a better picture.
 */
const SHARES = [
  { segments: 0, share: 0.3 },
  { segments: 1, share: 0.75 },
  { segments: 7, share: 0.75 },
  { segments: 15, share: 1.1 },
] as const;
/** The present quality may take this much more, so that the picture does not change with every segment. */
const STAYING_FACTOR = 1.1;
/** The usual length of a segment, and the longest first one of a video whose keyframes are close. */
export const SEGMENT_S = 4;
const FIRST_SEGMENT_MAX_S = 6;

/** A younger download says little about its speed. */
const JUDGED_AFTER_S = 0.6;
/** A download is too slow if its rest takes this share of the buffer, or the time of this many segments. */
const SLOW_BUFFER_SHARE = 0.8;
const SLOW_SEGMENTS = 1.5;
/** A new request needs a new connection, so it must save at least this time. */
const SAVED_MIN_S = 0.5;
/** People notice a jump that is this much quicker. */
const NOTICED_S = 0.15;

/** The segments of a copied video can be long, because they follow the keyframes of its original. The video comes first in a manifest. */
export function segmentLength_s(manifest: string): number {
  const [, timescale, ticks] = /timescale="(\d+)"[^]*?<S [^>]*\bd="(\d+)"/.exec(manifest) ?? [];
  const first_s = Number(ticks) / Number(timescale);
  return first_s > FIRST_SEGMENT_MAX_S ? first_s : SEGMENT_S;
}

/** `rungs` begins with the lowest one. Returns undefined only if it is empty. */
export function chooseRung<T extends Rung>(rungs: T[], present: Rung | undefined, situation: Situation): T | undefined {
  const budget_bps = (situation.line_bps / situation.speed) * shareOfLine(situation.buffered_s / situation.segment_s);
  // A long segment has to arrive as a whole before the buffer ends.
  const stretch = Math.max(1, situation.segment_s / Math.max(SEGMENT_S, situation.buffered_s));
  const fits = (rung: T): boolean => {
    const isUpgrade = !present || rung.video_bps > present.video_bps;
    return rung.video_bps * stretch + rung.audio_bps <= budget_bps * (isUpgrade ? 1 : STAYING_FACTOR);
  };
  return rungs.filter(fits).at(-1) ?? rungs[0];
}

/** People wait for the whole first segment after a jump. That one is a rung lower if they notice the gain. */
export function rungAfterJump<T extends Rung>(rungs: T[], chosen: T, { line_bps, segment_s }: Situation): T {
  const lower = rungs[rungs.indexOf(chosen) - 1];
  return lower && (chosen.video_bps - lower.video_bps) * segment_s > line_bps * NOTICED_S ? lower : chosen;
}

/** Returns the rung that should replace a running download, or `present` if that should go on. */
export function rungInstead<T extends Rung>(rungs: T[], present: T, progress: Progress, situation: Situation): T {
  const { speed, buffered_s, segment_s } = situation;
  if (progress.elapsed_s < JUDGED_AFTER_S) return present;
  // The estimate of the line lags a sudden drop. The download itself shares the line with the audio.
  const line_bps = Math.min(situation.line_bps, (progress.loaded_bytes * 8) / progress.elapsed_s + present.audio_bps);
  const remaining_bits = (progress.total_bytes - progress.loaded_bytes) * 8;
  const allowed_s = Math.min(buffered_s * SLOW_BUFFER_SHARE, segment_s * SLOW_SEGMENTS) / speed;
  if (remaining_bits <= line_bps * allowed_s) return present;

  const lower = chooseRung(rungs, present, { ...situation, line_bps }) ?? present;
  const lower_bits = (progress.total_bytes * 8 * lower.video_bps) / present.video_bps;
  return remaining_bits - lower_bits > line_bps * SAVED_MIN_S ? lower : present;
}

function shareOfLine(buffered_segments: number): number {
  let below: (typeof SHARES)[number] = SHARES[0];
  for (const above of SHARES) {
    if (buffered_segments < above.segments) {
      const fraction = (buffered_segments - below.segments) / (above.segments - below.segments);
      return below.share + fraction * (above.share - below.share);
    }
    below = above;
  }
  return below.share;
}
