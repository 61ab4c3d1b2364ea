/** The language of the page. Every message reads it, so that a choice shows at once and no upload has to stop. */

import loaders from 'virtual:catalogues';
import { m } from '../paraglide/messages';
import { loadOrExplain } from './load-code';
import { readChoice, saveChoice } from './storage';
import { translation } from './translation.svelte';

const KEY = 'language';
const LANGUAGES = Object.keys(loaders);
/** The menu says so, because no person has reviewed these. */
const TRANSLATED_BY_MODEL = ['es', 'fr'];
/** The time for which a page stays empty while its catalogue is on its way. Then it begins in English. */
const PATIENCE_MS = 5_000;

class Language {
  /** Differs from `current` while a catalogue is on its way, or if it did not arrive. */
  wanted = 'en';

  get current(): string {
    return translation.language;
  }

  /** Wait for it before the first paint. */
  start(): Promise<void> {
    return this.showSoon(firstKnown([readChoice(KEY), ...navigator.languages]) ?? 'en');
  }

  choose(code: string): void {
    saveChoice(KEY, code);
    void this.show(code);
  }

  /** Follows a learning platform, unless the person has chosen a language. */
  suggest(tag: string): Promise<void> {
    return this.showSoon(firstKnown([readChoice(KEY), tag]) ?? this.wanted);
  }

  private showSoon(code: string): Promise<void> {
    return Promise.race([this.show(code), new Promise<void>((giveUp) => setTimeout(giveUp, PATIENCE_MS))]);
  }

  private async show(code: string): Promise<void> {
    this.wanted = code;
    const load = loaders[code];
    const catalogue = load ? await loadOrExplain(load) : null;
    // The person has chosen again in the meantime.
    if (this.wanted !== code) return;
    translation.catalogue = catalogue;
    translation.language = load && !catalogue ? 'en' : code;
    document.documentElement.lang = translation.language;
  }
}

/** Browsers have tags such as `fr-CA`, and Moodle has `de_du`. */
function firstKnown(tags: (string | null)[]): string | undefined {
  return tags.map((tag) => tag?.toLowerCase().split(/[-_]/)[0]).find((code) => code && LANGUAGES.includes(code));
}

export const language = new Language();

/** All languages, each by its own name. */
export function languageChoices(): { value: string; label: string; hint?: string }[] {
  return LANGUAGES.map((code) => {
    const name = new Intl.DisplayNames([code], { type: 'language' }).of(code) ?? code;
    const hint = TRANSLATED_BY_MODEL.includes(code) ? m.language_by_model() : undefined;
    return { value: code, label: name.charAt(0).toUpperCase() + name.slice(1), hint };
  });
}
