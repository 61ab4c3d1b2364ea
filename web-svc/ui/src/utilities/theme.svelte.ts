/** The theme that somebody has chosen. `public/theme.js` applies it, because it runs before the first paint. */

import { readChoice, saveChoice } from './storage';

export type Theme = 'system' | 'light' | 'dark';

const KEY = 'theme';

class ThemeChoice {
  current: Theme = $state((readChoice(KEY) as Theme | null) ?? 'system');

  choose(theme: Theme): void {
    this.current = theme;
    saveChoice(KEY, theme === 'system' ? null : theme);
    dispatchEvent(new Event('theme-choice'));
  }
}

export const themeChoice = new ThemeChoice();
