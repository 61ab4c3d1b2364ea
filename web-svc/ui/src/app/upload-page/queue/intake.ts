/** Decides for each chosen file if it is new, continues a row of the list, or may be in the list already. */

import { launch } from '../../../utilities/routing/launch';
import type { ChosenVideo, FileGroup } from '../collect/file-groups';
import { Folder } from '../collect/folder';
import { UploadItem } from '../upload-item.svelte';
import { inSlices } from './in-slices';
import { haveSameBytes } from '../../../video/file-sender/file-content';
import { sendCaptions } from '../after-upload';
import { findCopies } from './copies';

export interface Candidate extends ChosenVideo {
  collection: string | null;
  folder: Folder | null;
}

export interface Match {
  item: UploadItem;
  candidate: Candidate;
}

interface Intake {
  added: UploadItem[];
  /** These rows wait for their file. */
  continued: Match[];
  /** These rows have a file of the same name and size. Only the content can tell if it is the same one. */
  similar: Match[];
}

/** Without a `collection`, each folder becomes one. */
export async function sortIn(groups: FileGroup[], items: UploadItem[], collection: string | null): Promise<Intake> {
  const rows = items.filter((item) => !collection || item.collection === collection);
  const byName = indexByName(rows);
  const begun = rows.filter((item) => item.needsFile && item.sent_bytes > 0);
  const intake: Intake = { added: [], continued: [], similar: [] };
  const unknown: Candidate[] = [];
  const claimed = new Set<UploadItem>();

  const claim = async (candidate: Candidate, choices: UploadItem[]): Promise<boolean> => {
    for (const item of choices) {
      if (claimed.has(item) || (item.needsFile && !(await item.canContinueWith(candidate.file)))) continue;
      claimed.add(item);
      if (item.collection) candidate.folder?.listedHomes.add(item.collection);
      (item.needsFile ? intake.continued : intake.similar).push({ item, candidate });
      return true;
    }
    return false;
  };

  await inSlices(candidatesOf(groups, collection), async (candidate) => {
    const { name, size } = candidate.file;
    if (!(await claim(candidate, byName.get(keyOf(name, size)) ?? []))) unknown.push(candidate);
  });
  // Phones rename files. This comes second, because files can begin alike, and the name then tells them apart.
  await inSlices(unknown, async (candidate) => {
    if (!(await claim(candidate, begun))) intake.added.push(UploadItem.of(candidate));
  });
  return intake;
}

function candidatesOf(groups: FileGroup[], collection: string | null): Candidate[] {
  return groups.flatMap(({ folder: name, videos }) => {
    // A launch cannot create collections.
    const folder = name === null || collection || launch.token ? null : new Folder(name, videos);
    return videos.map((video) => ({ ...video, collection, folder }));
  });
}

function indexByName(items: UploadItem[]): Map<string, UploadItem[]> {
  const index = new Map<string, UploadItem[]>();
  for (const item of items) {
    const key = keyOf(item.name, item.size_bytes);
    index.set(key, [...(index.get(key) ?? []), item]);
  }
  return index;
}

function keyOf(name: string, size_bytes: number): string {
  return `${size_bytes} ${name}`;
}

/** Returns true if the item has this content. It then also gets the captions that came with the file. */
export async function hasFile({ item, candidate: { file, captions } }: Match): Promise<boolean> {
  if (item.stage !== 'received') {
    const isSame = item.file !== null && (await haveSameBytes(item.file, file));
    if (isSame && captions.length > 0) item.captions = captions;
    return isSame;
  }
  const copies = await findCopies(file).catch(() => []);
  const video = copies.find(({ id }) => id === item.id);
  if (video && captions.length > 0) item.captionProblems = await sendCaptions(video, captions);
  return video !== undefined;
}
