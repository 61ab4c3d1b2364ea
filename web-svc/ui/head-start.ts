/** Adds `src/watch/early-requests.js` to index.html, with the names that the build has given to the player's files. */

import { readFile } from 'node:fs/promises';
import type { Plugin, Rollup } from 'vite';
import { withImports } from './compression.ts';

const SCRIPT = 'early-requests.js';
const MARK = '<!--early-requests-->';
const PLAYER = '/src/player/Player.svelte';

export function headStart(): Plugin {
  return {
    name: 'head-start',
    apply: 'build',
    async buildStart() {
      const source = await readFile(new URL(`src/watch/${SCRIPT}`, import.meta.url));
      this.emitFile({ type: 'asset', name: SCRIPT, source });
    },
    transformIndexHtml(html, { bundle = {} }) {
      const files = Object.values(bundle);
      const script = files.find((file) => file.type === 'asset' && file.names.includes(SCRIPT));
      if (!script || !html.includes(MARK)) throw new Error(`cannot add ${SCRIPT} to index.html`);
      const addresses = filesOfPlayer(files.filter((file) => file.type === 'chunk')).map((name) => `/${name}`);
      return html.replace(MARK, `<script src="/${script.fileName}" data-player="${addresses.join(' ')}"></script>`);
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
