/** The slides that the server has found in a video. */

import { request, videoUrl } from '../../api/client';
import type { components } from '../../api/schema';
import type { Video } from '../../api/video';

export type Slide = components['schemas']['Slide'];

/** Guests have no session, so the address begins with the grant of the video's media. */
export function slidesUrl({ id, playback }: Video): string {
  return `${playback?.hls.match(/^\/g\/[^/]+/)?.[0] ?? ''}${videoUrl(id)}/slides`;
}

export async function loadSlides(url: string, signal: AbortSignal): Promise<Slide[]> {
  const response = await request(url, { signal });
  return ((await response.json()) as components['schemas']['Slides']).items;
}

/** The index of the slide that the video shows, or -1. */
export function slideAt(slides: Slide[], time_s: number): number {
  // Players stop a few milliseconds before the position that was asked for.
  return slides.findLastIndex(({ start_ms, end_ms }) => start_ms <= time_s * 1000 + 50 && time_s * 1000 <= end_ms);
}
