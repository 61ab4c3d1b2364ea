/** The texts, the tags, the times and the audience of a video while somebody edits them. */

import { audienceOf, type AudienceChoice } from '../../api/library/audiences';
import { changeVideo, getVideo } from '../../api/client';
import { explain, isConflict, isOutdated, type Explanation } from '../../api/problem';
import { generationOf, type Video, type VideoPatch } from '../../api/video';
import { Attempt } from '../../api/attempt.svelte';
import { toaster } from '../../utilities/toast.svelte';
import { keepDetails, unsentDetails } from '../../api/offline/unsent-details';
import { m } from '../../paraglide/messages';

type Facts = Pick<Video, 'tags' | 'recorded_at' | 'available_from' | 'available_until'>;
type Details = Pick<Video, 'title' | 'description' | 'visibility' | 'shared_with'> & Facts;

/** Other changes, such as a cut, also give the video a new tag. So saving may need several attempts. */
const TRIES_MAX = 5;

/** After a failure that the person has seen, leaving waits only this long for another attempt. The form keeps its text. */
const LAST_TRY_MS = 2_000;

/** Forms that somebody has left although they could not be saved, by the id of the video. */
const unsaved = new Map<string, DetailsForm>();

export class DetailsForm {
  title: string = $state('');
  description: string = $state('');
  audience: AudienceChoice = $state.raw({ visibility: 'private', shared_with: { users: [], groups: [] } });
  facts: Facts = $state.raw(factsOf({}));
  /** The version that somebody else saved in the meantime. */
  newer: Video | null = $state.raw(null);
  readonly saving: Attempt = new Attempt();

  /** The video as it was loaded. Later changes of the video must not overwrite what somebody types. */
  #base: Video;
  /** The version of the video whose times the typed chapters have. */
  #generation: number | undefined;
  #running: Promise<boolean> | null = null;
  /** True if the person has seen why the form could not be saved. */
  #isExplained = false;

  constructor(start: Video) {
    this.#base = start;
    this.reset();
    const unsent = unsentDetails(start);
    Object.assign(this, unsent?.texts);
    if (unsent?.isOutdated) this.newer = start;
  }

  /** Returns the form with the changes that somebody could not save before, or else a new one. */
  static open(start: Video): DetailsForm {
    const { id } = start;
    const kept = unsaved.get(id);
    unsaved.delete(id);
    // The last attempt may have succeeded after all.
    if (!kept?.isUnsaved) return new DetailsForm(start);
    // Saving may work now, so do not show the old error.
    kept.saving.error = null;
    kept.#isExplained = false;
    return kept;
  }

