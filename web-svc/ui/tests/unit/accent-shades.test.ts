import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { accentStyle } from '../../src/components/branding/accent-shades';

const TOKENS = readFileSync(new URL('../../src/components/styles/tokens.css', import.meta.url), 'utf8');

/** The colours of a theme as red, green, blue and alpha, as a browser would resolve them. */
function themeWith(theme: string, accent: string) {
  const style = accentStyle(accent);
  const rules = TOKENS.slice(TOKENS.indexOf(`[data-theme='${theme}'] {`));
  const valueIn = (text: string, name: string) => new RegExp(`${name}: ([^;]+)`).exec(text)?.[1] ?? '';
  return (name: string) => {
    const value = valueIn(rules, name).replace(/var\(([\w-]+),.*/, (_, property) => valueIn(style, property));
    return value.startsWith('#') ? [...Buffer.from(value.slice(1), 'hex'), 100] : [...value.matchAll(/\d+/g)].map(Number);
  };
}

function luminance(colour: number[]) {
  const [r, g, b] = colour
    .map((value) => value / 255)
    .map((value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4));
  return 0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05;
}

const contrast = (a: number[], b: number[]) => Math.max(luminance(a) / luminance(b), luminance(b) / luminance(a));
const over = (top: number[], ground: number[]) => ground.map((value, place) => value + ((top[place] - value) * top[3]) / 100);

it('text is readable with every accent, in both themes', () => {
  const levels = ['00', '08', '33', '66', '80', '99', 'cc', 'f7', 'ff'];
  const accents = levels.flatMap((r) => levels.flatMap((g) => levels.map((b) => `#${r}${g}${b}`)));
  for (const theme of ['light', 'dark']) {
    for (const accent of accents) {
      const colour = themeWith(theme, accent);
      const surfaces = ['--shell', '--surface', '--surface-raised'].map(colour);
      const grounds = [...surfaces, ...surfaces.map((surface) => over(colour('--fill-strong'), surface)), colour('--accent-soft')];
      const contrasts = [
        ...grounds.map((ground) => contrast(colour('--accent'), ground)),
        ...['--accent', '--accent-strong'].map((name) => contrast(colour('--on-accent'), colour(name))),
        ...['--text-muted', '--danger', '--warning'].map((name) => contrast(colour(name), colour('--accent-soft'))),
      ];
      expect(Math.min(...contrasts), `${accent} in ${theme}`).toBeGreaterThanOrEqual(4.5);
    }
  }
});

it('a readable colour stays as it is', () => {
  expect(accentStyle('#5b21b6')).toContain('--site-light: #5b21b6;');
  expect(accentStyle('#ffee00')).toContain('--site-dark: #ffee00;');
});

it('other text never reaches the style', () => {
  expect(accentStyle('#123456; background: url(/x)')).toBe(accentStyle(null));
});
