/** Names and choice of captions. Pure, except for the language that the browser remembers. */

import { regionalLocale } from '../../utilities/format';
import { m } from '../../paraglide/messages';
import type { Caption } from '../video';

/** The languages that the form offers; any other tag can be typed. */
const LANGUAGES =
  'ar be bg bn ca cs cy da de el en eo es es-419 et eu fa fi fr ga gl he hi hr hu hy id is it ja ka ko la lt lv mk ms nb nl ' +
  'pl pt pt-BR ro ru sk sl sr sv th tr uk vi zh-Hans zh-Hant';

/** Languages that the server transcribes, but for which Chromium has no name. */
const MISSING_NAMES = new Map([
  ['ba', 'Bashkir'],
  ['bo', 'Tibetan'],
]);

export interface Named {
  language: string;
  name: string;
}

/** Further text tracks of a file in one language have tags such as `en-x-2`. */
function withoutTrackNumber(tag: string): string {
  return tag.replace(/-x-.*/, '');
}

/** The name of a language in the language of the page. */
export function languageName(tag: string, locale = regionalLocale()): string {
  tag = withoutTrackNumber(tag);
  if (tag === 'und') return m.player_unknown_language();
  try {
    const name = new Intl.DisplayNames(locale, { type: 'language', fallback: 'code' }).of(tag) ?? tag;
    return MISSING_NAMES.get(name) ?? name;
  } catch {
    return tag;
  }
}

/** The languages of the form, or these, by their names. */
export function languages(locale = regionalLocale(), tags = LANGUAGES.split(' ')): Named[] {
  const named = tags.map((language) => ({ language, name: languageName(language, locale) }));
  return named.sort((a, b) => a.name.localeCompare(b.name, locale));
}

/** The name of captions in a menu. */
export function captionName(caption: Caption, locale = regionalLocale()): string {
  const language = languageName(caption.language, locale);
  if (caption.automatic) return m.player_captions_automatic({ language });
  const { label } = caption;
  if (label && withoutTrackNumber(caption.language) === 'und') return label;
  if (!label || language.toLowerCase().includes(label.toLowerCase())) return language;
  return label.toLowerCase().includes(language.toLowerCase()) ? label : `${language} (${label})`;
}

/**
 * The language can be followed by the kind of captions (`hi` means "hearing impaired") and by the number that browsers add to a
 * second download. Only the end of a name counts, because "it" can also be a word. "in", an old tag for
 * Indonesian, does not count there either, because of names such as "check-in".
 */
const LANGUAGE_AT_END = /(?:^|[._\-([])(?!in\b)([a-z]{2}(?:-(?:[a-z]{2}|han[st]|419))?)[)\]]?(?:\.(?:sdh|cc|hi|forced))?(?: ?\(\d+\))?\.\w+$/i;

/** The language at the end of a file's name, such as `film.pt-BR.srt`, if `known` contains it. */
export function languageOfFile(name: string, known: Named[]): string | undefined {
  const [, tag] = LANGUAGE_AT_END.exec(name) ?? [];
  return tag && inLanguage(known, new Intl.Locale(tag).baseName)?.language;
}

/** Captions in the language that was chosen last, else in one that the person reads, else the first. */
export function preferred(captions: Caption[], chosen: string | null, locales: readonly string[]): Caption | undefined {
  for (const tag of [chosen, ...locales].filter((tag) => tag !== null)) {
    // A person's `en-GB` is better than an automatic `en`, unless the viewer has chosen that.
    const own = captions.filter(({ automatic, language }) => !automatic && language === withoutTrackNumber(language));
    const best = inLanguage(captions, tag);
    const found = best?.automatic && tag !== chosen ? (inLanguage(own, tag) ?? best) : best;
    if (found) return found;
  }
  return captions[0];
}

/** Captions in this language, else in its variant with the same script, else in any variant. */
export function inLanguage<T extends Pick<Caption, 'language'>>(captions: T[], tag: string): T | undefined {
  const variants = captions.filter(({ language }) => language.split('-')[0] === tag.split('-')[0]);
  // The general variant first: `pt` suits people in Portugal better than `pt-BR`.
  // Further tracks last, because they may be commentaries.
  const isFurther = ({ language }: T): number => Number(language !== withoutTrackNumber(language));
  variants.sort((a, b) => isFurther(a) - isFurther(b) || a.language.length - b.language.length);
  return (
    variants.find(({ language }) => language === tag) ??
    variants.find(({ language }) => scriptOf(language) === scriptOf(tag)) ??
    variants[0]
  );
}

/** The script of a language. `zh-TW` does not name it, but is written in traditional characters like `zh-Hant`. */
function scriptOf(tag: string): string | undefined {
  try {
    return new Intl.Locale(tag).maximize().script;
  } catch {
    return undefined;
  }
}

const KEY = 'tritontube-captions';

/** The language in which the person read last; null where captions are off. */
export function rememberedLanguage(): string | null {
  try {
    return localStorage.getItem(KEY) || null;
  } catch {
    return null;
  }
}

export function rememberLanguage(language: string | null): void {
  try {
    localStorage.setItem(KEY, language ?? '');
  } catch {
    // Without storage the choice lasts as long as the page.
  }
}
