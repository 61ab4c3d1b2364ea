/** Signs the requests of Swagger UI like crates/api/src/secret.rs. A signature works only once, so nobody can type one in. */

import { deriveKey, hash, keyedHash } from './blake3.mjs';

const HEADER = 'triton-signature';
const CONTEXT = 'tritontube 2026-11 cluster request signature';
/** Hashing a longer file would freeze the page. */
const HASHED_BYTES_MAX = 16 << 20;

const utf8 = (text) => new TextEncoder().encode(text);
const hex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');

/** Replaces the secret, which "Authorize" has put into the header, with a signature. */
export async function signRequest(request) {
  const secret = request.headers?.[HEADER];
  if (!secret) return request;
  const { pathname, search } = new URL(request.url, location.href);
  const nonce = ['v2', await receiver(), await contentHash(request.body), hex(crypto.getRandomValues(new Uint8Array(16)))].join('-');
  const seconds = String(Math.floor(Date.now() / 1000));
  const message = Uint8Array.from([request.method, pathname + search, seconds, nonce].flatMap(withLength));
  const mac = keyedHash(deriveKey(utf8(CONTEXT), utf8(secret.trim())), message);
  return { ...request, headers: { ...request.headers, [HEADER]: `${seconds}.${nonce}.${hex(mac)}` } };
}

/** A storage node names itself when it refuses a request. A web service has no such name. */
async function receiver() {
  const answer = await fetch(new URL('/v1/node', location.href), { method: 'HEAD' });
  return answer.headers.get('triton-receiver') ?? 'none';
}

async function contentHash(body) {
  // The browser chooses the boundary of a form later.
  if (body instanceof FormData || body?.size > HASHED_BYTES_MAX) return 'none';
  return hex(hash(new Uint8Array(await new Response(body).arrayBuffer())));
}

function withLength(text) {
  const bytes = utf8(text);
  return [...new Uint8Array(BigUint64Array.of(BigInt(bytes.length)).buffer), ...bytes];
}
