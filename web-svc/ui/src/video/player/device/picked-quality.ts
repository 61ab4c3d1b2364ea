/** The quality that somebody has picked in this browser. It applies to later videos, too. */

import { readChoice, saveChoice } from '../../../utilities/storage';
import type { Quality } from '../controls/quality';

const KEY = 'tritontube-quality';

/** Undefined stands for the automatic choice. */
export function rememberQuality(quality: Quality | undefined): void {
  saveChoice(KEY, quality ? String(quality.height) : null);
}

/** The best quality that is not above the remembered one, or else the lowest. `qualities` begin with the best. */
export function rememberedQuality(qualities: Quality[]): Quality | undefined {
  const height = Number(readChoice(KEY));
  return height > 0 ? (qualities.find((quality) => quality.height <= height) ?? qualities.at(-1)) : undefined;
}
