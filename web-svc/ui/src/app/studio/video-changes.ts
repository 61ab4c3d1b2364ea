/** Changes of the selected videos. They take effect at once, and most can be undone. */

import { audienceOf, type AudienceChoice } from '../../api/library/audiences';
import { deleteVideo, getVideo, restoreVideo, retryVideo } from '../../api/client';
import { changeVideos, SELECTION_MAX } from '../../api/library/collections';
import { explain, RequestFailed } from '../../api/problem';
import { canTranscribe, startTranscription } from '../../api/captions/transcription';
import { isTranscribing, type SharedWith, type Video, type VideoPatch } from '../../api/video';
import { intoChannel } from '../../library/channels/own-channel.svelte';
import type { VideoList } from '../../video/lists/video-list.svelte';
import { session } from '../../api/session.svelte';
import { toaster } from '../../utilities/toast.svelte';
import { m } from '../../paraglide/messages';

/** The server's limit for the videos of one ZIP file. */
const DOWNLOAD_MAX = 300;

/** Null stands for different visibilities. The people and groups are those that all videos have. */
export interface CommonAudience {
  visibility: Video['visibility'] | null;
  shared_with: SharedWith;
}

export function commonAudience(videos: Video[]): CommonAudience {
  const [first, ...others] = videos.map(audienceOf);
  const common = (field: keyof SharedWith): string[] =>
    first?.shared_with[field].filter((name) => others.every((other) => other.shared_with[field].includes(name))) ?? [];
  const visibility = first && others.every((other) => other.visibility === first.visibility) ? first.visibility : null;
  return { visibility, shared_with: { users: common('users'), groups: common('groups') } };
}

/** Applies the difference between two audiences, so that a video keeps the people whom the others do not have. */
export function audiencePatch(video: Video, before: CommonAudience, after: CommonAudience): Partial<AudienceChoice> {
  const changed = (field: keyof SharedWith): string[] => {
    const kept = audienceOf(video).shared_with[field].filter((name) => !before.shared_with[field].includes(name));
    return [...new Set([...kept, ...after.shared_with[field]])];
  };
  return { visibility: after.visibility ?? undefined, shared_with: { users: changed('users'), groups: changed('groups') } };
}

/** The actions of a list. */
export class VideoChanges {
  readonly #list: () => VideoList;
  readonly #onChange: () => void;

  constructor(list: () => VideoList, onChange: () => void) {
    this.#list = list;
    this.#onChange = onChange;
  }

  /** Saves a change of each video. Videos with the same change share a request. */
  async save(videos: Video[], patchOf: (video: Video) => VideoPatch): Promise<void> {
    const batches = new Map<string, string[]>();
    for (const video of videos) {
      const key = JSON.stringify(patchOf(video));
      batches.set(key, [...(batches.get(key) ?? []), video.id]);
    }
    for (const [key, ids] of batches) {
      for (let start = 0; start < ids.length; start += SELECTION_MAX) {
        this.show((await changeVideos(ids.slice(start, start + SELECTION_MAX), JSON.parse(key) as VideoPatch)).items);
      }
    }
  }

  /** Like `save`, and offers to undo it with the patches of `formerOf`. */
  async saveWithUndo(
    videos: Video[],
    patchOf: (video: Video) => VideoPatch,
    formerOf: (video: Video) => VideoPatch,
    text: string,
  ): Promise<void> {
    await this.save(videos, patchOf);
    toaster.show(text, () => this.save(videos, formerOf));
  }

