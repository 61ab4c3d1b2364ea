/**
 * Makes a catalogue of each language that Paraglide does not compile. The page loads it only for people who read that language.
 *
 * Paraglide puts every language of its project into each message, so all people would load all languages. Its project therefore has
 * only English and German. This plugin gives each compiled message a number, with which `src/utilities/translation.svelte.ts` finds its text.
 */

import type { Plugin } from 'vite';
import { filesOf, languages, messagesOf, type Message } from './messages/files.js';
import project from './project.inlang/settings.json' with { type: 'json' };

const INDEX = 'virtual:catalogues';
const RUNTIME_IMPORT = /^import \{ getLocale\b.*$/m;
/** A compiled message, from its name to the line that chooses the language. */
const MESSAGE_HEAD = /export const (\w+) = .*\(\((\w+)(?: = \{\})?, options = \{\}\) => \{[^}]*?getLocale\(\)/g;

export function translations(): Plugin {
  // The bundle has the messages in this order, and rising numbers compress well.
  const keys = [...messagesOf(project.baseLocale).keys()].sort();
  const numberOf = (key: string): number => {
    // The development server meets keys that were added after its start.
    if (!keys.includes(key)) keys.push(key);
    return keys.indexOf(key);
  };
  return {
    name: 'translations',
    resolveId: { filter: { id: /^virtual:catalogues/ }, handler: (id) => `\0${id}` },
    load: {
      filter: { id: /virtual:catalogues/ },
      handler(id) {
        const [, language] = id.split('/');
        if (!language) return indexModule();
        for (const file of filesOf(language)) this.addWatchFile(file);
        return catalogueModule(language, keys);
      },
    },
    transform: {
      // The build has a virtual module for each message, and the unit tests have one file for all.
      filter: { id: /(virtual:paraglide\/\w+|\/src\/paraglide)\/messages\//, code: 'getLocale' },
      handler(source, id) {
        const code = source
          .replace(RUNTIME_IMPORT, "import { translatable } from '/src/utilities/translation.svelte.ts';")
          .replace(MESSAGE_HEAD, (_, key: string, inputs: string) => {
            return `export const ${key} = /* @__PURE__ */ translatable(${numberOf(key)}, (locale, ${inputs}) => {`;
          });
        if (code.includes('getLocale()')) this.error(`${id} has a message in an unknown form`);
        return { code, map: null };
      },
    },
  };
}

function indexModule(): string {
  const compiled = project.locales.map((language) => `${language}: null`);
  const others = languages().filter((language) => !project.locales.includes(language));
  const loaded = others.map((language) => `${language}: () => import('${INDEX}/${language}')`);
  return `export default { ${[...compiled, ...loaded].join(', ')} };`;
}

async function catalogueModule(language: string, keys: string[]): Promise<string> {
  const messages = messagesOf(language);
  const texts = keys.map((key) => compact(messages.get(key)));
  const player = await playerTexts(language);
  return `export const texts = ${JSON.stringify(texts)};\nexport const player = ${JSON.stringify(player)};`;
}

/** Returns a `Text` of `src/utilities/translation.svelte.ts`, or null for a missing message. */
function compact(message: Message | undefined): unknown {
  if (!Array.isArray(message)) return message ?? null;
  const [{ declarations, match }] = message;
  const counted = /= (\w+): plural/.exec(declarations.join())?.[1];
  const forms = Object.entries(match).map(([condition, text]) => [condition.split('=')[1], text]);
  return { counted, ...Object.fromEntries(forms) };
}

/** Media Chrome has its own texts for some languages. An import of them would split the player's code into more files. */
async function playerTexts(language: string): Promise<unknown> {
  const exported: object = await import(`media-chrome/lang/${language}`).catch(() => ({}));
  return Object.values(exported)[0] ?? {};
}
