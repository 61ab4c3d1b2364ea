/** The look of captions, which the viewer chooses and the browser remembers. */

import { readChoice, saveChoice } from '../../../utilities/storage';

const keyOf = (aspect: Aspect): string => `tritontube-caption-${aspect}`;

/** The CSS properties of each choice. The first choice is the default, for which the style sheets have the values. */
export const CHOICES = {
  size: {
    normal: {},
    // The smallest size applies on phones, where a share of the picture would be unreadable.
    small: { '--caption-scale': '0.75', '--caption-size-min': '0.8125rem' },
    large: { '--caption-scale': '1.4', '--caption-size-min': '1.1875rem' },
    largest: { '--caption-scale': '2', '--caption-size-min': '1.375rem' },
  },
  colour: {
    white: {},
    yellow: { '--caption-colour': '#ffff00' },
    green: { '--caption-colour': '#5cff5c' },
    cyan: { '--caption-colour': '#00ffff' },
    black: { '--caption-colour': '#000000', '--caption-ground': '255 255 255' },
  },
  background: {
    translucent: {},
    solid: { '--caption-opacity': '1' },
    none: { '--caption-opacity': '0', '--caption-outline': '1' },
  },
  font: {
    standard: {},
    serif: { '--caption-font': "Georgia, 'Noto Serif', serif" },
    wide: { '--caption-font': "Verdana, 'DejaVu Sans', sans-serif" },
    monospace: { '--caption-font': 'var(--font-mono)' },
  },
} satisfies Record<string, Record<string, Record<string, string>>>;

export type Aspect = keyof typeof CHOICES;
export const ASPECTS = Object.keys(CHOICES) as Aspect[];

export class CaptionStyle {
  #chosen: Record<string, string | null> = $state(Object.fromEntries(ASPECTS.map((aspect) => [aspect, readChoice(keyOf(aspect))])));

  readonly properties: [name: string, value: string][] = $derived(
    ASPECTS.flatMap((aspect) => {
      const choices: Record<string, Record<string, string>> = CHOICES[aspect];
      return Object.entries(choices[this.choiceOf(aspect)] ?? {});
    }),
  );

  /** An unknown value in the storage counts as the default. */
  choiceOf(aspect: Aspect): string {
    const names = Object.keys(CHOICES[aspect]);
    return names.find((name) => name === this.#chosen[aspect]) ?? names[0] ?? '';
  }

  /** Null stands for the default. */
  choose(aspect: Aspect, choice: string | null): void {
    this.#chosen[aspect] = choice;
    saveChoice(keyOf(aspect), choice);
  }

  reset(): void {
    for (const aspect of ASPECTS) this.choose(aspect, null);
  }

  /** Gives the style to an element and its content, until the returned function is called. */
  applyTo({ style }: HTMLElement): () => void {
    const { properties } = this;
    for (const [name, value] of properties) style.setProperty(name, value);
    return () => {
      for (const [name] of properties) style.removeProperty(name);
    };
  }
}

export const captionStyle = new CaptionStyle();
