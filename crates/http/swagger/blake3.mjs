/** BLAKE3, which browsers lack, for little-endian machines. Arguments and results are of the type `Uint8Array`. */

const IV = Uint32Array.of(0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19);
const PERMUTATION = [2, 6, 3, 10, 7, 0, 4, 13, 1, 11, 12, 5, 9, 14, 15, 8];
const [CHUNK_START, CHUNK_END, PARENT, ROOT, KEYED, KEY_CONTEXT, KEY_MATERIAL] = [1, 2, 4, 8, 16, 32, 64];
const [BLOCK_BYTES, CHUNK_BYTES, ROUNDS] = [64, 1024, 7];

export const hash = (input) => digest(IV, 0, input);
export const keyedHash = (key, input) => digest(key, KEYED, input);
export const deriveKey = (context, material) => digest(digest(IV, KEY_CONTEXT, context), KEY_MATERIAL, material);

function digest(key, mode, input) {
  return new Uint8Array(subtree(new Uint32Array(key.slice().buffer), mode, input, 0, ROOT).buffer);
}

function subtree(key, mode, input, firstChunk, rootFlag) {
  if (input.length <= CHUNK_BYTES) return chunk(key, mode, input, firstChunk, rootFlag);
  let leftBytes = CHUNK_BYTES;
  while (2 * leftBytes < input.length) leftBytes *= 2;
  const left = subtree(key, mode, input.subarray(0, leftBytes), firstChunk, 0);
  const right = subtree(key, mode, input.subarray(leftBytes), firstChunk + leftBytes / CHUNK_BYTES, 0);
  return compress(key, [...left, ...right], 0, BLOCK_BYTES, mode | PARENT | rootFlag);
}

function chunk(key, mode, input, counter, rootFlag) {
  const padded = new Uint32Array(CHUNK_BYTES / 4);
  new Uint8Array(padded.buffer).set(input);
  let value = key;
  for (let at = 0; at < Math.max(input.length, 1); at += BLOCK_BYTES) {
    const restBytes = input.length - at;
    const flags = mode | (at === 0 ? CHUNK_START : 0) | (restBytes <= BLOCK_BYTES ? CHUNK_END | rootFlag : 0);
    value = compress(value, padded.subarray(at / 4), counter, Math.min(restBytes, BLOCK_BYTES), flags);
  }
  return value;
}

function compress(value, words, counter, blockBytes, flags) {
  const state = Uint32Array.of(...value, IV[0], IV[1], IV[2], IV[3], counter, 0, blockBytes, flags);
  for (let round = 0; round < ROUNDS; round++) {
    // The state is a square. Four steps mix its columns, and four its diagonals.
    for (let step = 0; step < 8; step++) {
      const cell = (row) => 4 * row + ((step < 4 ? step : step + row) % 4);
      mix(state, cell(0), cell(1), cell(2), cell(3), words[2 * step], 16, 12);
      mix(state, cell(0), cell(1), cell(2), cell(3), words[2 * step + 1], 8, 7);
    }
    words = PERMUTATION.map((from) => words[from]);
  }
  return value.map((_, at) => state[at] ^ state[at + 8]);
}

function mix(state, a, b, c, d, word, firstBits, secondBits) {
  state[a] += state[b] + word;
  state[d] = rotateRight(state[d] ^ state[a], firstBits);
  state[c] += state[d];
  state[b] = rotateRight(state[b] ^ state[c], secondBits);
}

const rotateRight = (word, bits) => (word >>> bits) | (word << (32 - bits));
