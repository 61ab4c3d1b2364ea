/** The parameters that only embedded players have. The router leaves them out, because every page loads it. */

import { parseStart } from '../../utilities/routing/route';

/** The address gives the first values. Later changes last for all videos of a collection. */
export interface FrameOptions {
  readonly end_s?: number;
  loop: boolean;
  /** Without it, the player decides. */
  muted?: boolean;
  volume?: number;
}

export function parseOptions(search: string, of: 'video' | 'collection'): FrameOptions {
  const query = new URLSearchParams(search);
  const end_s = of === 'video' ? parseStart(query.get('end')) : undefined;
  return { end_s, loop: query.get('loop') === '1', muted: query.get('muted') === '1' || undefined };
}
