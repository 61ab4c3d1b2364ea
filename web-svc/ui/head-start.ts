/** Adds `src/app/start/early-requests.js` to index.html, with the names that the build has given to the files that it preloads. */

import { readFile } from 'node:fs/promises';
import { minify, type Plugin, type Rollup } from 'vite';
import { PAGE, chunkOf, withImports } from './compression.ts';

const SCRIPT = 'early-requests.js';
const MARK = '<!--early-requests-->';
/** Each group has the files of one module, except those of the entry and of earlier groups. */
const GROUPS = { engine: '/src/video/player/engine.ts', page: PAGE, controls: '/src/video/player/Player.svelte' };

export function headStart(): Plugin {
  let source = '';
  return {
    name: 'head-start',
    apply: 'build',
    async buildStart() {
      source = (await minify(SCRIPT, await readFile(new URL(`src/app/start/${SCRIPT}`, import.meta.url), 'utf8'))).code;
      // web-svc allows the script by the hash of this copy.
      this.emitFile({ type: 'asset', fileName: SCRIPT, source });
    },
    transformIndexHtml(html, { bundle = {} }) {
      const files = Object.values(bundle);
      if (!source || !html.includes(MARK)) throw new Error(`cannot add ${SCRIPT} to index.html`);
      const groups = filesOfGroups(files.filter((file) => file.type === 'chunk'));
      const attributes = groups.map(([name, addresses]) => `data-${name}="${addresses.join(' ')}"`);
      return html.replace(MARK, () => `<script ${attributes.join(' ')}>${source}</script>`);
    },
  };
}

/** The largest files come first, because browsers send only six requests at a time. */
function filesOfGroups(chunks: Rollup.OutputChunk[]): [string, string[]][] {
  const known = new Set(
    withImports(
      chunks.filter((chunk) => chunk.isEntry),
      chunks,
    ),
  );
  return Object.entries(GROUPS).map(([name, module]) => {
    const needed = withImports([chunkOf(module, chunks)], chunks).filter((chunk) => !known.has(chunk));
    for (const chunk of needed) known.add(chunk);
    needed.sort((a, b) => b.code.length - a.code.length);
    const styles = needed.flatMap((chunk) => [...(chunk.viteMetadata?.importedCss ?? [])]);
    return [name, [...needed.map((chunk) => chunk.fileName), ...styles].map((file) => `/${file}`)];
  });
}
