/** The folders in `messages` agree with the English one, which fills their gaps. */

import { afterEach, describe, expect, it } from 'vitest';
import loaders from 'virtual:catalogues';
import { languages, messagesOf, type Message } from '../../messages/files.js';
import { formatBytes } from '../../src/utilities/format';
import { translation } from '../../src/utilities/translation.svelte';
import { m } from '../../src/paraglide/messages';

const english = messagesOf('en');

/** The parts of a message that no translation may change. */
function shapeOf(message: Message): object {
  const texts = typeof message === 'string' ? [message] : Object.values(message[0].match);
  const placeholders = new Set(texts.join().match(/\{[^{}]*\}|[{}]/g));
  return { placeholders, plural: typeof message === 'string' ? null : message[0].declarations };
}

describe.each(languages())('%s', (language) => {
  const messages = messagesOf(language);

  it('has a code that the server can store', () => {
    expect(language).toMatch(/^[a-z]{2}$/);
  });

  it('has no key that English lacks', () => {
    const unknown = [...messages.keys()].filter((key) => !english.has(key));
    expect(unknown, '`npm run prune-messages` removes them').toEqual([]);
  });

  it('has the placeholders and plurals of English', () => {
    for (const [key, message] of messages) expect.soft(shapeOf(message), key).toEqual(shapeOf(english.get(key) ?? message));
  });

  it('has the plural forms of its grammar', () => {
    const rules = new Intl.PluralRules(language);
    const possible = rules.resolvedOptions().pluralCategories.map((form) => `n=${form}`);
    // Forms for millions are optional.
    const needed = new Set(['n=other', ...Array.from({ length: 200 }, (_, count) => `n=${rules.select(count)}`)]);
    for (const [key, message] of messages) {
      if (typeof message === 'string') continue;
      const forms = Object.keys(message[0].match);
      expect.soft(forms, key).toEqual(expect.arrayContaining([...needed]));
      expect.soft(possible, key).toEqual(expect.arrayContaining(forms));
    }
  });

  it('is complete, if it is German or this is a release', () => {
    const missing = [...english.keys()].filter((key) => !messages.get(key));
    if (language === 'de' || process.env.TRITON_ALL_TRANSLATED) expect(missing).toEqual([]);
    else if (missing.length > 0) console.warn(`${language} lacks: ${missing.join(' ')}`);
  });
});

describe('a message', () => {
  async function show(language: string): Promise<void> {
    translation.language = language;
    translation.catalogue = (await loaders[language]?.()) ?? null;
  }
  afterEach(() => show('en'));

  it('follows the plural rules of the language', async () => {
    const counted = (): string[] => [0, 1, 2, 1_000_000].map((count) => m.collections_count({ count }));
    await show('fr');
    expect(counted()).toEqual(['0 vidéo', '1 vidéo', '2 vidéos', '1000000 vidéos']);
    await show('es');
    expect(counted()).toEqual(['0 videos', '1 video', '2 videos', '1000000 videos']);
  });

  it('has the units of the language', async () => {
    await show('fr');
    expect(formatBytes(6_100_000_000)).toBe('6,1 Go');
  });

  it("inserts users' text as it is", async () => {
    await show('es');
    expect(m.account_browser_on({ browser: '{system} $&', system: '{browser}' })).toBe('{system} $& en {browser}');
  });

  it('is English if the catalogue lacks it', () => {
    translation.language = 'fr';
    translation.catalogue = { texts: [], player: {} };
    expect(m.account_browser_on({ browser: 'Firefox', system: 'Linux' })).toBe('Firefox on Linux');
  });
});

it("the player's own texts come with the catalogue", async () => {
  expect((await loaders.fr?.())?.player['{currentTime} of {totalTime}']).toBe('{currentTime} sur {totalTime}');
});

it("no code asks Paraglide's runtime, which knows only English and German", () => {
  const sources = import.meta.glob<string>(['../../src/**/*.{ts,svelte}', '!**/paraglide/**'], {
    query: '?raw',
    import: 'default',
    eager: true,
  });
  expect(Object.keys(sources).filter((file) => sources[file].includes('paraglide/runtime'))).toEqual([]);
});
