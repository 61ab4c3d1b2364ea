/** Reads what the browser knows about its line and its screen. It needs no player. */

import { readChoice } from '../../../utilities/storage';
import { firstRate_bps } from './first-rate';
import { usefulSizes, type Size } from './useful-sizes';

export const RATE_KEY = 'line rate';

/** Only Chromium has this information. */
interface Connection {
  saveData?: boolean;
  /** In Mb/s. */
  downlink?: number;
}

export function connection(): Connection {
  return (navigator as { connection?: Connection }).connection ?? {};
}

export function guessedRate_bps(): number {
  const files = performance.getEntriesByType('resource') as PerformanceResourceTiming[];
  const scripts = files.filter(({ name }) => name.endsWith('.js'));
  return firstRate_bps({ remembered: readChoice(RATE_KEY), scripts, downlink_mbps: connection().downlink }, Date.now());
}

export function usefulHere<T extends Size>(sizes: T[]): T[] {
  const pixels = { width: screen.width * devicePixelRatio, height: screen.height * devicePixelRatio };
  return usefulSizes(sizes, pixels, connection().saveData ?? false);
}
