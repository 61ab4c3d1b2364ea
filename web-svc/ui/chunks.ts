/** Keeps the files of the watch page few and small. */

import type { Plugin, Rolldown } from 'vite';

/** Every visit of a video loads these components. */
const WATCH_PAGE = /\/(Watch|Player|SidePanel)\.svelte$/;
/** The home page loads the common file, too, and has no room for these. */
const NOT_FOR_HOME = /api\/library\/captions-and-poster\./;
/** These modules import all messages. */
const MESSAGE_INDEX = /paraglide/;
/** A text with this many users would otherwise become a tiny file that many pages request. */
const POPULAR_IMPORTERS_MIN = 3;

/**
 * Without groups, the first visit of a video would load sixty small files.
 * A group also takes the imports of its modules, unless an earlier group has them.
 */
export const GROUPS: Rolldown.CodeSplittingGroup[] = [
  { name: 'first', tags: ['$initial'] },
  { name: 'engine', test: /src\/video\/player\/engine\./ },
  { name: 'page', test: /src\/app\/start\/mount-page\./ },
  {
    name: (id, graph) => (isCommon(id, graph) ? 'common' : null),
    test: /paraglide|node_modules\/lucide|src\/(api|utilities)\/|components\/(Dialog|Question)\./,
    minShareCount: 4,
  },
  { name: 'watch', test: /src\/app\/watch\/Watch\.svelte|src\/video\/player\/(PlayerError\.svelte|chapters|captions\/caption-cues)/ },
  { name: 'words', test: /src\/library\/search\/(marked-words|Marked)\./ },
  { name: 'transcript', test: /src\/library\/captions\/(correct-captions|transcript-lines)\./ },
  {
    name: 'discussion',
    test: /src\/api\/(library\/comments|offline\/drafts)\.|src\/utilities\/repeat\.|\/(comments_off|errors_text_restored)\./,
  },
];

/** The watch page loads the common file, so texts and requests that only other pages need stay with those pages. */
function isCommon(id: string, graph: Rolldown.ChunkingContext): boolean {
  if (/lucide|components\//.test(id)) return true;
  if (NOT_FOR_HOME.test(id)) return false;
  const importersOf = (module: string): string[] => graph.getModuleInfo(module)?.importers.filter((one) => !MESSAGE_INDEX.test(one)) ?? [];
  const users = new Set(importersOf(id));
  if (id.includes('paraglide') && (users.size === 0 || users.size >= POPULAR_IMPORTERS_MIN)) return true;
  for (const user of users) {
    if (WATCH_PAGE.test(user)) return true;
    for (const importer of importersOf(user)) users.add(importer);
  }
  return false;
}

/** The player has its own keys and its own list of them. With `nohotkeys`, Media Chrome never uses this module. */
export function withoutUnusedDialog(): Plugin {
  return {
    name: 'without-unused-dialog',
    load: {
      filter: { id: /media-chrome\/dist\/media-keyboard-shortcuts-dialog\.js$/ },
      handler: () => 'export const getHotkeyToken = (key) => key;',
    },
  };
}
