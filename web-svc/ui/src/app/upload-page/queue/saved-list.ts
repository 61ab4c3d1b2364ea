/** Remembers the list of a tab while a file is missing, so that a later visit can name it. Browsers do not keep the files themselves. */

import { getVideo } from '../../../api/client';
import { keep, keptKeys, newKey, readKept } from '../../../api/offline/kept-work';
import type { Explanation } from '../../../api/problem';
import { session } from '../../../api/session.svelte';
import type { Visibility } from '../../../api/video';
import { forgetUpload, idsInOtherTabs, listUploads, type UnfinishedUpload } from '../../../video/file-sender/unfinished-uploads';
import { findOffset } from '../../../video/file-sender/upload-request';
import { UploadItem } from '../upload-item.svelte';
import type { Details } from '../video-draft.svelte';
import { inSlices } from './in-slices';
import { untilAnswered } from './until-answered';
import { notAdded } from '../after-upload';

/** The names are short, because browsers store only a few megabytes. */
interface Row {
  name: string;
  bytes: number;
  who: Visibility;
  home?: string;
  /** The video, if the file has arrived. */
  id?: string;
  wasThere?: true;
  /** True if the video had failed, or was still being checked. */
  isUnsure?: true;
  date_ms?: number;
  /** The sentences about captions that the video does not have. */
  notes?: string[];
  edits?: Partial<Details>;
  refusal?: Explanation;
}

const PREFIX = 'uploads:';
export const OWN_LIST = newKey(PREFIX);

/** Returns false if the browser cannot store the list. */
export function saveList(items: UploadItem[]): boolean {
  const isComplete = items.every((item) => item.outcome === 'arrived' && !item.isCompared);
  return keep(OWN_LIST, isComplete ? null : items.map(rowOf)) || isComplete;
}

/** Takes over the lists and the unfinished uploads of closed tabs. Save the own list right afterwards. */
export async function takeEarlierItems(): Promise<UploadItem[]> {
  const lists = keptKeys(PREFIX);
  const uploads = listUploads(session.user?.id ?? null);
  if (lists.length + uploads.length === 0) return [];
  const elsewhere = await idsInOtherTabs();
  const begun = await Promise.all(uploads.filter(({ id }) => !elsewhere.has(id)).map(findInterrupted));
  const abandoned = lists.filter((key) => !elsewhere.has(key));
  const rows = abandoned.flatMap((key) => readKept<Row[]>(key) ?? []);
  const items: UploadItem[] = [];
  await inSlices(rows, async (row) => {
    const item = itemOf(row, begun);
    // Without its video, the row would count as arrived.
    if (row.isUnsure) await item.reload();
    items.push(item);
  });
  for (const key of abandoned) keep(key, null);
  return [...items, ...begun];
}

function rowOf(item: UploadItem): Row {
  const { details, edits } = item.draft;
  const row: Row = { name: item.name, bytes: item.size_bytes, who: details.visibility, home: item.collection ?? undefined };
  if (item.stage === 'received' && item.id && !item.isCompared) row.id = item.id;
  else if (item.isRefused && item.error) row.refusal = item.error;
  else if (Object.keys(edits).length > 0) row.edits = edits;
  if (row.id && item.wasThere) row.wasThere = true;
  if (row.id && item.outcome !== 'arrived') row.isUnsure = true;
  if (!row.id) row.date_ms = item.modified_ms;
  const notes = row.id || item.captions.length === 0 ? item.captionProblems : item.captions.map(notAdded);
  if (notes.length > 0) row.notes = notes;
  return row;
}

/** Removes the row's upload from `begun`, if it has one. */
function itemOf(row: Row, begun: UploadItem[]): UploadItem {
  if (row.refusal) return Object.assign(UploadItem.refused(row.name, row.bytes, row.refusal), { collection: row.home ?? null });
  const index = row.id ? -1 : begun.findIndex(({ name, size_bytes }) => name === row.name && size_bytes === row.bytes);
  const [upload] = index < 0 ? [] : begun.splice(index, 1);
  const item = upload ?? UploadItem.remembered(row.name, row.bytes, row.id ?? null);
  if (!item.latest) {
    item.collection = row.home ?? null;
    item.draft.details = { ...item.draft.details, visibility: row.who };
  }
  item.wasThere = Boolean(row.wasThere);
  item.modified_ms = row.date_ms;
  item.captionProblems = row.notes ?? [];
  if (row.edits) item.draft.takeEdits(row.edits);
  void item.draft.save();
  return item;
}

async function findInterrupted(upload: UnfinishedUpload): Promise<UploadItem> {
  try {
    const video = await untilAnswered(() => getVideo(upload.id));
    // The server soon forgets the offset of a finished upload.
    const sent_bytes = video.state === 'uploading' ? await untilAnswered(() => findOffset(upload.id)) : upload.size_bytes;
    return UploadItem.interrupted(upload, sent_bytes, video);
  } catch {
    forgetUpload(upload.id);
    return UploadItem.remembered(upload.name, upload.size_bytes, null);
  }
}
