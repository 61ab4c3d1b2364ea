/** Guesses the rate of the line before the first segment. Pure. */

const UNKNOWN_BPS = 1_000_000;
/** After this time, the device is often in another network. */
const REMEMBERED_MS = 24 * 3600 * 1000;
/** The time of a smaller file shows mostly the latency. */
const LARGE_BYTES = 60_000;

type FileTiming = Pick<PerformanceResourceTiming, 'requestStart' | 'responseEnd' | 'transferSize'>;

export interface Clues {
  /** The result of `rememberedText` in an earlier visit. */
  remembered: string | null;
  /** The scripts that the page has loaded. */
  scripts: FileTiming[];
  /** The browser's own guess, which is about other servers. */
  downlink_mbps: number | undefined;
}

export function rememberedText(rate_bps: number, now_ms: number): string {
  return `${Math.round(rate_bps)} ${now_ms}`;
}

export function firstRate_bps({ remembered, scripts, downlink_mbps }: Clues, now_ms: number): number {
  const guess_bps = downlink_mbps ? downlink_mbps * 1_000_000 : UNKNOWN_BPS;
  return rememberedRate_bps(remembered, now_ms) ?? scriptRate_bps(scripts) ?? guess_bps;
}

function rememberedRate_bps(remembered: string | null, now_ms: number): number | null {
  const [rate_bps = NaN, saved_ms = NaN] = (remembered ?? '').split(' ').map(Number);
  return rate_bps > 0 && now_ms - saved_ms < REMEMBERED_MS ? rate_bps : null;
}

/** The rate while the largest script was loading. Later ones may share the line with segments. Scripts from the cache have no size. */
function scriptRate_bps(scripts: FileTiming[]): number | null {
  const [large] = [...scripts].sort((a, b) => b.transferSize - a.transferSize);
  if (!large || large.transferSize < LARGE_BYTES) return null;
  const meanwhile = scripts.filter(({ responseEnd }) => responseEnd > large.requestStart && responseEnd <= large.responseEnd);
  const bytes = meanwhile.reduce((sum, { transferSize }) => sum + transferSize, 0);
  return (bytes * 8 * 1000) / Math.max(1, large.responseEnd - large.requestStart);
}
