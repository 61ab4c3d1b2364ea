/** Finds the text of a message in the language that the page shows. The build makes every message call this; see `translations.ts`. */

type Inputs = Record<string, unknown>;

/** A text with placeholders, or its plural forms with the name of the input that chooses one. */
type Text = string | ({ counted: string } & Partial<Record<Intl.LDMLPluralRule, string>>);

export interface Catalogue {
  /** By the number of the message. Null if it is not translated yet. */
  texts: (Text | null)[];
  /** The texts of Media Chrome. */
  player: Record<string, string>;
}

class Translation {
  language = $state('en');
  /** Null for English and German, which are compiled into the messages. */
  catalogue: Catalogue | null = $state.raw(null);
}

export const translation = new Translation();

/** `compiled` returns English for a language that it does not know. */
export function translatable(number: number, compiled: (language: string, inputs: Inputs) => string): (inputs?: Inputs) => string {
  return (inputs = {}) => {
    const text = translation.catalogue?.texts[number];
    const form = text && formOf(text, inputs);
    if (!form) return compiled(translation.language, inputs);
    // There is only one pass, so a title that contains "{name}" stays as it is.
    return form.replace(/\{(\w+)\}/g, (_, name: string) => String(inputs[name]));
  };
}

function formOf(text: Text, inputs: Inputs): string | undefined {
  if (typeof text === 'string') return text;
  return text[new Intl.PluralRules(translation.language).select(Number(inputs[text.counted]))] ?? text.other;
}
