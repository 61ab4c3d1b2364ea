/** The unsaved changes of the editor, which the browser keeps. They hold only the changed lines, because a file can have 2 MiB. */

import { keep, readKept } from '../../api/offline/kept-work';
import type { TextKind } from '../../api/video';
import type { Draft, Edit } from './editor/model/caption-draft';

/** The captions or the descriptions of a video in one language. */
export interface Track {
  id: string;
  of: TextKind;
  language: string;
}

export interface KeptDraft {
  /** The version of the video whose times the changes have. */
  generation: number | undefined;
  /** The version of the texts that the person has seen. */
  etag: string | undefined;
  edits: Edit[];
  chapters: string | null;
}

/** Lets lists follow the storage. */
let lastChange = $state.raw({});

export function readEdits(track: Track): KeptDraft | null {
  void lastChange;
  return readKept(keyOf(track));
}

/** Null removes the draft. Returns false if the browser has no room. */
export function keepEdits(track: Track, draft: Draft | null): boolean {
  const kept: KeptDraft | null = draft && {
    generation: draft.version.generation,
    etag: draft.version.caption?.etag,
    edits: [...draft.edits.values()],
    chapters: draft.chapters,
  };
  lastChange = {};
  return keep(keyOf(track), kept);
}

function keyOf({ id, of, language }: Track): string {
  return `texts:${id}:${of}:${language}`;
}
