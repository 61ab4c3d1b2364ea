/** Reads whole files in small pieces, so that the page answers meanwhile. */

const PIECE_BYTES = 1024 * 1024;

export async function* piecesOf(file: Blob): AsyncGenerator<Uint8Array, undefined> {
  for (let start = 0; start < file.size; start += PIECE_BYTES) {
    yield new Uint8Array(await file.slice(start, start + PIECE_BYTES).arrayBuffer());
  }
}

/** A file that cannot be read equals no other. */
export async function haveSameBytes(first: Blob, second: Blob): Promise<boolean> {
  if (first.size !== second.size) return false;
  const others = piecesOf(second);
  try {
    for await (const piece of piecesOf(first)) {
      const { value: other } = await others.next();
      for (let index = 0; index < piece.length; index += 1) if (piece[index] !== other?.[index]) return false;
    }
    return true;
  } catch {
    return false;
  }
}
