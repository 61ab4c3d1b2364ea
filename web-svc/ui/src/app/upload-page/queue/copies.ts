/** Asks the server for videos with the same content as a file. A name and a size prove nothing, because cameras repeat both. */

import { blake3 } from '@noble/hashes/blake3.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import { api, bodyOf, patiently } from '../../../api/operations';
import { isGone } from '../../../api/problem';
import { session } from '../../../api/session.svelte';
import type { Video } from '../../../api/video';
import { piecesOf } from '../../../video/file-sender/file-content';
import { untilAnswered, type Retrying } from './until-answered';

/** The server knows the hash of each part of this length. */
const PART_BYTES = 8 * 1024 * 1024;
const PARTS_MAX = 16 * 1024;

export async function findCopies(file: Blob, retrying?: Retrying): Promise<Video[]> {
  const parts = Math.ceil(file.size / PART_BYTES);
  if (parts === 0 || parts > PARTS_MAX) return [];
  const hashes = [await hashPart(file, 0)];
  const ask = (): Promise<Video[]> => untilAnswered(() => findByHashes(file.size, hashes), retrying);
  // New files differ in their first part, so the rest need not be read.
  const candidates = await ask();
  if (candidates.length === 0 || parts === 1) return candidates;
  while (hashes.length < parts) {
    if (retrying?.isDiscarded) return [];
    hashes.push(await hashPart(file, hashes.length));
  }
  return ask();
}

/** Returns true if this copy makes an upload needless. Other people can delete their videos, so those do not count. */
export function replacesUpload(copy: Video, collection: string | null): boolean {
  if (copy.hand_in || !copy.can_manage) return false;
  if (collection) return copy.collection === collection;
  return Boolean(copy.can_own) && (!copy.owner || copy.owner === session.user?.display_name);
}

async function hashPart(file: Blob, index: number): Promise<string> {
  const hash = blake3.create();
  for await (const piece of piecesOf(file.slice(index * PART_BYTES, (index + 1) * PART_BYTES))) hash.update(piece);
  return bytesToHex(hash.digest());
}

async function findByHashes(len_bytes: number, part_hashes: string[]): Promise<Video[]> {
  // The server looks up each part.
  const fetch = part_hashes.length > 1 ? patiently : undefined;
  try {
    return (await bodyOf(api.POST('/api/v1/duplicates', { body: { len_bytes, part_hashes }, fetch }))).items;
  } catch (error) {
    // An older web service does not have this route.
    if (isGone(error)) return [];
    throw error;
  }
}
