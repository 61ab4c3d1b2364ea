import { expect, it } from 'vitest';
import { parseProblem, RequestFailed } from '../../src/api/problem';
import { ChunkSize } from '../../src/video/file-sender/chunk-size';

const MIB = 1024 * 1024;
const fromProxy = (status: number) => new RequestFailed(parseProblem(status, 'text/html', '<h1>No</h1>'));

it("shrinks below the refused length after a proxy's 413, down to 256 KiB", () => {
  const size = new ChunkSize(32 * MIB);
  const sizes = [];
  while (size.shrinkAfter(fromProxy(413), Math.min(size.bytes, 3_000_000))) sizes.push(size.bytes / MIB);
  expect(sizes).toEqual([2, 1, 0.5, 0.25]);
});

it("keeps its size after the server's own 413", () => {
  const refusal = new RequestFailed(parseProblem(413, 'application/problem+json', '{"type": "urn:x"}'));
  expect(new ChunkSize(MIB).shrinkAfter(refusal, MIB)).toBe(false);
});

it.each([0, 200, 408, 499, 502, 504])('shrinks after two cuts in a row with the status %i', (status) => {
  const size = new ChunkSize(MIB);
  expect(size.shrinkAfter(fromProxy(status), MIB)).toBe(false);
  size.noteArrival();
  expect(size.shrinkAfter(fromProxy(status), MIB)).toBe(false);
  expect(size.shrinkAfter(fromProxy(status), MIB)).toBe(true);
});
