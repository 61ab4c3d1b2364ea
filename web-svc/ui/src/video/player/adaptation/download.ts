/** Follows the download of one segment, and passes on what it shows about the line. Pure. */

import type { Throughput } from './throughput';

/** Until this age, a download may still turn out to come from the cache. */
const YOUNG_MS = 400;
/** The time of a smaller download shows only the latency. */
const TELLING_BYTES = 16_000;

export interface Progress {
  /** The time since the request, without the time for which the server held back its answer. */
  elapsed_s: number;
  loaded_bytes: number;
  total_bytes: number;
}

export class Download {
  readonly #throughput: Throughput;
  #began_ms: number;
  #hasAnswer = false;
  #total_bytes = 0;
  #loaded_bytes = 0;
  #counted_bytes = 0;

  constructor(throughput: Throughput, now_ms: number) {
    this.#throughput = throughput;
    this.#began_ms = now_ms;
  }

  /** Null before the answer: the server may still be encoding the segment, which says nothing about the line. */
  progress(now_ms: number): Progress | null {
    if (!this.#hasAnswer) return null;
    return { elapsed_s: (now_ms - this.#began_ms) / 1000, loaded_bytes: this.#loaded_bytes, total_bytes: this.#total_bytes };
  }

  /** The names of the headers are in lower case. */
  noteAnswer(headers: Record<string, string>, now_ms: number): void {
    this.#hasAnswer = !isPending(headers);
    this.#total_bytes = Number(headers['content-length'] ?? 0);
    this.#began_ms = Math.min(now_ms, this.#began_ms + heldBack_ms(headers['server-timing'] ?? ''));
  }

  noteBytes(bytes: number): void {
    this.#loaded_bytes += bytes;
  }

  /** Call it regularly, so that the estimate also falls while nothing arrives. */
  measure(now_ms: number): void {
    if (this.#total_bytes >= TELLING_BYTES && now_ms - this.#began_ms >= YOUNG_MS) this.#count(now_ms);
  }

  finish(isFromCache: boolean, ended_ms: number): void {
    if (this.#hasAnswer && this.#loaded_bytes >= TELLING_BYTES && !isFromCache) this.#count(ended_ms);
  }

  #count(now_ms: number): void {
    this.#throughput.add(this.#loaded_bytes - this.#counted_bytes, this.#began_ms, now_ms);
    this.#counted_bytes = this.#loaded_bytes;
  }
}

/** Returns true if the server has sent the head while it still waits for its encoder. Such a download says nothing about the line. */
export function isPending(headers: Record<string, string>): boolean {
  return headers['server-timing']?.includes('encode;desc=pending') ?? false;
}

/** The time for which the server waited for its encoder. */
export function heldBack_ms(serverTiming: string): number {
  const match = /(?:^|,)\s*encode\s*;\s*dur=(\d+(?:\.\d+)?)/.exec(serverTiming);
  return match ? Number(match[1]) : 0;
}
