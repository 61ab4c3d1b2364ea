/**
 * The bytes of a recording in this tab.
 *
 * Unsent pieces are blobs, which browsers can move to the disk. Private windows cannot, and allow only about 40 MB of blobs on a phone.
 * Beyond that, new pieces are unreadable. So sent pieces become buffers, which do not count, and the oldest of these are dropped.
 */

/** Only Chromium tells the size of the memory. */
const MEMORY_GIB = (globalThis as { navigator?: { deviceMemory?: number } }).navigator?.deviceMemory ?? 4;
const KEPT_BYTES_MAX = Math.min(1, MEMORY_GIB / 16) * 1024 ** 3;
/** The first pieces stay, because no file plays without its header. */
const HEADER_BYTES = 4096;

interface Piece {
  start: number;
  end: number;
  content: Blob | ArrayBuffer;
}

export class Pieces {
  len_bytes = 0;

  #pieces: Piece[] = [];
  #confirmed_bytes = 0;
  #isCutShort = false;
  readonly #onUnreadable: () => void;
  readonly #kept_bytes_max: number;

  /** After `onUnreadable`, the recording ends before the unreadable piece. */
  constructor(onUnreadable: () => void, kept_bytes_max = KEPT_BYTES_MAX) {
    this.#onUnreadable = onUnreadable;
    this.#kept_bytes_max = kept_bytes_max;
  }

  add(content: Blob): void {
    if (this.#isCutShort || content.size === 0) return;
    const piece = { start: this.len_bytes, end: this.len_bytes + content.size, content };
    this.#pieces.push(piece);
    this.len_bytes = piece.end;
    // During an outage, no request would notice that the person talks in vain.
    void this.#load(piece);
  }

  /** The result ends before the first byte that this tab does not have. */
  async read(start: number, bytes_max: number): Promise<ArrayBuffer> {
    const end = Math.max(start, Math.min(this.len_bytes, start + bytes_max));
    const bytes = new Uint8Array(end - start);
    let offset = start;
    for (const piece of this.#pieces.filter((one) => one.end > start && one.start < end)) {
      const content = piece.start <= offset ? await this.#load(piece) : null;
      if (!content) break;
      bytes.set(new Uint8Array(content).subarray(offset - piece.start, end - piece.start), offset - start);
      offset = Math.min(end, piece.end);
    }
    return bytes.buffer.slice(0, offset - start);
  }

  /** The server has everything before this offset. */
  async confirm(offset: number): Promise<void> {
    const sent = this.#pieces.filter(({ start, end }) => start >= HEADER_BYTES && end > this.#confirmed_bytes && end <= offset);
    this.#confirmed_bytes = Math.max(this.#confirmed_bytes, offset);
    for (const piece of sent) piece.content = (await this.#load(piece)) ?? piece.content;
    this.#pieces = this.#pieces.filter(({ start, end }) => start < HEADER_BYTES || end > offset - this.#kept_bytes_max);
  }

  /** Has at least the header and all unsent pieces. ffmpeg skips a gap between them. */
  async file(): Promise<Blob> {
    const contents = this.#pieces.map(({ content }) => content);
    try {
      const all = new Blob(contents);
      await all.slice(-1).arrayBuffer();
      return all;
    } catch {
      // Joining blobs needs no further space.
      return new Blob(contents.filter((content) => content instanceof Blob));
    }
  }

  async #load(piece: Piece): Promise<ArrayBuffer | null> {
    try {
      return piece.content instanceof Blob ? await piece.content.arrayBuffer() : piece.content;
    } catch {
      if (piece.end > this.#confirmed_bytes && piece.start < this.len_bytes) this.#endAt(piece.start);
      return null;
    }
  }

  #endAt(offset: number): void {
    this.#pieces = this.#pieces.filter(({ start }) => start < offset);
    this.len_bytes = offset;
    this.#isCutShort = true;
    this.#onUnreadable();
  }
}
