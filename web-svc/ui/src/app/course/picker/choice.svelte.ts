/** The instructor's choice. It outlives the picker's page, which they leave to upload or to record. */

import { changeVideo, getVideo } from '../../../api/client';
import { PICKS_MAX, sendPicks, type Picks } from '../../../api/site/lti';
import type { Video } from '../../../api/video';
import { postForm } from '../../../site/lti/post-form';

class Choice {
  ids: string[] = $state.raw([]);
  counts: boolean = $state(false);
  onlyWhenFinished: boolean = $state(false);
  /** The time of the newest own video that the picker has shown. Null before its first list. */
  #newest_ms: number | null = null;

  toggle(id: string, multiple: boolean): void {
    if (!multiple) this.ids = [id];
    else this.ids = this.ids.includes(id) ? this.ids.filter((other) => other !== id) : [...this.ids, id];
  }

  /** Selects the videos that the person has added since the last list. */
  takeNew(own: Video[], multiple: boolean): void {
    const time_ms = (video: Video): number => Date.parse(video.created_at);
    const added = own.filter((video) => time_ms(video) > (this.#newest_ms ?? Infinity)).map(({ id }) => id);
    this.#newest_ms = Math.max(this.#newest_ms ?? 0, ...own.map(time_ms));
    if (added.length > 0) this.ids = multiple ? [...new Set([...this.ids, ...added.toReversed()])].slice(0, PICKS_MAX) : added.slice(0, 1);
  }
}

export const choice = new Choice();

export const isDraft = (video: Video): boolean => video.audience?.withheld === 'draft';

/** Returns to the platform's editor. Recordings are released first, because learners could not watch them otherwise. */
export async function finishPicking(picks: Partial<Picks>): Promise<void> {
  const { videos = [], whole_course = false, counts = false, only_when_finished } = picks;
  for (const id of videos) {
    if (isDraft(await getVideo(id))) await changeVideo(id, { released: true });
  }
  // An older web service refuses a field that it does not know.
  const grading = counts && only_when_finished ? { counts, only_when_finished } : { counts };
  const { return_url, jwt } = await sendPicks({ videos, whole_course, ...grading });
  postForm(return_url, { JWT: jwt });
}
