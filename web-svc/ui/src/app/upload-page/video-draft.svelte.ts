/** Title, description, tags and audience of a video while somebody writes them. Saves them without a button. */

import { audienceOf, isSameAudience, type AudienceChoice } from '../../api/library/audiences';
import { changeVideo } from '../../api/client';
import { explain, isOutdated, noAnswer, statusOf, type Explanation } from '../../api/problem';
import { tagsOf, type Video, type VideoPatch, type Visibility } from '../../api/video';
import { launch } from '../../utilities/routing/launch';
import { site } from '../../components/branding/site.svelte';
import { isWorthRetrying } from '../../video/file-sender/upload-request';
import { connection } from '../../api/offline/connection.svelte';
import { keepDetails, unsentDetails } from '../../api/offline/unsent-details';
import { oneAtATime } from '../../utilities/one-at-a-time';

export interface Details extends AudienceChoice {
  title: string;
  description: string;
  tags: string[];
}

const EMPTY: Details = { title: '', description: '', tags: [], visibility: 'private', shared_with: { users: [], groups: [] } };

const PAUSE_MS = 600;
const RETRY_MS = 3_000;

/** One change can concern thousands of selected videos. */
const inOrder = oneAtATime();

/** New videos are private, unless the site has another audience for them. In a launch, the course decides who can watch. */
function startingVisibility(): Visibility {
  return launch.token ? 'private' : (site.current.default_visibility ?? 'private');
}

function detailsOf(video: Video): Details {
  return { title: video.title, description: video.description, tags: tagsOf(video), ...audienceOf(video) };
}

export class VideoDraft {
  details: Details = $state.raw(EMPTY);
  error: Explanation | null = $state.raw(null);

  /** The person's own choices that the server does not have yet. */
  edits: Partial<Details> = {};

  /** The server's details. */
  #saved: Details = $state.raw(EMPTY);
  #id: string | null = $state(null);
  #isSaving = false;
  #isSending = false;
  #latest: Video | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(title: string, visibility: Visibility = startingVisibility()) {
    this.details = { ...EMPTY, title, visibility };
  }

  get isSaved(): boolean {
    return Object.keys(this.#changes()).length === 0;
  }

  /** Saves the details to this video from now on. `sent` are those that it already has. */
  attach(id: string, sent: Partial<Details>): void {
    this.#id = id;
    this.#saved = { ...this.#saved, ...sent };
    void this.save();
  }

  /** Continues with the details of a video that the server has already. */
  load(video: Video): void {
    this.#id = video.id;
    this.#saved = detailsOf(video);
    const unsent = unsentDetails(video);
    this.details = { ...this.#saved, ...(unsent?.isOutdated ? {} : unsent?.texts), ...this.edits };
    void this.save();
  }

  /** Takes the details that somebody has saved elsewhere. The person's unsaved description and tags join them. */
  follow(video: Video): void {
    this.#latest = video;
    if (this.#isSending || video.id !== this.#id) return;
    const [before, mine, theirs] = [this.#saved, this.#changes(), detailsOf(video)];
    const news: Partial<Details> = isSameAudience(theirs, before) ? {} : audienceOf(video);
    if (theirs.title !== before.title.trim()) news.title = theirs.title;
    if (theirs.description !== before.description.trim()) news.description = theirs.description;
    if (theirs.tags.join('\n') !== before.tags.join('\n')) news.tags = theirs.tags;
    this.#saved = { ...before, ...news };
    if (news.description && mine.description) news.description += `\n\n${mine.description}`;
    if (news.tags && mine.tags) news.tags = [...new Set([...news.tags, ...mine.tags.filter((tag) => !before.tags.includes(tag))])];
    this.details = { ...this.details, ...news };
  }

  /** The video has entered a collection, where it starts as private. */
  becomePrivate(): void {
    const audience = { visibility: EMPTY.visibility, shared_with: EMPTY.shared_with };
    delete this.edits.visibility;
    delete this.edits.shared_with;
    this.#saved = { ...this.#saved, ...audience };
    this.details = { ...this.details, ...audience };
  }

  /** The video is gone. Its details stay, for another try. */
  detach(): void {
    this.#id = null;
    this.#saved = { ...this.#saved, description: '', tags: EMPTY.tags, shared_with: EMPTY.shared_with };
  }

  /** Unlike `change`, it does not save. */
  takeEdits(part: Partial<Details>): void {
    this.details = { ...this.details, ...part };
    this.edits = { ...this.edits, ...part };
  }

  change(part: Partial<Details>): void {
    this.takeEdits(part);
    if (this.#id) this.#saveAfter(PAUSE_MS);
  }

  /** A video cannot be without a title. */
  restoreEmptyTitle(): void {
    if (!this.details.title.trim()) this.change({ title: this.#saved.title });
  }

  async save(): Promise<void> {
    clearTimeout(this.#timer);
    if (!this.#id || this.isSaved) return;
    keepDetails(this.#id, this.details, this.#saved);
    if (this.#isSaving) return;
    this.#isSaving = true;
    this.error = null;
    try {
      await inOrder(() => this.#send());
      // Somebody may have gone on typing.
      if (!this.isSaved) this.#saveAfter(PAUSE_MS);
    } catch (error) {
      if (isOutdated(error)) this.#startOver();
      if (isWorthRetrying(statusOf(error))) this.#saveAfter(RETRY_MS);
      else this.error = explain(error);
    }
    this.#isSaving = false;
  }

  async #send(): Promise<void> {
    const id = this.#id;
    const changes = this.#changes();
    const sent = this.details;
    if (!id || this.isSaved) return;
    if (connection.isLost) throw noAnswer();
    this.#isSending = true;
    await changeVideo(id, changes).finally(() => (this.#isSending = false));
    this.#saved = { ...sent, title: changes.title ?? this.#saved.title };
    keepDetails(id, this.details, this.#saved);
    if (this.isSaved) this.edits = {};
  }

  /** The video has changed elsewhere. The person has to see that before they choose its audience again. */
  #startOver(): void {
    this.details = { ...this.details, visibility: this.#saved.visibility, shared_with: this.#saved.shared_with };
    if (this.#latest) this.follow(this.#latest);
    this.edits = {};
    this.#saveAfter(RETRY_MS);
  }

  #saveAfter(pause_ms: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.save(), pause_ms);
  }

  /** The differences to what the server has. */
  #changes(): VideoPatch {
    const [now, saved] = [this.details, this.#saved];
    const changes: VideoPatch = {};
    const title = now.title.trim();
    if (title && title !== saved.title.trim()) changes.title = title;
    if (now.description.trim() !== saved.description.trim()) changes.description = now.description.trim();
    if (now.tags.join('\n') !== saved.tags.join('\n')) changes.tags = now.tags;
    if (now.visibility !== saved.visibility) changes.visibility = now.visibility;
    if (now.shared_with !== saved.shared_with) changes.shared_with = now.shared_with;
    return changes;
  }
}
