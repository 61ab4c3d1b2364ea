/** The figures, the order and the months of a person's videos. */

import { api, bodyOf } from '../../api/operations';
import type { components } from '../../api/schema';
import { dateOf, type Video } from '../../api/video';
import { formatMonth } from '../../utilities/format';
import type { StudioFilters } from '../../utilities/routing/route';

export type OwnVideos = components['schemas']['OwnVideos'];

export interface Section {
  /** Null if the list is not sorted by the time of the recording. */
  month: string | null;
  videos: Video[];
}

export function getOwnVideos(): Promise<OwnVideos> {
  return bodyOf(api.GET('/api/v1/my-videos', { params: { query: { inherited: true } } }));
}

export function isByRecording(sort: StudioFilters['sort']): boolean {
  return sort === 'recorded' || sort === 'recorded-oldest';
}

/** Sorts again, because somebody may have edited a date since the server sorted the list. */
export function sectionsOf(videos: Video[], sort: StudioFilters['sort']): Section[] {
  if (!isByRecording(sort)) return [{ month: null, videos }];
  const direction = sort === 'recorded' ? -1 : 1;
  const sections: Section[] = [];
  for (const video of videos.toSorted((a, b) => direction * (Date.parse(dateOf(a)) - Date.parse(dateOf(b))))) {
    const [month, last] = [formatMonth(dateOf(video)), sections.at(-1)];
    if (last?.month === month) last.videos.push(video);
    else sections.push({ month, videos: [video] });
  }
  return sections;
}
