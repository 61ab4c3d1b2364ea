/** Adds `src/app/watch/early-requests.js` to index.html, with the names that the build has given to the player's files. */

import { readFile } from 'node:fs/promises';
import { minify, type Plugin, type Rollup } from 'vite';
import { withImports } from './compression.ts';

const SCRIPT = 'early-requests.js';
const MARK = '<!--early-requests-->';
const PLAYER = '/src/video/player/Player.svelte';

export function headStart(): Plugin {
  let source = '';
  return {
    name: 'head-start',
    apply: 'build',
    async buildStart() {
      source = (await minify(SCRIPT, await readFile(new URL(`src/app/watch/${SCRIPT}`, import.meta.url), 'utf8'))).code;
      // web-svc allows the script by the hash of this copy.
      this.emitFile({ type: 'asset', fileName: SCRIPT, source });
    },
    transformIndexHtml(html, { bundle = {} }) {
      const files = Object.values(bundle);
      if (!source || !html.includes(MARK)) throw new Error(`cannot add ${SCRIPT} to index.html`);
      const addresses = filesOfPlayer(files.filter((file) => file.type === 'chunk')).map((name) => `/${name}`);
      return html.replace(MARK, () => `<script data-player="${addresses.join(' ')}">${source}</script>`);
    },
  };
}

/** The largest files come first, because browsers send only six requests at a time. */
function filesOfPlayer(chunks: Rollup.OutputChunk[]): string[] {
  const player = chunks.find((chunk) => chunk.moduleIds.some((id) => id.endsWith(PLAYER)));
  if (!player) throw new Error(`no file contains ${PLAYER}`);
  const needed = withImports([player], chunks).filter((chunk) => !chunk.isEntry);
  needed.sort((a, b) => b.code.length - a.code.length);
  const styles = needed.flatMap((chunk) => [...(chunk.viteMetadata?.importedCss ?? [])]);
  return [...needed.map((chunk) => chunk.fileName), ...styles];
}