  get isUnsaved(): boolean {
    return !isSame(this.#typed, this.#base);
  }

  /** Lets the typed texts outlast this tab. */
  keepTexts(): void {
    // The kept texts must go on naming the former version, until the person has decided.
    if (!this.newer) keepDetails(this.#base.id, this.#typed, this.#base);
  }

  /** Takes the chapters of a new version, such as a cut. If somebody has typed a description, saving shows the conflict instead. */
  followDescription(latest: Video): void {
    const { description, playback } = latest;
    if (this.description !== this.#base.description) return;
    this.#base = { ...this.#base, description, playback };
    this.#generation = generationOf(latest);
    this.description = description;
  }

  /** Shows the last known version of the video again. */
  reset(): void {
    const video = this.#base;
    this.title = video.title;
    this.description = video.description;
    this.#generation = generationOf(video);
    this.audience = audienceOf(video);
    this.facts = factsOf(video);
    this.newer = null;
  }

  /**
   * A second call joins the running attempt, because somebody may press the back button meanwhile. Then it saves what they have
   * typed during that attempt.
   */
  async save(): Promise<boolean> {
    if (this.#running) {
      const isSaved = await this.#running;
      if (!isSaved || !this.isUnsaved) return isSaved;
    }
    this.#running ??= this.#saveOnce().finally(() => (this.#running = null));
    return this.#running;
  }

  /** Returns false if the person has not seen yet why the form cannot be saved. */
  async saveBeforeLeaving(): Promise<boolean> {
    // Only the person can decide to replace what somebody else has changed.
    if (!this.isUnsaved || this.newer) return true;
    if (!this.#isExplained) return this.save();
    await Promise.race([this.save(), new Promise((resolve) => setTimeout(resolve, LAST_TRY_MS))]);
    return true;
  }

  /** Call this when the form disappears. Returns true if it keeps unsaved changes for the next time. */
  close(): boolean {
    const { isUnsaved } = this;
    if (isUnsaved) unsaved.set(this.#base.id, this);
    return isUnsaved;
  }

  /** The video as the form shows them. */
  get #typed(): Details {
    return { title: this.title.trim() || this.#base.title, description: this.description.trim(), ...this.audience, ...this.facts };
  }

  async #saveOnce(): Promise<boolean> {
    this.newer = null;
    const isSaved = (await this.saving.run(() => this.#saveUnlessOutdated(), (failure) => this.#explain(failure))) && !this.newer;
    this.#isExplained = !isSaved;
    if (isSaved) toaster.show(m.edit_saved());
    return isSaved;
  }

  /** The server cannot move chapters to another file. The person checks them, and the next attempt is for that file. */
  #explain(failure: unknown): Explanation {
    const latest = generationOf(this.#base);
    if (!isConflict(failure) || !this.#generation || latest === this.#generation) return explain(failure);
    this.#generation = latest;
    return { what: m.edit_other_file(), why: null, todo: m.edit_other_file_hint(), reference: null };
  }

  /** If somebody else has changed the texts in the meantime, the page shows them and keeps what was typed. */
  async #saveUnlessOutdated(): Promise<void> {
    const { id } = this.#base;
    for (let attempt = 1; ; attempt += 1) {
      try {
        const sent = this.#typed;
        const { etag } = await changeVideo(id, patchOf(sent, this.#base), this.#base.etag, this.#generation);
        this.#base = { ...this.#base, ...sent, etag };
        this.keepTexts();
        return;
      } catch (failure) {
        if (!isOutdated(failure) || attempt >= TRIES_MAX) throw failure;
      }
      const latest = await getVideo(id);
      if (generationOf(latest) !== this.#generation) this.followDescription(latest);
      const before = this.#base;
      this.#base = latest;
      // Processing finds the time of the recording. That is no conflict, and must not replace a typed time.
      const { recorded_at } = this.#base;
      if (this.facts.recorded_at === factsOf(before).recorded_at) this.facts = factsOf({ ...this.facts, recorded_at });
      if (!isSame({ ...before, recorded_at }, this.#base)) {
        this.newer = this.#base;
        return;
      }
    }
  }
}

/** During an upgrade, an older web service may answer, which sends none of them. */
function factsOf({ tags = [], recorded_at = null, available_from = null, available_until = null }: Partial<Facts>): Facts {
  return { tags, recorded_at, available_from, available_until };
}

/** Leaves out unchanged facts, which an older web service would refuse. */
function patchOf({ tags, recorded_at, available_from, available_until, ...others }: Details, base: Video): VideoPatch {
  const before = factsOf(base);
  return {
    ...others,
    tags: JSON.stringify(tags) === JSON.stringify(before.tags) ? undefined : tags,
    recorded_at: recorded_at === before.recorded_at ? undefined : recorded_at,
    available_from: available_from === before.available_from ? undefined : available_from,
    available_until: available_until === before.available_until ? undefined : available_until,
  };
}

/** The server writes times in another form than the page. */
function comparable(details: Details): string {
  const { tags, recorded_at, available_from, available_until } = factsOf(details);
  const times = [recorded_at, available_from, available_until];
  return JSON.stringify([audienceOf(details), tags, times.map((time) => time && Date.parse(time))]);
}

function isSame(a: Details, b: Details): boolean {
  return a.title.trim() === b.title.trim() && a.description.trim() === b.description.trim() && comparable(a) === comparable(b);
}
