/** The chapters of a video, from the time stamps in its description. */

import type { components } from '../../api/schema';

export type Chapter = components['schemas']['Chapter'];

export function chapterAt(chapters: Chapter[], time_s: number): Chapter | undefined {
  // Players stop a few milliseconds before the position that was asked for.
  return chapters.findLast((chapter) => chapter.start_ms <= time_s * 1000 + 50);
}

/** How far into a chapter the key for the previous one still returns to its beginning. */
const RESTART_S = 3;

/** The beginning of the next (1) or the previous (-1) chapter. */
export function neighbourStart_s(chapters: Chapter[], time_s: number, step: 1 | -1): number | null {
  const starts = chapters.map((chapter) => chapter.start_ms / 1000);
  const found = step > 0 ? starts.find((start) => start > time_s + 0.1) : starts.findLast((start) => start < time_s - RESTART_S);
  return found ?? (step > 0 ? null : (starts[0] ?? null));
}

/** Shows the chapters on the seek bar, which reads them from a text track. Returns a function that removes them. */
export function addChapterTrack(media: HTMLVideoElement, chapters: Chapter[], duration_s: number): () => void {
  // Browsers cannot remove such a track, so there is one for the life of the element.
  const track = [...media.textTracks].find(({ kind }) => kind === 'chapters') ?? media.addTextTrack('chapters');
  track.mode = 'hidden';
  const cues = chapters.map(({ start_ms, title }, i) => {
    const end_s = (chapters[i + 1]?.start_ms ?? duration_s * 1000) / 1000;
    return new VTTCue(start_ms / 1000, end_s, title.replaceAll('&', '&amp;').replaceAll('<', '&lt;'));
  });
  for (const cue of cues) track.addCue(cue);
  return () => {
    for (const cue of cues) track.removeCue(cue);
  };
}
