/** Derives readable shades from any accent colour. */

/** Red, green and blue, each from 0 to 255. */
type Colour = number[];

interface Theme {
  surface: Colour;
  /** The background that is hardest to read on: `--fill-strong` over the shell, or over a raised surface. */
  hardest: Colour;
  /** The share of the accent in `--accent-soft`. */
  tint: number;
  /** One step of lightness away from the backgrounds. */
  step: number;
}

const THEMES: Record<string, Theme> = {
  light: { surface: [255, 255, 255], hardest: [218, 222, 223], tint: 0.11, step: -0.01 },
  dark: { surface: [19, 23, 24], hardest: [55, 61, 62], tint: 0.16, step: 0.01 },
};

/** WCAG asks for 4.5:1. Browsers round translucent backgrounds differently, so this has a margin. */
const CONTRAST_MIN = 4.6;
const HOVER_STEPS = 6;

export function isColour(text: unknown): text is string {
  return typeof text === 'string' && /^#[0-9a-f]{6}$/i.test(text);
}

/** The custom properties that `tokens.css` reads, as declarations. Without a colour, they select the built-in shades. */
export function accentStyle(accent: string | null): string {
  const declarations = Object.entries(THEMES).flatMap(([name, theme]) => {
    const shades = isColour(accent) ? shadesOf(parse(accent), theme).map(format) : [];
    return ['', '-strong', '-soft'].map((kind, place) => `--site-${name}${kind}: ${shades[place] ?? 'initial'}`);
  });
  // The built-in text on the dark theme's accent is greenish.
  return [...declarations, `--site-dark-on: ${isColour(accent) ? '#0a0d0e' : 'initial'}`].join('; ');
}

/** Returns the accent, its shade for hovering, and its soft background. */
function shadesOf(chosen: Colour, { surface, hardest, tint, step }: Theme): Colour[] {
  // After 100 steps, every colour is black or white, and so the loop ends.
  for (let steps = 0; ; steps += 1) {
    const accent = lighten(chosen, steps * step);
    const soft = accent.map((value, place) => Math.round(value * tint + (surface[place] ?? 0) * (1 - tint)));
    const isReadable = [hardest, soft].every((ground) => contrast(accent, ground) >= CONTRAST_MIN);
    if (isReadable) return [accent, lighten(accent, HOVER_STEPS * step), soft];
  }
}

/** Changes the lightness as HSL defines it, and keeps hue and saturation. */
function lighten(colour: Colour, amount: number): Colour {
  const from = (Math.max(...colour) + Math.min(...colour)) / 510;
  const to = Math.min(1, Math.max(0, from + amount));
  const chromaMax = (lightness: number): number => Math.min(lightness, 1 - lightness);
  const scale = chromaMax(from) > 0 ? chromaMax(to) / chromaMax(from) : 0;
  return colour.map((value) => Math.round(to * 255 + (value - from * 255) * scale));
}

function contrast(first: Colour, second: Colour): number {
  const ratio = (luminance(first) + 0.05) / (luminance(second) + 0.05);
  return Math.max(ratio, 1 / ratio);
}

function luminance(colour: Colour): number {
  const linear = (value: number): number => (value <= 10 ? value / 3294.6 : ((value / 255 + 0.055) / 1.055) ** 2.4);
  const [red = 0, green = 0, blue = 0] = colour.map(linear);
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

function parse(text: string): Colour {
  return [1, 3, 5].map((start) => parseInt(text.slice(start, start + 2), 16));
}

function format(colour: Colour): string {
  return `#${colour.map((value) => value.toString(16).padStart(2, '0')).join('')}`;
}
