/** Compresses the built files, and fails the build if the home page loads more JavaScript than the limit. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Plugin, Rollup } from 'vite';

const LIMIT_KIB = 80;
const BEST = { level: 9 };
export const PAGE = '/src/app/start/mount-page.ts';
const HOME_PAGE = '/src/app/home/Home.svelte';

/** web-svc sends `NAME.gz` in place of `NAME` to browsers that accept it. */
export function compression(): Plugin {
  return {
    name: 'compression',
    apply: 'build',
    generateBundle(_options, bundle) {
      const chunks = Object.values(bundle).filter((file) => file.type === 'chunk');
      const first = [...chunks.filter((chunk) => chunk.isEntry), chunkOf(PAGE, chunks)];
      if (!first.includes(chunkOf(HOME_PAGE, chunks))) this.error(`${HOME_PAGE} is not in the first files`);
      const bytes = withImports(first, chunks).reduce((sum, chunk) => sum + gzipSync(chunk.code, BEST).length, 0);
      const message = `The home page loads ${(bytes / 1024).toFixed(1)} KiB of compressed JavaScript. The limit is ${LIMIT_KIB} KiB.`;
      if (bytes > LIMIT_KIB * 1024) this.error(message);
      this.info(message);
    },
    async writeBundle({ dir = '' }, bundle) {
      const files = Object.values(bundle).filter(({ fileName }) => /\.(js|css)$/.test(fileName));
      const contents = files.map((file) => ({ name: `${file.fileName}.gz`, data: gzipSync(file.type === 'chunk' ? file.code : file.source, BEST) }));
      await Promise.all(contents.map(({ name, data }) => writeFile(path.join(dir, name), data)));
    },
  };
}

export function chunkOf(module: string, all: Rollup.OutputChunk[]): Rollup.OutputChunk {
  const chunk = all.find(({ moduleIds }) => moduleIds.some((id) => id.endsWith(module)));
  if (!chunk) throw new Error(`no file contains ${module}`);
  return chunk;
}

export function withImports(first: Rollup.OutputChunk[], all: Rollup.OutputChunk[]): Rollup.OutputChunk[] {
  const found = new Set(first);
  for (const chunk of found) {
    for (const other of all) if (chunk.imports.includes(other.fileName)) found.add(other);
  }
  return [...found];
}
