/** Reads and changes the DASH manifest of a video while it grows. */

import type shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';

/**
 * Shaka takes a growing video for a live stream, and guesses from the clock how much of it exists. With these values, people
 * can jump to any time, and playback waits for the parts that are missing.
 */
export function openWholeLength({ attributes }: shaka.extern.xml.Node, duration_s: number): void {
  if (attributes.type !== 'dynamic' || !duration_s) return;
  // The sound may be a little longer.
  attributes.mediaPresentationDuration = `PT${duration_s + 1}S`;
  attributes.availabilityStartTime = '2000-01-01T00:00:00Z';
  attributes.suggestedPresentationDelay = 'PT0S';
}

/** Returns the length of the shortest track in a manifest. Audio and video grow independently, and playback needs both. */
export function listed_s(node: shaka.extern.xml.Node | string): number {
  if (typeof node === 'string') return Infinity;
  if (node.tagName !== 'SegmentTemplate') return Math.min(...node.children.map(listed_s));
  const segments: shaka.extern.xml.Node[] = node.children[0]?.children ?? [];
  const ticks = segments.reduce((sum, { attributes: { d, r = 0 } }) => sum + Number(d) * (Number(r) + 1), 0);
  return ticks / Number(node.attributes.timescale);
}
