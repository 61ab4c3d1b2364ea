/** Remembers unfinished uploads in the browser, so that they can continue after a reload or a crash. */

import { choiceKeys, readChoice, saveChoice } from '../../utilities/storage';

export interface UnfinishedUpload {
  id: string;
  name: string;
  size_bytes: number;
  /** Null if the file could not be read. Missing if the upload began before an update of this page. */
  start_hash?: number | null | undefined;
  /** The id of the person who began it. */
  person: string | null;
}

const PREFIX = 'upload:';

export function rememberUpload(upload: UnfinishedUpload): void {
  saveChoice(PREFIX + upload.id, JSON.stringify(upload));
}

export function forgetUpload(id: string): void {
  saveChoice(PREFIX + id, null);
}

/** The uploads that this person has begun, oldest first, because ids begin with the time. */
export function listUploads(person: string | null): UnfinishedUpload[] {
  const uploads = choiceKeys(PREFIX).flatMap((key) => parse(readChoice(key)));
  return uploads.filter((upload) => upload.person === person).sort((a, b) => (a.id < b.id ? -1 : 1));
}

function parse(text: string | null): UnfinishedUpload[] {
  try {
    const upload = JSON.parse(text ?? '') as UnfinishedUpload;
    return typeof upload.id === 'string' && upload.size_bytes > 0 ? [upload] : [];
  } catch {
    return [];
  }
}

/** The name may have changed, and iPhones give a video a new date each time somebody chooses it. */
export async function isSameFile(file: File, upload: Pick<UnfinishedUpload, 'name' | 'size_bytes' | 'start_hash'>): Promise<boolean> {
  const { name, size_bytes, start_hash } = upload;
  if (file.size !== size_bytes || start_hash === null) return false;
  return start_hash === undefined ? file.name === name : (await hashStart(file)) === start_hash;
}

const JUST_CHOSEN_MS = 3_600_000;

/** Tells files of the same name and size apart without reading them. A recent date says nothing, because of iPhones. */
export function hasOtherDate({ lastModified }: File, modified_ms: number | undefined): boolean {
  return modified_ms !== undefined && lastModified !== modified_ms && Date.now() - lastModified > JUST_CHOSEN_MS;
}

const HASHED_BYTES = 64 * 1024;

/** FNV-1a of the first bytes. Browsers have no hash of their own where the page comes over plain HTTP. */
export async function hashStart(file: Blob): Promise<number | null> {
  try {
    const bytes = new Uint8Array(await file.slice(0, HASHED_BYTES).arrayBuffer());
    return bytes.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5);
  } catch {
    return null;
  }
}

type Message = { ask: true } | { ids: string[] };

const ANSWER_TIMEOUT_MS = 250;
const channel = 'BroadcastChannel' in globalThis ? new BroadcastChannel('uploads') : null;

/** Tells other tabs which uploads belong to this one. */
export function answerOtherTabs(ownIds: () => string[]): void {
  channel?.addEventListener('message', ({ data }: MessageEvent<Message>) => {
    if ('ask' in data) channel.postMessage({ ids: ownIds() } satisfies Message);
  });
}

/** The uploads that other tabs are working on. */
export async function idsInOtherTabs(): Promise<Set<string>> {
  const found = new Set<string>();
  if (!channel) return found;
  const collect = ({ data }: MessageEvent<Message>): void => {
    if ('ids' in data) for (const id of data.ids) found.add(id);
  };
  channel.addEventListener('message', collect);
  channel.postMessage({ ask: true } satisfies Message);
  await new Promise((resolve) => setTimeout(resolve, ANSWER_TIMEOUT_MS));
  channel.removeEventListener('message', collect);
  return found;
}
