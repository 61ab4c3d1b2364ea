/**
 * Finds other forms of a word, by the rules of the server (`crates/metadata/src/store/word_forms.rs`). The endings of
 * English and German apply to all words, because titles and searches have no language.
 */

/** Endings that can replace each other. The first one is that of the basic form. */
const ENDINGS = [
  ['', 's', 'es', 'ed', 'ing'],
  ['', 'e', 'es', 'en', 'em', 'er', 'ern'],
  ['e', 'es', 'ed', 'ing'],
  ['y', 'ies', 'ied', 'ying'],
  ['a', 'en'],
  ['el', 'eln'],
  ['in', 'innen'],
  ['g', 'gs', 'gged', 'gging'],
  ['m', 'ms', 'mmed', 'mming'],
  ['n', 'ns', 'nned', 'nning'],
  ['p', 'ps', 'pped', 'pping'],
  ['t', 'ts', 'tted', 'tting'],
] as const;
/** Shorter basic forms are mostly wrong, such as "th" for "thing". */
const BASIC_LENGTH_MIN = 3;
/** Very common words that only look like forms of others. */
const INVARIABLE = new Set(['die', 'even', 'hat', 'mal', 'not', 'off', 'out', 'see', 'she', 'should', 'the', 'them', 'und', 'wir']);
/** Arabic and Hebrew join these particles to the next word. Those of the first list are also removed from a searched word. */
const PARTICLES = [
  { script: /^\p{Script=Arabic}/u, removed: 'و ال وال فال بال كال لل وبال وكال ولل فبال فلل', others: 'ف ب ك ل وب وك ول' },
  { script: /^\p{Script=Hebrew}/u, removed: 'ו ה וה', others: 'ב כ ל מ ש וב וכ ול ומ וש מה שה שב של כש ומה כשה' },
];

/** The possible forms of a word in lower case, including the word itself. */
export function wordForms(word: string): string[] {
  if (INVARIABLE.has(word)) return [word];
  const forms = new Set([word, ...withOtherParticles(word)]);
  for (const endings of ENDINGS) {
    for (const ending of endings) {
      const stem = word.slice(0, word.length - ending.length);
      if (word.endsWith(ending) && stem.length + endings[0].length >= BASIC_LENGTH_MIN) for (const other of endings) forms.add(stem + other);
    }
  }
  return [...forms].filter((form) => !INVARIABLE.has(form));
}

function withOtherParticles(word: string): string[] {
  const particles = PARTICLES.find(({ script }) => script.test(word));
  if (!particles) return [];
  const removed = particles.removed.split(' ');
  const all = [...removed, ...particles.others.split(' ')];
  const bare = removed.filter((particle) => word.startsWith(particle)).map((particle) => word.slice(particle.length));
  const stems = bare.filter((stem) => stem.length >= BASIC_LENGTH_MIN);
  const joined = [...stems, word].filter((stem) => stem.length > 1).flatMap((stem) => all.map((particle) => particle + stem));
  // One letter before a word of two mostly makes another word.
  return [...stems, ...joined.filter((form) => form.length > BASIC_LENGTH_MIN)];
}