  show(changed: Video[]): void {
    const [list, copies] = [this.#list(), new Map(changed.map((video) => [video.id, video]))];
    list.items = list.items.map((video) => copies.get(video.id) ?? video);
    this.#onChange();
  }

  /** Loads videos whose audience has changed through a loan. After an error, the list keeps the former audience. */
  async refresh(videos: Video[]): Promise<void> {
    await this.#each(videos, async ({ id }) => this.#list().replace(await getVideo(id)));
  }

  /** Shows videos that have entered or left a collection. Nobody can return videos to a collection that they do not know. */
  showMoved(before: Video[], moved: Video[]): void {
    this.show(moved);
    const undo = () => this.save(before, (video) => ({ collection: video.collection, ...audienceOf(video) }));
    toaster.show(m.studio_moved({ count: moved.length }), before.every((video) => !video.home || video.collection) ? undo : null);
  }

  /** Only administrators can take videos back. */
  async give(videos: Video[], owner: string, label: string): Promise<void> {
    await this.save(videos, () => ({ owner }));
    const putBack = videos.map(({ id }) => this.#list().remove(id));
    const undo = async (): Promise<void> => {
      for (const show of putBack.splice(0).reverse()) show();
      await this.save(videos, () => ({ owner: session.user?.name }));
    };
    toaster.show(m.studio_given({ count: videos.length, name: label }), session.isAdmin ? undo : null);
  }

  async setChannel(videos: Video[], isInChannel: boolean): Promise<void> {
    try {
      await this.save(videos, isInChannel ? intoChannel : () => ({ in_channel: false }));
      toaster.show(isInChannel ? m.channels_added({ count: videos.length }) : m.channels_taken_out({ count: videos.length }));
    } catch (error) {
      const { what, why } = explain(error);
      toaster.show(why ?? what);
    }
  }

  /** Leaves out unfinished uploads, which could not be restored. */
  async delete(videos: Video[]): Promise<void> {
    const deleted: { id: string; putBack: () => void }[] = [];
    const complete = videos.filter((video) => video.state !== 'uploading');
    const failure = await this.#each(complete, async ({ id }) => {
      await deleteVideo(id);
      deleted.push({ id, putBack: this.#list().remove(id) });
    });
    const undo = async (): Promise<void> => {
      for (const { id, putBack } of deleted.toReversed()) {
        await restoreVideo(id);
        deleted.pop();
        putBack();
      }
      this.#onChange();
    };
    const rest = failure ?? (complete.length < videos.length ? m.studio_uploads_stay() : '');
    toaster.show(`${m.studio_deleted({ count: deleted.length })} ${rest}`.trim(), deleted.length > 0 ? undo : null);
  }

  async retry(videos: Video[]): Promise<void> {
    const failed = videos.filter((video) => video.state === 'failed');
    const failure = await this.#each(failed, async (video) => {
      await retryVideo(video.id);
      this.#list().replace({ ...video, state: 'queued', progress: 0 });
    });
    // The list follows videos that are being processed.
    this.#list().follow();
    toaster.show(failure ?? m.studio_retried({ count: failed.length }));
  }

  /** Creates captions for the videos that have sound and no captions. Several videos wait behind new uploads. */
  async transcribe(videos: Video[]): Promise<void> {
    // A transcription that was stopped or has failed leaves a part of the captions.
    const lacksCaptions = ({ captions, transcription }: Video): boolean =>
      captions.every((caption) => caption.automatic && transcription?.state !== 'done');
    const wanted = videos.filter((video) => canTranscribe(video) && lacksCaptions(video) && !isTranscribing(video));
    let [started, refused] = [0, 0];
    const failure = await this.#each(wanted, async (video) => {
      try {
        this.#list().replace({ ...video, transcription: await startTranscription(video.id, undefined, wanted.length > 1) });
        started += 1;
      } catch (error) {
        if (!(error instanceof RequestFailed && error.problem.status === 409)) throw error;
        refused += 1;
      }
    });
    const skipped = videos.length - wanted.length;
    const parts = [
      started > 0 && m.studio_transcribing({ count: started }),
      skipped > 0 && m.studio_transcribe_skipped({ count: skipped }),
      refused > 0 && `${m.studio_transcribe_refused({ count: refused })} ${m.edit_speech_refused_hint()}`,
      failure,
    ];
    toaster.show(parts.filter(Boolean).join(' '));
  }

  /** Stops at the first error, and returns its text. */
  async #each(videos: Video[], action: (video: Video) => Promise<void>): Promise<string | null> {
    try {
      for (const video of videos) await action(video);
      return null;
    } catch (error) {
      return describe(error);
    } finally {
      this.#onChange();
    }
  }
}

function describe(error: unknown): string {
  const { what, why, todo } = explain(error);
  return `${what}. ${why ?? todo}`;
}

/** Shows the error of an action that has no form. */
export function reportFailure(error: unknown): void {
  toaster.show(describe(error));
}

/** Downloads one original, or several as a ZIP file. */
export function download(videos: Video[]): void {
  const complete = videos.filter((video) => video.download);
  const [first] = complete;
  if (!first) return toaster.show(m.studio_nothing_to_download());
  if (complete.length > DOWNLOAD_MAX) return toaster.show(m.studio_download_limit({ count: DOWNLOAD_MAX }));
  const href = complete.length === 1 ? first.download : `/api/v1/download?ids=${complete.map(({ id }) => id).join(',')}`;
  Object.assign(document.createElement('a'), { href, download: '' }).click();
}
