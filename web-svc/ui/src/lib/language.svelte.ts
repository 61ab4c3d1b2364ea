/** The language of the page. Every message reads it, so that a choice shows at once and no upload has to stop. */

import { baseLocale, extractLocaleFromNavigator, isLocale, locales, overwriteGetLocale, type Locale } from '../paraglide/runtime';
import { readChoice, saveChoice } from './storage';

const KEY = 'language';

class Language {
  current: Locale = $state(firstLanguage());

  constructor() {
    overwriteGetLocale(() => this.current);
    document.documentElement.lang = this.current;
  }

  choose(locale: Locale): void {
    this.current = locale;
    saveChoice(KEY, locale);
    document.documentElement.lang = locale;
  }

  /** Follows a learning platform, unless the person has chosen a language. Moodle has tags such as `de_du`. */
  suggest(tag: string): void {
    const [locale] = tag.toLowerCase().split(/[-_]/);
    if (!isLocale(locale) || isLocale(readChoice(KEY))) return;
    this.current = locale;
    document.documentElement.lang = locale;
  }
}

function firstLanguage(): Locale {
  const chosen = readChoice(KEY);
  return isLocale(chosen) ? chosen : (extractLocaleFromNavigator() ?? baseLocale);
}

export const language = new Language();

/** All languages, each by its own name. */
export function languageChoices(): { value: Locale; label: string }[] {
  return locales.map((locale) => ({ value: locale, label: new Intl.DisplayNames([locale], { type: 'language' }).of(locale) ?? locale }));
}
